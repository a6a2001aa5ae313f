package io.moldau.cli.completion;

import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.MoldauCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "completion",
        description =
                "Print a script that completes commands, options, topics, groups and quotas in bash, zsh or fish.")
public final class CompletionCommand extends MoldauCommand {
    enum Shell {
        BASH,
        ZSH,
        FISH
    }

    private final BiFunction<CliSession, List<String>, CommandLine> parsers;

    @Parameters(paramLabel = "bash|zsh|fish", description = "the shell")
    private Shell shell;

    /// The scripts call this. Standard input has the line before the text that the shell replaces,
    /// that text, and the line after the cursor, separated by NUL. As arguments, a password in the
    /// line would be visible to other users.
    @Option(names = "--names", hidden = true)
    private boolean names;

    @Option(names = "--timeout-ms", hidden = true, defaultValue = "2000")
    private long timeoutMs;

    /// @param parsers creates the parser for these arguments; for none, it has all subcommands
    public CompletionCommand(BiFunction<CliSession, List<String>, CommandLine> parsers) {
        this.parsers = parsers;
    }

    @Override
    protected int run() throws IOException, InterruptedException {
        if (names) {
            printNames();
            return ExitStatus.OK;
        }
        var scripts =
                new CompletionScripts(
                        CommandCompletions.ofTree(
                                parsers.apply(session(), List.of()).getCommandSpec()));
        session()
                .out()
                .print(
                        switch (shell) {
                            case BASH -> scripts.bash();
                            case ZSH -> scripts.zsh();
                            case FISH -> scripts.fish();
                        });
        return ExitStatus.OK;
    }

    /// Prints one name per line. zsh and fish match and quote them; bash does neither.
    private void printNames() throws IOException, InterruptedException {
        var parts =
                new String(session().in().readAllBytes(), StandardCharsets.UTF_8).split("\0", -1);
        if (parts.length != 3) {
            throw CliException.usage(
                    "--names is for the completion scripts; load the script again.");
        }
        var head = ShellLine.parse(parts[0], System.getenv());
        int index = head.words().size() - 1;
        var typed = ShellLine.parse(parts[0] + parts[1], System.getenv()).words().getLast();
        if (index == 0 || typed.startsWith("-")) {
            return;
        }
        var all = ShellLine.parse(String.join("", parts), System.getenv()).words();
        var before = head.words().subList(1, index);
        var after =
                all.subList(index + 1, all.size()).stream()
                        .filter(word -> !word.isEmpty())
                        .toList();
        var lookup = new NameLookup(parsers.apply(session(), before), Duration.ofMillis(timeoutMs));
        for (var name : lookup.find(before, after)) {
            if (shell != Shell.BASH) {
                session().out().println(name);
            } else if (name.startsWith(typed)) {
                head.bashCompletion(name).ifPresent(session().out()::println);
            }
        }
    }
}
