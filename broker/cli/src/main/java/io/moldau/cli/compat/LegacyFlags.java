package io.moldau.cli.compat;

import io.moldau.broker.text.ShellWords;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Suggests the equivalent `moldau` command for arguments in the syntax of Kafka's tools.
///
/// Many tutorials use `--zookeeper` and `--broker-list`, which Kafka 4 does not accept, or misspell
/// `--partitions` as `--partition`.
public final class LegacyFlags {
    private static final String DEFAULT_BOOTSTRAP = "localhost:9092";

    private LegacyFlags() {}

    /// @param args the arguments of `moldau` that could not be parsed
    /// @return a message that ends with the command to use; empty if no such flag is present
    public static Optional<String> suggestion(List<String> args) {
        var toolArgs = new KafkaToolArgs(args);
        if (toolArgs.has("--zookeeper")) {
            return Optional.of(
                    "--zookeeper is not supported: neither Moldau nor Kafka 4 uses ZooKeeper. Use: "
                            + withBootstrapServer(args, "--zookeeper"));
        }
        if (toolArgs.has("--broker-list")) {
            return Optional.of(
                    "--broker-list was replaced by --bootstrap-server (-b). Use: "
                            + withBootstrapServer(args, "--broker-list"));
        }
        if (toolArgs.has("--partition") && args.contains("topics")) {
            return Optional.of(
                    "--partition is not an option of this command. Did you mean --partitions? Use: "
                            + translate(replaceFlag(args, "--partition", "--partitions")));
        }
        return toolArgs.hasAction()
                ? Optional.of("This is the syntax of Kafka's tools. Use: " + translate(args))
                : Optional.empty();
    }

    private static String withBootstrapServer(List<String> args, String flag) {
        boolean keepsAddress = flag.equals("--broker-list");
        var kept = new ArrayList<String>();
        for (int i = 0; i < args.size(); i++) {
            var arg = args.get(i);
            var value = arg.startsWith(flag + "=") ? arg.substring(flag.length() + 1) : null;
            if (!arg.equals(flag) && value == null) {
                kept.add(arg);
                continue;
            }
            if (value == null && i + 1 < args.size()) {
                value = args.get(++i);
            }
            kept.add("--bootstrap-server");
            kept.add(keepsAddress && value != null ? value : DEFAULT_BOOTSTRAP);
        }
        return translate(kept);
    }

    private static String translate(List<String> args) {
        return commandLine(new KafkaToolArgs(args).translate());
    }

    private static List<String> replaceFlag(List<String> args, String flag, String replacement) {
        return args.stream().map(arg -> arg.equals(flag) ? replacement : arg).toList();
    }

    private static String commandLine(List<String> args) {
        return "moldau " + String.join(" ", args.stream().map(ShellWords::quote).toList());
    }
}
