package io.moldau.cli.compat;

import io.moldau.cli.common.CliException;
import io.moldau.cli.text.TextOutput;
import java.util.List;
import java.util.Set;

/// The options that one of Kafka's tools has in Moldau.
///
/// @param flags those that the tool reads itself
record KafkaToolUsage(KafkaToolArgs args, Set<String> flags) {
    private static final List<String> CLIENT_FLAGS =
            List.of("--bootstrap-server", "--command-config", "--command-property");

    static KafkaToolUsage of(KafkaToolArgs args) {
        return new KafkaToolUsage(
                args,
                switch (args.command()) {
                    case "produce" -> KafkaConsoleProducer.FLAGS;
                    case "consume" -> KafkaConsoleConsumer.FLAGS;
                    case "topics" -> KafkaTopics.FLAGS;
                    case "configs" -> KafkaConfigs.FLAGS;
                    default -> KafkaGroups.FLAGS;
                });
    }

    void print(TextOutput out) {
        out.println(
                "Usage: moldau %s %s [OPTION]..."
                        .formatted(args.tool(), String.join(" | ", actions())));
        out.println("The options have the same meaning as in the tool of Apache Kafka:");
        CLIENT_FLAGS.forEach(flag -> out.println("  " + flag));
        flags.stream()
                .filter(flag -> !actions().contains(flag))
                .sorted()
                .forEach(flag -> out.println("  " + flag));
        out.println("For Moldau's own command, see: moldau %s --help".formatted(args.command()));
    }

    /// @throws CliException the arguments have no action, or several
    void requireOneAction() {
        var actions = actions();
        if (actions.stream().filter(args::has).count() != 1) {
            throw CliException.usage(
                    "%s needs %s%s; see: moldau %s --help"
                            .formatted(
                                    args.tool(),
                                    actions.size() == 1 ? "" : "exactly one of ",
                                    String.join(", ", actions),
                                    args.tool()));
        }
    }

    /// For the console tools, these are the options that select topics.
    private List<String> actions() {
        return switch (args.command()) {
            case "produce" -> List.of("--topic");
            case "consume" -> List.of("--topic", "--include");
            default -> flags.stream().filter(KafkaToolArgs.ACTIONS::contains).sorted().toList();
        };
    }
}
