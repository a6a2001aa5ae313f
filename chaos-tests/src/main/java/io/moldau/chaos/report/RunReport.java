package io.moldau.chaos.report;

import io.moldau.chaos.check.HistoryCheckResult;
import io.moldau.chaos.timeline.ClusterSample;
import io.moldau.chaos.timeline.FaultSpan;
import io.moldau.chaos.timeline.LoadSample;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// The data of a report.
///
/// @param faults the injected faults, ordered by start time
/// @param cluster the cluster samples, ordered by time
/// @param load one sample per second
/// @param checkResult the anomalies and the unavailability in the history
/// @param problems the reasons other than anomalies why the run failed; empty if it completed as
///   planned
public record RunReport(
        RunInfo info,
        List<FaultSpan> faults,
        List<ClusterSample> cluster,
        List<LoadSample> load,
        HistoryCheckResult checkResult,
        List<String> problems) {
    public RunReport {
        faults = List.copyOf(faults);
        cluster = List.copyOf(cluster);
        load = List.copyOf(load);
        problems = List.copyOf(problems);
    }

    /// Returns true if no anomaly was found and the run completed as planned.
    public boolean passed() {
        return checkResult.anomalies().isEmpty() && problems.isEmpty();
    }

    /// General information about a run.
    ///
    /// @param broker the broker under test, such as `Moldau 0.1.0` or `Apache Kafka 4.3.1`
    /// @param duration the time from the start of the run to the end of the final read
    /// @param replay the command line that reproduces the fault schedule
    /// @param skipped the requested faults and workloads that were skipped, each with its reason
    public record RunInfo(
            String broker,
            long seed,
            int nodes,
            Instant startTime,
            Duration duration,
            String replay,
            List<String> workloads,
            List<String> skipped) {
        public RunInfo {
            workloads = List.copyOf(workloads);
            skipped = List.copyOf(skipped);
        }
    }
}
