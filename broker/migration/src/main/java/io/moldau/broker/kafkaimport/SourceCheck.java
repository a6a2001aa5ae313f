package io.moldau.broker.kafkaimport;

import io.moldau.log.segment.SegmentNames;
import io.moldau.metadata.codec.ImportFileCodec.Source;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Detects that Kafka has run on a node's directories since they were imported.
///
/// A broker serves clients only after its new registration has reached its copy of the metadata
/// log, and a controller changes nothing without appending to it. File times are not compared,
/// because a backup may change them.
final class SourceCheck {
    private SourceCheck() {}

    /// @return the reason why the source could not be checked; empty if it is unchanged
    /// @throws ImportException if it has changed
    static Optional<String> run(Source source) {
        if (source.equals(Source.UNKNOWN)) {
            return Optional.of("an earlier version of Moldau wrote the import");
        }
        var log = Path.of(source.metadataLog());
        Map<String, Long> current;
        try {
            current = recordFiles(KafkaLogFiles.sizes(log));
        } catch (IOException | UncheckedIOException e) {
            return Optional.of("%s cannot be read (%s)".formatted(log, e));
        }
        var imported = recordFiles(source.fileSizes());
        if (!imported.entrySet().containsAll(current.entrySet())) {
            throw new ImportException(
                    "Kafka has run on %s since the import of %s, which therefore lacks Kafka's latest state: stop Kafka, and repeat moldau import on all nodes"
                            .formatted(
                                    log.getParent(),
                                    Instant.ofEpochMilli(source.readAtMs())
                                            .truncatedTo(ChronoUnit.SECONDS)));
        }
        return current.equals(imported)
                ? Optional.empty()
                : Optional.of("files of %s have been deleted".formatted(log));
    }

    /// Selects the segments and snapshots.
    private static Map<String, Long> recordFiles(Map<String, Long> sizes) {
        var selected = new HashMap<>(sizes);
        selected.keySet()
                .removeIf(
                        name -> !name.endsWith(SegmentNames.LOG) && !name.endsWith(".checkpoint"));
        return selected;
    }
}
