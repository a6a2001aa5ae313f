package io.moldau.chaos.check;

import io.moldau.chaos.history.HistoryReader;
import io.moldau.chaos.timeline.FaultSpan;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Checks history files from this project or from other tools. A file is read once, and a second
/// time if there are anomalies that need excerpts.
public final class HistoryFileChecker {
    private HistoryFileChecker() {}

    /// Checks a history of producers and consumers without measuring recovery from faults.
    ///
    /// @throws IllegalArgumentException if a line is not a valid operation; the message has the
    ///   line number and the reason
    public static HistoryCheckResult check(Path history) {
        var checker = runChecker(history, List.of());
        return checker.result(
                anomaliesWithExcerpts(history, checker), checker.findings().counts(), Map.of());
    }

    /// Checks both histories of a run.
    ///
    /// @param metadataHistory the history of the admin clients; see [MetadataChecker]
    /// @throws IllegalArgumentException if a line is not a valid operation; the message has the
    ///   line number and the reason
    public static HistoryCheckResult check(
            Path history, Path metadataHistory, List<FaultSpan> faults) {
        var checker = runChecker(history, faults);
        var metadata = new MetadataChecker();
        HistoryReader.read(metadataHistory, metadata::accept);
        metadata.finish();

        var anomalies = new ArrayList<>(anomaliesWithExcerpts(history, checker));
        anomalies.addAll(metadata.anomalies());
        var counts = new TreeMap<>(checker.findings().counts());
        metadata.counts().forEach((label, count) -> counts.merge(label, count, Long::sum));
        return checker.result(anomalies, counts, metadata.operations());
    }

    private static HistoryChecker runChecker(Path history, List<FaultSpan> faults) {
        var checker = new HistoryChecker(faults);
        HistoryReader.read(history, checker::setFormat, checker::accept);
        checker.finish();
        return checker;
    }

    private static List<Anomaly> anomaliesWithExcerpts(Path history, HistoryChecker checker) {
        var excerpts = new ExcerptCollector(checker.findings().retained());
        if (!excerpts.isEmpty()) {
            HistoryReader.read(history, excerpts::accept);
        }
        return excerpts.anomalies().stream().sorted(Comparator.comparing(Anomaly::kind)).toList();
    }
}
