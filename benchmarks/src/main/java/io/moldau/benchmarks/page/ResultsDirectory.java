package io.moldau.benchmarks.page;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.NullMarked;

/// The results of the completed sections, each in `NAME.json`, and their logs in `logs/NAME`.
@NullMarked
record ResultsDirectory(Path path) {
    private static final ObjectMapper JSON =
            new ObjectMapper().enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);

    record Entry(Setup setup, List<Output> outputs) {}

    Path fileOf(Section section) {
        return path.resolve(section.name() + ".json");
    }

    Optional<Entry> read(Section section) throws IOException {
        var file = fileOf(section);
        try {
            return Files.exists(file)
                    ? Optional.of(JSON.readValue(file.toFile(), Entry.class))
                    : Optional.empty();
        } catch (IOException e) {
            throw new IOException(
                    "cannot read "
                            + file
                            + "; delete it to measure that section again: "
                            + e.getMessage(),
                    e);
        }
    }

    /// An interruption leaves the previous result or the whole new one.
    void write(Section section, Entry entry) throws IOException {
        var temporary = Files.createDirectories(path).resolve(section.name() + ".new");
        JSON.writerWithDefaultPrettyPrinter().writeValue(temporary.toFile(), entry);
        Files.move(temporary, fileOf(section), StandardCopyOption.ATOMIC_MOVE);
    }

    /// Returns an empty directory for the data and logs of the section's nodes.
    Path createLogDirectory(Section section) throws IOException {
        var directory = path.resolve("logs").resolve(section.name());
        Utils.delete(directory.toFile());
        return Files.createDirectories(directory);
    }
}
