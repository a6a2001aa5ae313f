package io.moldau.cli.completion;

import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.MoldauCommand;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "completion",
        description = "Print a script that completes commands and options in bash, zsh or fish.")
public final class CompletionCommand extends MoldauCommand {
    enum Shell {
        BASH,
        ZSH,
        FISH
    }

    private final Function<CliSession, CommandLine> allCommands;

    @Parameters(paramLabel = "bash|zsh|fish", description = "the shell")
    private Shell shell;

    /// @param allCommands creates the command line with all subcommands
    public CompletionCommand(Function<CliSession, CommandLine> allCommands) {
        this.allCommands = allCommands;
    }

    @Override
    protected int run() {
        var scripts =
                new CompletionScripts(
                        CommandCompletions.ofTree(allCommands.apply(session()).getCommandSpec()));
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
}
