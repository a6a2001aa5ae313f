package io.moldau.chaos.tools;

import io.moldau.chaos.tools.KafkaTools.Result;
import io.moldau.chaos.tools.ToolScript.OutputFilter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Normalizes a tool's output by replacing what varies between runs: IDs, timestamps and addresses.
final class OutputNormalizer {
    private static final Pattern UUID =
            Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
    private static final Pattern ID = Pattern.compile("(TopicId: |Cluster ID: )[A-Za-z0-9_-]{22}");
    private static final Pattern GENERATED_GROUP_ID = Pattern.compile("console-consumer-\\d+$");
    private static final Pattern TIME = Pattern.compile("\\[20\\d\\d-\\d\\d-\\d\\d [\\d:,]+]");

    private final Map<String, String> placeholders;

    /// @param placeholders maps each string to its placeholder; the entries are applied in
    ///   iteration order
    OutputNormalizer(Map<String, String> placeholders) {
        this.placeholders = new LinkedHashMap<>(placeholders);
    }

    /// Returns the output without stack traces and logging noise, followed by the exit status if it
    /// is not zero.
    String normalize(Result result, OutputFilter output) {
        var text = result.output() + (output.withErrors() ? result.errors() : "");
        Stream<String> lines =
                text.lines()
                        .filter(line ->
                                !line.startsWith("\tat ")
                                        && !line.startsWith("SLF4J")
                                        && !line.startsWith("WARNING: "))
                        .filter(line -> !line.startsWith("log4j:") && !line.isBlank())
                        .map(this::normalizeLine);
        if (output.sorted()) {
            lines = lines.sorted();
        }
        var normalized = lines.limit(output.linesMax()).collect(Collectors.joining("\n"));
        return normalized
                + (result.exitStatus() == 0 ? "" : "\n(status %s)".formatted(result.exitStatus()));
    }

    private String normalizeLine(String line) {
        var text = line;
        for (var placeholder : placeholders.entrySet()) {
            text = text.replace(placeholder.getKey(), placeholder.getValue());
        }
        text = ID.matcher(UUID.matcher(text).replaceAll("UUID")).replaceAll("$1ID");
        text = GENERATED_GROUP_ID.matcher(text).replaceAll("console-consumer-N");
        return TIME.matcher(text).replaceAll("[TIME]").replaceAll(" +", " ").stripTrailing();
    }
}
