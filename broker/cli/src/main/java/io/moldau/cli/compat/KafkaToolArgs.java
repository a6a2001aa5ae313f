package io.moldau.cli.compat;

import io.moldau.cli.common.CliException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The parsed arguments of one of Kafka's command-line tools, and their translation to a `moldau`
/// command.
///
/// `kafka-topics --create --topic orders --partitions 3` becomes `topics create orders --partitions
/// 3`. The first argument is either the tool, with or without `.sh`, or a `moldau` command.
/// [KafkaTool] runs the former; for the latter, [LegacyFlags] suggests the translation.
public final class KafkaToolArgs {
    private static final Map<String, String> COMMANDS =
            Map.of(
                    "kafka-topics", "topics",
                    "kafka-consumer-groups", "groups",
                    "kafka-groups", "groups",
                    "kafka-configs", "configs",
                    "kafka-console-producer", "produce",
                    "kafka-console-consumer", "consume");

    static final Set<String> ACTIONS =
            Set.of(
                    "--create",
                    "--list",
                    "--describe",
                    "--alter",
                    "--delete",
                    "--reset-offsets",
                    "--delete-offsets");
    private static final Set<String> SWITCHES =
            Set.of(
                    "--all",
                    "--all-groups",
                    "--all-topics",
                    "--dry-run",
                    "--entity-default",
                    "--execute",
                    "--from-beginning",
                    "--help",
                    "--if-exists",
                    "--if-not-exists",
                    "--members",
                    "--sync",
                    "--to-earliest",
                    "--to-latest",
                    "--verbose",
                    "--version");

    /// @param value null for a switch
    record Flag(String name, @Nullable String value) {}

    private final List<String> args;
    private final String tool;
    private final String command;
    private final boolean kafkaTool;
    private final List<Flag> flags = new ArrayList<>();

    public KafkaToolArgs(List<String> args) {
        this.args = List.copyOf(args);
        var first = args.isEmpty() ? "" : args.getFirst().replaceAll("\\.sh$", "");
        tool = first;
        kafkaTool = COMMANDS.containsKey(first);
        command = COMMANDS.getOrDefault(first, first);
        for (int i = 1; i < args.size(); i++) {
            var arg = args.get(i);
            int equals = arg.indexOf('=');
            // Positional arguments are skipped: only Moldau's commands have them.
            if (ACTIONS.contains(arg) || SWITCHES.contains(arg)) {
                flags.add(new Flag(arg, null));
            } else if (arg.startsWith("--") && equals > 0) {
                flags.add(new Flag(arg.substring(0, equals), arg.substring(equals + 1)));
            } else if (arg.startsWith("--")) {
                boolean hasValue = i + 1 < args.size() && !args.get(i + 1).startsWith("--");
                flags.add(new Flag(arg, hasValue ? args.get(++i) : ""));
            } else if (kafkaTool && arg.startsWith("-")) {
                // The tool rejects it. Skipping -b would run the command on the default cluster.
                flags.add(new Flag(arg, ""));
            }
        }
    }

    public boolean isKafkaTool() {
        return kafkaTool;
    }

    /// The first argument, without `.sh`.
    String tool() {
        return tool;
    }

    /// Moldau's command for the same purpose.
    public String command() {
        return command;
    }

    public boolean has(String flag) {
        return flags.stream().anyMatch(candidate -> candidate.name().equals(flag));
    }

    boolean requestsHelp() {
        return args.size() == 1 || has("--help");
    }

    /// Returns true if the arguments specify an action in the syntax of Kafka's tools.
    public boolean hasAction() {
        return switch (command) {
            case "topics", "groups", "configs" ->
                    flags.stream().anyMatch(flag -> ACTIONS.contains(flag.name()));
            case "produce", "consume" -> has("--topic") || has("--include");
            default -> false;
        };
    }

    /// Returns the equivalent `moldau` arguments, or the original ones if there is nothing to
    /// translate.
    ///
    /// @throws CliException a flag has no equivalent
    List<String> translate() {
        if (!hasAction()) {
            return kafkaTool ? List.of(command, "--help") : args;
        }
        return switch (command) {
            case "topics" -> topics();
            case "groups" -> groups();
            case "configs" -> new KafkaConfigsArgsTranslator(this).translate();
            case "produce" -> new KafkaConsoleArgsTranslator(this).produce();
            default -> new KafkaConsoleArgsTranslator(this).consume();
        };
    }

    List<Flag> flags() {
        return flags;
    }

