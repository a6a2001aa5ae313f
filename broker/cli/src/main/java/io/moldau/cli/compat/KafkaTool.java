package io.moldau.cli.compat;

import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ClientOptions;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.QuorumWatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;

/// Runs `moldau kafka-…`: the options, the standard output and the exit status are those of the
/// tool of that name in Apache Kafka 4.3, so that scripts written for it keep working.
///
/// Notices about deprecated options are not printed. Invalid options, and failures to connect or to
/// authenticate, are reported as by every other command.
public final class KafkaTool {
    private KafkaTool() {}

    /// @return the exit status
    public static int run(CliSession session, KafkaToolArgs args) throws Exception {
        var usage = KafkaToolUsage.of(args);
        if (args.requestsHelp()) {
            usage.print(session.out());
            return ExitStatus.OK;
        }
        var client = client(args, usage.flags());
        usage.requireOneAction();
        return QuorumWatch.during(session, client, false, () -> run(session, args, client));
    }

    private static int run(CliSession session, KafkaToolArgs args, ClientOptions client)
            throws Exception {
        return switch (args.command()) {
            case "produce" -> new KafkaConsoleProducer(session, args).run(client);
            case "consume" -> new KafkaConsoleConsumer(session, args).run(client);
            case "topics" -> {
                try (var admin = client.admin()) {
                    yield new KafkaTopics(session.out(), args, admin).run();
                }
            }
            case "configs" -> {
                try (var admin = client.admin()) {
                    yield new KafkaConfigs(session.out(), args, admin).run();
                }
            }
            default -> {
                try (var admin = client.admin()) {
                    yield new KafkaGroups(session, args, admin, client).run();
                }
            }
        };
    }

    /// @param ownFlags the flags that the tool reads itself
    /// @throws CliException a flag is neither one of these nor a client option
    private static ClientOptions client(KafkaToolArgs args, Set<String> ownFlags) {
        var arguments = new ArrayList<>(List.of(args.tool()));
        args.flags().stream()
                .filter(flag -> !ownFlags.contains(flag.name()))
                .forEach(flag -> KafkaToolArgs.addShared(arguments, flag));
        arguments.removeFirst();
        return CommandLine.populateCommand(new ClientOptions(), arguments.toArray(String[]::new));
    }
}
