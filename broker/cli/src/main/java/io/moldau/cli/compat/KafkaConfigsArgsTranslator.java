package io.moldau.cli.compat;

import io.moldau.cli.common.CliException;
import java.util.ArrayList;
import java.util.List;

/// Translates the arguments of `kafka-configs` to those of `moldau configs`.
record KafkaConfigsArgsTranslator(KafkaToolArgs args) {
    List<String> translate() {
        boolean deletes = args.has("--delete-config");
        if (deletes && args.has("--add-config")) {
            throw CliException.usage(
                    "Use separate commands to set and to delete settings: moldau configs set,"
                            + " moldau configs delete");
        }
        if (isScramConfig("--add-config") || isScramConfig("--delete-config")) {
            throw CliException.usage(
                    "Manage SCRAM credentials with: moldau users add, password or remove");
        }
        var translated = new ArrayList<String>();
        translated.add("configs");
        translated.add(args.action().equals("alter") ? (deletes ? "delete" : "set") : "describe");
        translated.addAll(resource());
        args.value("--add-config").ifPresent(list -> translated.addAll(settings(list)));
        args.value("--delete-config")
                .ifPresent(list -> translated.addAll(List.of(list.split(",", -1))));
        for (var flag : args.flags()) {
            switch (flag.name()) {
                case "--alter",
                        "--describe",
                        "--add-config",
                        "--delete-config",
                        "--entity-type",
                        "--entity-name",
                        "--entity-default",
                        "--topic",
                        "--broker" -> {}
                case "--all" -> translated.add("--all");
                default -> KafkaToolArgs.addShared(translated, flag);
            }
        }
        return translated;
    }

    private boolean isScramConfig(String flag) {
        return args.value(flag).filter(value -> value.startsWith("SCRAM-")).isPresent();
    }

    private List<String> resource() {
        if (args.has("--topic")) {
            return List.of("topic", args.value("--topic").orElseThrow());
        }
        if (args.has("--broker")) {
            return List.of("broker", args.value("--broker").orElseThrow());
        }
        var type = args.value("--entity-type").orElse("topics");
        var name = args.value("--entity-name");
        if (type.equals("brokers") && name.isEmpty()) {
            return List.of("brokers");
        }
        return List.of(type.replaceAll("s$", ""), name.orElse("NAME"));
    }

    /// Splits `a=1,b=[x,y]` into `a=1` and `b=x,y`. Brackets enclose a value that contains commas.
    private static List<String> settings(String list) {
        var settings = new ArrayList<String>();
        for (var setting : list.split(",(?![^\\[]*\\])", -1)) {
            settings.add(setting.replaceAll("=\\[(.*)]$", "=$1"));
        }
        return settings;
    }
}
