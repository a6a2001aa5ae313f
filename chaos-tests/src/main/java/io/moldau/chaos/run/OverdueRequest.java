package io.moldau.chaos.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// A node's log entry about a request that has no response long after its deadline. Clients retry
/// such a request, so they show at most a delay.
public record OverdueRequest(Path log, String entry) {
    private static final String MESSAGE = "a request is overdue";

    /// Skips the logs that a test has deleted.
    static List<OverdueRequest> findIn(List<Path> logs) {
        var found = new ArrayList<OverdueRequest>();
        for (var log : logs.stream().filter(Files::exists).toList()) {
            // Accepts any bytes, because a kill can end the file within a character.
            try (var lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
                lines.filter(line -> line.contains(MESSAGE))
                        .forEach(line -> found.add(new OverdueRequest(log, line)));
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read " + log, e);
            }
        }
        return found;
    }

    public Instant time() {
        return Instant.parse(entry.substring(0, entry.indexOf(' ')));
    }

    @Override
    public String toString() {
        return "'%s' in %s".formatted(entry, log);
    }
}
