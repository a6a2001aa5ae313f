package io.moldau.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.util.DoubleSummaryStatistics;
import java.util.Locale;
import java.util.regex.Pattern;

/// Reads the pauses of the nodes from their JVM logs. A pause is a safepoint, including the time to
/// reach it, so the result is comparable between collectors.
final class PauseLog {
    private static final String FILE = "gc.log";
    static final String JVM_OPTION = "-Xlog:gc,safepoint:file=" + FILE + ":timemillis:filecount=0";
    private static final Pattern SAFEPOINT =
            Pattern.compile("^\\[(\\d+)ms] *Safepoint \"(\\w+)\".* Total: (\\d+) ns");
    private static final Pattern COLLECTION =
            Pattern.compile("^(G1|Z|Serial|Parallel|Shenandoah|CollectForMetadata).*");
    private static final double LONG_PAUSE_MS = 50;

    record Summary(long count, double meanMs, double maxMs, int longPauses) {
        @Override
        public String toString() {
            return count == 0
                    ? "none"
                    : String.format(
                            Locale.ROOT,
                            "%s, mean %.1f ms, max %.1f ms, %s over %.0f ms",
                            count,
                            meanMs,
                            maxMs,
                            longPauses,
                            LONG_PAUSE_MS);
        }
    }

    private PauseLog() {}

    /// Summarizes the collection pauses of all nodes since a wall-clock time.
    static Summary summary(Cluster cluster, long sinceMs) throws IOException {
        var pausesMs = new DoubleSummaryStatistics();
        int longPauses = 0;
        for (int id = 1; id <= cluster.size(); id++) {
            for (var line : Files.readAllLines(cluster.fileOf(id, FILE))) {
                var safepoint = SAFEPOINT.matcher(line);
                if (safepoint.find()
                        && Long.parseLong(safepoint.group(1)) >= sinceMs
                        && COLLECTION.matcher(safepoint.group(2)).matches()) {
                    double pauseMs = Long.parseLong(safepoint.group(3)) / 1e6;
                    pausesMs.accept(pauseMs);
                    longPauses += pauseMs > LONG_PAUSE_MS ? 1 : 0;
                }
            }
        }
        return new Summary(
                pausesMs.getCount(),
                pausesMs.getAverage(),
                Math.max(0, pausesMs.getMax()),
                longPauses);
    }
}
