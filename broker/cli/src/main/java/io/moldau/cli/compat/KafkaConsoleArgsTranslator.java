package io.moldau.cli.compat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Translates the arguments of `kafka-console-producer` to those of `moldau produce`, and of
/// `kafka-console-consumer` to those of `moldau consume`.
final class KafkaConsoleArgsTranslator {
    private static final String TAB = "\t";

    private final KafkaToolArgs args;
    private final Map<String, String> properties = new HashMap<>();

    KafkaConsoleArgsTranslator(KafkaToolArgs args) {
        this.args = args;
        for (var text : args.values("--property", "--reader-property", "--formatter-property")) {
            int equals = text.indexOf('=');
            properties.put(text.substring(0, Math.max(0, equals)), text.substring(equals + 1));
        }
    }

    List<String> produce() {
        var translated = new ArrayList<>(List.of("produce", args.required("--topic")));
        if (isTrue("parse.key")) {
            translated.addAll(List.of("-K", properties.getOrDefault("key.separator", TAB)));
        }
        for (var flag : args.flags()) {
            switch (flag.name()) {
                case "--topic", "--property", "--reader-property", "--sync", "--line-reader" -> {}
                case "--compression-codec" -> translated.addAll(List.of("-z", codec(flag)));
                case "--request-required-acks" ->
                        translated.addAll(List.of("-X", "acks=" + flag.value()));
                default -> KafkaToolArgs.addShared(translated, flag);
            }
        }
        return translated;
    }

    private static String codec(KafkaToolArgs.Flag flag) {
        return flag.value().isEmpty() ? "gzip" : flag.value();
    }

    List<String> consume() {
        var translated = new ArrayList<>(List.of("consume", args.required("--topic")));
        boolean inGroup = args.has("--group");
        if (!inGroup && !args.has("--offset")) {
            translated.addAll(List.of("-o", args.has("--from-beginning") ? "beginning" : "end"));
        } else if (inGroup) {
            translated.addAll(List.of("-G", args.value("--group").orElseThrow()));
            if (!args.has("--from-beginning")) {
                translated.addAll(List.of("-X", "auto.offset.reset=latest"));
            }
        }
        var format = format();
        if (!format.equals("%s\\n")) {
            translated.addAll(List.of("-f", format));
        }
        for (var flag : args.flags()) {
            switch (flag.name()) {
                case "--topic",
                        "--group",
                        "--from-beginning",
                        "--property",
                        "--formatter-property" -> {}
                case "--offset" -> translated.addAll(List.of("-o", startPosition(flag.value())));
                case "--partition" -> translated.addAll(List.of("-p", flag.value()));
                case "--max-messages" -> translated.addAll(List.of("-c", flag.value()));
                case "--timeout-ms" -> translated.add("-e");
                case "--isolation-level" ->
                        translated.addAll(List.of("-X", "isolation.level=" + flag.value()));
                default -> KafkaToolArgs.addShared(translated, flag);
            }
        }
        return translated;
    }

    private static String startPosition(String offset) {
        return switch (offset) {
            case "earliest" -> "beginning";
            case "latest" -> "end";
            default -> offset;
        };
    }

    private String format() {
        var separator =
                properties
                        .getOrDefault("key.separator", TAB)
                        .replace("%", "%%")
                        .replace("\t", "\\t");
        var fields = new ArrayList<String>();
        if (isTrue("print.timestamp")) {
            fields.add("CreateTime:%T");
        }
        if (isTrue("print.partition")) {
            fields.add("Partition:%p");
        }
        if (isTrue("print.offset")) {
            fields.add("Offset:%o");
        }
        if (isTrue("print.headers")) {
            fields.add("%h");
        }
        if (isTrue("print.key")) {
            fields.add("%k");
        }
        if (!"false".equals(properties.get("print.value"))) {
            fields.add("%s");
        }
        return String.join(separator, fields) + "\\n";
    }

    private boolean isTrue(String property) {
        return "true".equals(properties.get(property));
    }
}
