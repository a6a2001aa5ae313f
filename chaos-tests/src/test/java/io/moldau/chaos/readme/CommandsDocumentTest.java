package io.moldau.chaos.readme;

import static io.moldau.testing.GeneratedSection.code;
import static io.moldau.testing.GeneratedSection.table;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.exit.ExitReason;
import io.moldau.cli.Main;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ClientOptions;
import io.moldau.testing.GeneratedSection;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Generates the tables of docs/reference/commands.md from the picocli commands. The test is in
/// this module because the `chaos` commands are.
class CommandsDocumentTest {
    private static final String PAGE = "reference/commands.md";
    private static final Pattern ENVIRONMENT_DEFAULT =
            Pattern.compile("(?:\\$\\{(?:bundle|sys):[\\w.]+:-)+([^}]*)}+");
    private static final Predicate<String> EXAMPLE =
            Pattern.compile("^(moldau|echo) ").asPredicate();

    private final CommandSpec root =
            Main.withAllCommands(
                            new CliSession(
                                    InputStream.nullInputStream(), System.out, System.err, false))
                    .getCommandSpec();
    private final List<OptionSpec> connectionOptions =
            new CommandLine(new ClientOptions()).getCommandSpec().options();

    @Test
    void documentMatchesTheCommands() throws IOException {
        var overview =
                subcommands(root)
                        .map(command -> List.of(link(command), description(command)))
                        .toList();
        var sections = subcommands(root).map(command -> section(command, "###"));

        new GeneratedSection(PAGE, "overview")
                .verify(table(List.of("Command", "Purpose"), overview));
        new GeneratedSection(PAGE, "connection").verify(arguments(connectionOptions));
        new GeneratedSection(PAGE, "commands").verify(sections.collect(Collectors.joining()));
    }

    @Test
    void documentListsEveryExitReason() {
        assertThat(ExitReason.values())
                .allSatisfy(reason ->
                        assertThat(Path.of("..", "docs", PAGE))
                                .content()
                                .contains("\n| " + reason.exitCode() + " | "));
    }

    private static Stream<CommandSpec> subcommands(CommandSpec command) {
        return command.subcommands().values().stream()
                .distinct() // An alias is a second entry for the same command.
                .map(CommandLine::getCommandSpec)
                .filter(subcommand -> !subcommand.usageMessage().hidden());
    }

    private static String link(CommandSpec command) {
        return "[%s](#%s)".formatted(code(command.name()), command.qualifiedName("-"));
    }

    private String section(CommandSpec command, String heading) {
        var text = new StringBuilder();
        text.append(
                "%s %s\n\n%s".formatted(heading, command.qualifiedName(), description(command)));
        var shared = new HashSet<String>();
        if (names(command.options()).containsAll(names(connectionOptions))) {
            shared.addAll(names(connectionOptions));
            text.append(" Takes the [connection options](#connection-options)");
            if (command.userObject() instanceof AdminCommand) {
                shared.add("--format");
                text.append(" and [`--format`](#json-output)");
            }
            text.append('.');
        }
        text.append("\n\n");
        var examples = descriptionLines(command).filter(EXAMPLE).toList();
        if (!examples.isEmpty()) {
            text.append("```sh\n").append(String.join("\n", examples)).append("\n```\n\n");
        }
        var options =
                command.options().stream()
                        .filter(option -> !option.usageHelp() && !option.versionHelp())
                        .filter(option -> !shared.contains(option.longestName()));
        var own =
                Stream.<ArgSpec>concat(command.positionalParameters().stream(), options)
                        .filter(argument -> !argument.hidden())
                        .toList();
        if (!own.isEmpty()) {
            text.append(arguments(own)).append('\n');
        }
        subcommands(command).forEach(subcommand -> text.append(section(subcommand, heading + "#")));
        return text.toString();
    }

    private static Set<String> names(Collection<OptionSpec> options) {
        return options.stream().map(OptionSpec::longestName).collect(Collectors.toSet());
    }

    private static String description(CommandSpec command) {
        return oneLine(
                descriptionLines(command)
                        .filter(EXAMPLE.negate())
                        .collect(Collectors.joining(" ")));
    }

    /// Picocli treats each line as a format string.
    private static Stream<String> descriptionLines(CommandSpec command) {
        return Stream.of(command.usageMessage().description()).map(line -> line.replace("%%", "%"));
    }

    private static String arguments(List<? extends ArgSpec> arguments) {
        var rows =
                arguments.stream()
                        .map(argument -> List.of(code(syntax(argument)), description(argument)))
                        .toList();
        return table(List.of("Argument", "Description"), rows);
    }

    private static String syntax(ArgSpec argument) {
        if (argument instanceof OptionSpec option) {
            var value = option.arity().max() == 0 ? "" : " " + option.paramLabel();
            return String.join(", ", option.names()) + value;
        }
        var label = argument.paramLabel();
        if (argument.isMultiValue() && !label.endsWith("…")) {
            label += "…";
        }
        return argument.arity().min() == 0 ? "[" + label + "]" : label;
    }

    private static String description(ArgSpec argument) {
        var text = oneLine(String.join(" ", argument.description()));
        // The page must not depend on the environment of the test.
        var fromEnvironment = ENVIRONMENT_DEFAULT.matcher(argument.defaultValueString(false));
        if (fromEnvironment.matches()) {
            text = text.replace(argument.defaultValue(), fromEnvironment.group(1));
        }
        boolean required = argument.isOption() && argument.required() && argument.group() == null;
        return required ? text + " (required)" : text;
    }

    private static String oneLine(String text) {
        return text.strip().replaceAll("\\s+", " ").replace("<", "\\<").replace("*", "\\*");
    }
}
