package io.moldau.benchmarks.features;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/// The results of each suite by the name of the case, in `features-SUITE.json`.
@NullMarked
record ResultStore(Path directory) {
    static final ObjectMapper JSON =
            new ObjectMapper().enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);

    Map<String, CaseResult> read(Suite suite) throws IOException {
        var file = fileOf(suite, ".json");
        return Files.exists(file)
                ? JSON.readValue(file.toFile(), new TypeReference<TreeMap<String, CaseResult>>() {})
                : new TreeMap<>();
    }

    /// Writes one line for each case. An interruption leaves the previous file or the whole new
    /// one.
    void write(Suite suite, Map<String, CaseResult> results) throws IOException {
        var text = new StringJoiner(",\n", "{\n", "\n}\n");
        for (var each : suite.cases()) {
            var result = results.get(each.name());
            if (result != null) {
                text.add(
                        JSON.writeValueAsString(each.name())
                                + ":"
                                + JSON.writeValueAsString(result));
            }
        }
        Files.createDirectories(directory);
        var temporary = Files.writeString(fileOf(suite, ".new"), text.toString());
        Files.move(temporary, fileOf(suite, ".json"), StandardCopyOption.ATOMIC_MOVE);
    }

    private Path fileOf(Suite suite, String extension) {
        return directory.resolve("features-" + suite.name() + extension);
    }
}
