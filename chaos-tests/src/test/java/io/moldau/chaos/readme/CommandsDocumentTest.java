package io.moldau.chaos.readme;

import static io.moldau.testing.GeneratedSection.code;
import static io.moldau.testing.GeneratedSection.table;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.exit.ExitReason;
import io.moldau.cli.Main;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ClientOptions;
import io.moldau.testing.GeneratedSection;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

/// Generates the lists of docs/reference/commands.md from the picocli commands. The test is in this
/// module because the `chaos` commands are.
class CommandsDocumentTest {
    private static final String PAGE = "reference/commands.md";
    private static final Pattern ENVIRONMENT_DEFAULT =
            Pattern.compile("(?:\\$\\{(?:bundle|sys):[\\w.]+:-)+([^}]*)}+");
    private static final Predicate<String> EXAMPLE =
            Pattern.compile("^(moldau|echo) ").asPredicate();

    private static final List<String> FORMAT_ROW =
            List.of(code("--format table|json"), "output format");
    private static final String RULE =
            """
            A command takes the [connection options](#connection-options) and [`--format table|json`](#json-output), unless its section says
            otherwise. Some commands also take this option:

            """;
    private static final int SHARED_OPTIONS_MIN = 3;

    /// The rows that have been printed, by command.
    private final Map<String, List<List<String>>> printedRows = new LinkedHashMap<>();

    private final CommandSpec root =
            Main.withAllCommands(
                            new CliSession(
                                    InputStream.nullInputStream(), System.out, System.err, false))
                    .getCommandSpec();
    private final List<OptionSpec> connectionOptions =
            new CommandLine(new ClientOptions()).getCommandSpec().options();

    private final OptionSpec adminOption =
            root.subcommands().get("top").getCommandSpec().findOption("--admin");

    @Test
    void documentMatchesTheCommands() throws IOException {
        var overview =
                subcommands(root).map(command -> List.of(link(command), purpose(command))).toList();
        var sections = subcommands(root).map(command -> section(command, "###"));

        new GeneratedSection(PAGE, "overview")
                .verify(table(List.of("Command", "Purpose"), overview));
        new GeneratedSection(PAGE, "connection").verify(arguments(connectionOptions));
        new GeneratedSection(PAGE, "commands")
                .verify(
                        RULE
                                + arguments(List.of(adminOption))
                                + "\n"
                                + sections.collect(Collectors.joining()));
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

    private static String purpose(CommandSpec command) {
        return description(command).split("(?<=\\.) ", 2)[0];
    }

    private String section(CommandSpec command, String heading) {
        var text = new StringBuilder();
        // The overview has the purpose of a group of commands.
        boolean isGroup = command.parent().equals(root) && !command.subcommands().isEmpty();
        var about = description(command).substring(isGroup ? purpose(command).length() : 0).strip();
        text.append(
                "%s %s%s"
                        .formatted(
                                heading,
                                command.qualifiedName(),
                                about.isEmpty() ? "" : "\n\n" + about));
        var own =
                Stream.<ArgSpec>concat(
                                command.positionalParameters().stream(),
                                command.options().stream()
                                        .filter(option ->
                                                !option.usageHelp() && !option.versionHelp()))
                        .filter(argument -> !argument.hidden())
                        .collect(Collectors.toCollection(ArrayList::new));
        if (command.subcommands().isEmpty()) {
            text.append(referToCommonOptions(command, own));
        }
        text.append(referToEarlierOptions(command, own));
        text.append("\n\n");
        var examples = descriptionLines(command).filter(EXAMPLE).toList();
        if (!examples.isEmpty()) {
            text.append("```sh\n").append(String.join("\n", examples)).append("\n```\n\n");
        }
        if (!own.isEmpty()) {
            text.append(arguments(own)).append('\n');
        }
        subcommands(command).forEach(subcommand -> text.append(section(subcommand, heading + "#")));
        return text.toString();
    }

    /// Removes from `own` the options that the page describes once, and returns the sentences that
    /// say how the command departs from the page's rule.
    private String referToCommonOptions(CommandSpec command, List<ArgSpec> own) {
        var absent = new ArrayList<String>();
        if (names(command.options()).containsAll(names(connectionOptions))) {
            own.removeIf(argument -> names(connectionOptions).contains(nameOf(argument)));
        } else {
            absent.add("connection options");
        }
        own.removeIf(argument -> row(argument).equals(FORMAT_ROW));
        if (command.findOption("--format") == null) {
            absent.add(code("--format"));
        }
        var text = absent.isEmpty() ? "" : " No %s.".formatted(String.join(" or ", absent));
        return own.removeIf(argument -> row(argument).equals(row(adminOption)))
                ? text + " Takes [`--admin`](#commands)."
                : text;
    }

    /// Removes from `own` each group of options that an earlier command's list has, and returns the
    /// sentences that link to those lists.
    private String referToEarlierOptions(CommandSpec command, List<ArgSpec> own) {
        var text = new StringBuilder();
        printedRows.forEach((earlier, rows) -> {
            var equal =
                    own.stream()
                            .filter(argument -> argument.isOption() && rows.contains(row(argument)))
                            .toList();
            if (equal.size() >= SHARED_OPTIONS_MIN) {
                own.removeAll(equal);
                var names =
                        equal.stream()
                                .map(option -> code(nameOf(option)))
                                .collect(Collectors.joining(", "));
                text.append(
                        " For %s, see [%s](#%s)."
                                .formatted(names, code(earlier), earlier.replace(' ', '-')));
            }
        });
        printedRows.put(
                command.qualifiedName(), own.stream().map(CommandsDocumentTest::row).toList());
        return text.toString();
    }

    private static String nameOf(ArgSpec argument) {
        return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
    }

    private static List<String> row(ArgSpec argument) {
        return List.of(code(syntax(argument)), description(argument));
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
        return arguments.stream()
                .map(argument -> "- " + String.join(": ", row(argument)) + "\n")
                .collect(Collectors.joining());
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