    Optional<String> value(String flag) {
        return flags.stream()
                .filter(candidate -> candidate.name().equals(flag))
                .map(Flag::value)
                .reduce((_, last) -> last);
    }

    /// The values of all occurrences of these flags, in order.
    List<String> values(String... names) {
        var wanted = Set.of(names);
        return flags.stream()
                .filter(flag -> wanted.contains(flag.name()))
                .map(Flag::value)
                .toList();
    }

    /// Like [#values], for flags whose values are `key=value`.
    Map<String, String> properties(String... names) {
        var properties = new LinkedHashMap<String, String>();
        for (var property : values(names)) {
            var parts = property.split("=", 2);
            properties.put(parts[0], parts.length == 2 ? parts[1] : "");
        }
        return properties;
    }

    /// @throws CliException the flag is missing or has no value
    String required(String flag) {
        return value(flag)
                .filter(value -> !value.isEmpty())
                .orElseThrow(() ->
                        CliException.usage("%s needs %s with a value.".formatted(tool, flag)));
    }

    /// @throws CliException the value is not an integer
    Optional<Long> number(String flag) {
        try {
            return value(flag).map(Long::valueOf);
        } catch (NumberFormatException notANumber) {
            throw CliException.usage("The value of %s must be an integer.".formatted(flag));
        }
    }

    String action() {
        return flags.stream()
                .map(Flag::name)
                .filter(ACTIONS::contains)
                .findFirst()
                .orElseThrow()
                .substring(2);
    }

    private List<String> topics() {
        var translated = new ArrayList<>(List.of("topics", action()));
        value("--topic").ifPresent(names -> translated.addAll(List.of(names.split(",", -1))));
        for (var flag : flags) {
            switch (flag.name()) {
                case "--topic", "--create", "--list", "--describe", "--alter", "--delete" -> {}
                case "--exclude-internal", "--if-exists", "--force" -> {}
                case "--partitions", "--replication-factor", "--config", "--delete-config" ->
                        add(translated, flag);
                case "--if-not-exists" -> translated.add(flag.name());
                default -> addShared(translated, flag);
            }
        }
        if (action().equals("list")) {
            translated.add("--internal");
        }
        return translated;
    }

    private List<String> groups() {
        var translated = new ArrayList<>(List.of("groups", action()));
        for (var flag : flags) {
            switch (flag.name()) {
                case "--group" -> translated.add(2, flag.value());
                case "--list", "--describe", "--delete", "--reset-offsets" -> {}
                case "--members",
                        "--state",
                        "--verbose",
                        "--dry-run",
                        "--all-topics",
                        "--offsets" -> {}
                case "--topic" -> add(translated, flag);
                case "--to-earliest" -> translated.addAll(List.of("--to", "earliest"));
                case "--to-latest" -> translated.addAll(List.of("--to", "latest"));
                case "--to-offset" -> translated.addAll(List.of("--to", flag.value()));
                case "--to-datetime" ->
                        translated.addAll(List.of("--to", "@" + withZone(flag.value())));
                case "--shift-by" -> translated.addAll(List.of("--to", shift(flag.value())));
                case "--execute" -> translated.add(flag.name());
                default -> addShared(translated, flag);
            }
        }
        return translated;
    }

    /// Kafka's tool reads a time without a zone as UTC, and Moldau's commands as local time.
    private static String withZone(String time) {
        return time.matches(".*T[\\d:.]+") ? time + "Z" : time;
    }

    private static String shift(String delta) {
        return delta.startsWith("-") || delta.startsWith("+") ? delta : "+" + delta;
    }

    static void add(List<String> translated, Flag flag) {
        translated.add(flag.name());
        translated.add(flag.value());
    }

    /// Translates a flag that all of Kafka's tools accept.
    static void addShared(List<String> translated, Flag flag) {
        switch (flag.name()) {
            case "--bootstrap-server", "--command-config" -> add(translated, flag);
            case "--broker-list" -> translated.addAll(List.of("--bootstrap-server", flag.value()));
            case "--producer.config", "--consumer.config" ->
                    translated.addAll(List.of("--command-config", flag.value()));
            case "--command-property", "--producer-property", "--consumer-property" ->
                    translated.addAll(List.of("-X", flag.value()));
            case "--help" -> translated.add("--help");
            default ->
                    throw CliException.usage(
                            "%s is not supported; see: moldau %s --help"
                                    .formatted(flag.name(), translated.getFirst()));
        }
    }
}
