package io.moldau.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/// The list of commands in `moldau --help`: grouped by purpose, each with its first sentence.
final class CommandList {
    private static final int NAME_WIDTH = 16;

    private record Group(String heading, List<String> commands) {}

    private static final List<Group> GROUPS =
            List.of(
                    new Group("Run nodes", List.of("start", "dev", "check")),
                    new Group(
                            "Topics and records",
                            List.of(
                                    "topics",
                                    "produce",
                                    "consume",
                                    "schemas",
                                    "groups",
                                    "transactions")),
                    new Group(
                            "Settings and access",
                            List.of("configs", "users", "acls", "quotas", "apply")),
                    new Group(
                            "Operate a cluster",
                            List.of("cluster", "nodes", "balance", "partitions")),
                    new Group("Monitor", List.of("top", "clients", "generate")),
                    new Group(
                            "Back up and recover",
                            List.of("backup", "restore", "remote", "recover", "strays")),
                    new Group("Move from Kafka", List.of("link", "import")));

    private CommandList() {}

    static void install(CommandLine root) {
        var sections = root.getHelpSectionMap();
        sections.put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING, _ -> "");
        sections.put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandList::render);
    }

    private static String render(Help help) {
        var remaining = new LinkedHashMap<>(help.subcommands());
        var text = new StringBuilder();
        for (var group : GROUPS) {
            var members = new LinkedHashMap<String, Help>();
            group.commands().forEach(name -> members.put(name, remaining.remove(name)));
            text.append(section(help, group.heading(), members));
        }
        return text + section(help, "Other", remaining);
    }

    private static String section(Help help, String heading, Map<String, Help> commands) {
        var table =
                Help.TextTable.forColumns(
                        help.colorScheme(),
                        new Help.Column(NAME_WIDTH, 2, Help.Column.Overflow.SPAN),
                        new Help.Column(
                                help.commandSpec().usageMessage().width() - NAME_WIDTH,
                                0,
                                Help.Column.Overflow.WRAP));
        table.indentWrappedLines = 0;
        for (var command : commands.values()) {
            var description = command.commandSpec().usageMessage().description()[0];
            table.addRowValues(
                    command.commandNamesText(", "),
                    help.colorScheme().text(description.replaceFirst("[.:]( .*)?$|$", ".")));
        }
        return help.createHeading("%n" + heading + ":%n") + table;
    }
}
