package io.moldau.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;

/// Runs `moldau kafka-…`: the options, the standard output and the exit status are those of the
/// tool of that name in Apache Kafka 4.3, so that scripts written for it keep working.
///
/// Notices about deprecated options are not printed. Invalid options, and failures to connect or to
/// authenticate, are reported as by every other command.
final class KafkaTool {
    private KafkaTool() {}

    /// @return the exit status
    static int run(Session session, KafkaLine line) throws Exception {
        return switch (line.command()) {
            case "produce" ->
                    new KafkaConsoleProducer(session, line)
                            .run(client(line, KafkaConsoleProducer.FLAGS));
            case "consume" ->
                    new KafkaConsoleConsumer(session, line)
                            .run(client(line, KafkaConsoleConsumer.FLAGS));
            case "topics" -> {
                try (var admin = client(line, KafkaTopics.FLAGS).admin()) {
                    yield new KafkaTopics(session.out(), line, admin).run();
                }
            }
            case "configs" -> {
                try (var admin = client(line, KafkaConfigs.FLAGS).admin()) {
                    yield new KafkaConfigs(session.out(), line, admin).run();
                }
            }
            default -> {
                try (var admin = client(line, KafkaGroups.FLAGS).admin()) {
                    yield new KafkaGroups(session, line, admin).run();
                }
            }
        };
    }

    /// @param ownFlags the flags that the tool reads itself
    /// @throws CliException a flag is neither one of these nor a client option
    private static ClientOptions client(KafkaLine line, Set<String> ownFlags) {
        var arguments = new ArrayList<>(List.of(line.command()));
        line.flags().stream()
                .filter(flag -> !ownFlags.contains(flag.name()))
                .forEach(flag -> KafkaLine.addShared(arguments, flag));
        arguments.removeFirst();
        return CommandLine.populateCommand(new ClientOptions(), arguments.toArray(String[]::new));
    }
}
