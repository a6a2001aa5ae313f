package io.moldau.chaos.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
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
        return new RenderedChart(YamlDocuments.parse(directory, yaml));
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
