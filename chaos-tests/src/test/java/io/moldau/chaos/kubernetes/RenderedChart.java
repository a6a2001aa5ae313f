package io.moldau.chaos.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The objects that `helm template` prints for the release `moldau`, including its hooks.
record RenderedChart(List<JsonNode> objects) {
    static final String NAMESPACE = "prod";

    static RenderedChart of(Path directory, Path values, String overrides) throws Exception {
        var yaml =
                Tool.helm(directory)
                        .run(
                                "template moldau -n " + NAMESPACE,
                                Tool.CHART,
                                "-f",
                                values,
                                "--set image=moldau," + overrides)
                        .assertSuccess();
        // This converts YAML to JSON without a server.
        var json =
                Tool.kubernetes("kubectl", directory)
                        .run(
                                "annotate --local unused- -o json -f",
                                Files.writeString(directory.resolve("rendered.yaml"), yaml))
                        .assertSuccess();
        return new RenderedChart(
                new ObjectMapper().readerFor(JsonNode.class).<JsonNode>readValues(json).readAll());
    }

    JsonNode find(String kind, String name) {
        return objects.stream()
                .filter(object ->
                        object.path("kind").asText().equals(kind)
                                && object.at("/metadata/name").asText().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("there is no %s %s".formatted(kind, name)));
    }
}
