package io.moldau.chaos.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/// Parses YAML with Helm, the only parser that the default tier has.
final class YamlDocuments {
    private static final String TO_JSON =
            """
            {{- range regexSplit "(?m)^---$" (.Files.Get "input") -1 }}
            {{- with fromYaml . }}
            {{- with .Error }}{{ fail . }}{{ end }}
            ---
            {{ toJson (dict "document" .) }}
            {{- end }}
            {{- end }}
            """;

    private YamlDocuments() {}

    static List<JsonNode> parse(Path directory, String yaml) throws Exception {
        var chart = Files.createTempDirectory(directory, "to-json");
        Files.writeString(
                chart.resolve("Chart.yaml"), "{apiVersion: v2, name: to-json, version: 1.0.0}");
        Files.writeString(chart.resolve("input"), yaml);
        Files.writeString(
                Files.createDirectory(chart.resolve("templates")).resolve("json.yaml"), TO_JSON);
        var json =
                Tool.helm(directory)
                        .run("template", chart)
                        .assertSuccess()
                        .lines()
                        .filter(line -> line.startsWith("{"))
                        .collect(Collectors.joining());
        return new ObjectMapper()
                .readerFor(JsonNode.class).<JsonNode>readValues(json).readAll().stream()
                        .map(wrapper -> wrapper.get("document"))
                        .toList();
    }
}
