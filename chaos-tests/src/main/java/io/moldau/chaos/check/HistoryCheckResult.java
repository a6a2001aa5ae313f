package io.moldau.chaos.check;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The result of checking a history.
///
/// @param anomalies the first few anomalies of each kind, with excerpts
/// @param counts the number of anomalies by the label of their kind; kinds that did not occur are
///   omitted
/// @param operations the number of operations by `:f` and then by completion type: `ok`, `fail` or
///   `info`
/// @param acknowledgedRecords the number of acknowledged records
/// @param readRecords the number of distinct records that consumers received
/// @param unseen the number of acknowledged records that no consumer received
/// @param unavailableIntervals the intervals in which a partition was unavailable, longest first
/// @param recoveries one for each fault
public record HistoryCheckResult(
        List<Anomaly> anomalies,
        Map<String, Long> counts,
        Map<String, Map<String, Long>> operations,
        long acknowledgedRecords,
        long readRecords,
        long unseen,
        List<UnavailableInterval> unavailableIntervals,
        List<Recovery> recoveries) {
    public HistoryCheckResult {
        anomalies = List.copyOf(anomalies);
        counts = Collections.unmodifiableMap(new TreeMap<>(counts));
        operations = Collections.unmodifiableMap(new TreeMap<>(operations));
        unavailableIntervals = List.copyOf(unavailableIntervals);
        recoveries = List.copyOf(recoveries);
    }

    /// Returns a quantile of the recovery times. Faults without a recovery are ignored.
    ///
    /// @param quantile the quantile, such as 0.99
    /// @return 0 if there were no recoveries
    public long recoveryNanos(double quantile) {
        var sorted =
                recoveries.stream()
                        .mapToLong(Recovery::nanos)
                        .filter(nanos -> nanos != Recovery.NEVER)
                        .sorted()
                        .toArray();
        return sorted.length == 0
                ? 0
                : sorted[Math.max(0, (int) Math.ceil(quantile * sorted.length) - 1)];
    }

    /// An interval in which records were sent to a partition and none was acknowledged.
    ///
    /// @param key the number that identifies the partition in the history
    public record UnavailableInterval(long key, long fromNanos, long toNanos) {
        public long nanos() {
            return toNanos - fromNanos;
        }
    }

    /// The time from the start of a fault until every partition has acknowledged a record that was
    /// sent after that start.
    ///
    /// @param fault the index in the list of faults
    /// @param nanos [#NEVER] if the history ended first
    public record Recovery(int fault, long nanos) {
        public static final long NEVER = -1;
    }
}
