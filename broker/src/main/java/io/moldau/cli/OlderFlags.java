package io.moldau.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Suggests the equivalent `moldau` command for arguments in the syntax of Kafka's tools.
///
/// Many tutorials use `--zookeeper` and `--broker-list`, which Kafka 4 does not accept, or misspell
/// `--partitions` as `--partition`.
final class OlderFlags {
    private static final String DEFAULT_BOOTSTRAP = "localhost:9092";

    private OlderFlags() {}

    /// @param args the arguments of `moldau` that could not be parsed
    /// @return a message that ends with the command to use; empty if no such flag is present
    static Optional<String> advice(List<String> args) {
        var line = new KafkaLine(args);
        if (line.has("--zookeeper")) {
            return Optional.of(
                    "--zookeeper is not supported: neither Moldau nor Kafka 4 uses ZooKeeper. Use: "
                            + rewritten(args, "--zookeeper"));
        }
        if (line.has("--broker-list")) {
            return Optional.of(
                    "--broker-list was replaced by --bootstrap-server (-b). Use: "
                            + rewritten(args, "--broker-list"));
        }
        if (line.has("--partition") && args.contains("topics")) {
            return Optional.of(
                    "--partition is not an option of this command. Did you mean --partitions? Use: "
                            + translated(replaced(args, "--partition", "--partitions")));
        }
        return line.hasAction()
                ? Optional.of("This is the syntax of Kafka's tools. Use: " + translated(args))
                : Optional.empty();
    }

    private static String rewritten(List<String> args, String flag) {
        boolean address = flag.equals("--broker-list");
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
            kept.add(address && value != null ? value : DEFAULT_BOOTSTRAP);
        }
        return translated(kept);
    }

    private static String translated(List<String> args) {
        return joined(new KafkaLine(args).translated());
    }

    private static List<String> replaced(List<String> args, String flag, String with) {
        return args.stream().map(arg -> arg.equals(flag) ? with : arg).toList();
    }

    private static String joined(List<String> args) {
        return "moldau " + String.join(" ", args.stream().map(OlderFlags::quoted).toList());
    }

    private static String quoted(String arg) {
        return arg.matches("[\\w@%+=:,./-]+") ? arg : "'" + arg.replace("'", "'\\''") + "'";
    }
}
