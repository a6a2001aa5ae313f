package io.moldau.chaos.report;

import io.moldau.chaos.check.HistoryCheckResult;
import io.moldau.chaos.timeline.ClusterSample;
import io.moldau.chaos.timeline.FaultSpan;
import io.moldau.chaos.timeline.LoadSample;
import io.moldau.chaos.timeline.Outage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The data of a report.
///
/// @param faults the injected faults, ordered by start time
/// @param cluster the cluster samples, ordered by time
/// @param load one sample per second
/// @param outages the outages that the availability probe measured
/// @param checkResult the anomalies and the unavailability in the history
/// @param problems the reasons other than anomalies why the run failed; empty if it completed as
///   planned
public record RunReport(
        RunInfo info,
        List<FaultSpan> faults,
        List<ClusterSample> cluster,
        List<LoadSample> load,
        List<Outage> outages,
        HistoryCheckResult checkResult,
        List<String> problems) {
    public RunReport {
        faults = List.copyOf(faults);
        cluster = List.copyOf(cluster);
        load = List.copyOf(load);
        outages = List.copyOf(outages);
        problems = List.copyOf(problems);
    }

    /// Returns true if no anomaly was found and the run completed as planned.
    public boolean passed() {
        return checkResult.anomalies().isEmpty() && problems.isEmpty();
    }

    long maxLag() {
        return load.stream().mapToLong(LoadSample::lag).max().orElse(0);
    }

    long anomalyCount() {
        return checkResult.counts().values().stream().mapToLong(Long::longValue).sum();
    }

    /// Returns for each kind of fault the longest outage of a service that overlapped with a fault
    /// of that kind, counted from the start of the fault.
    public SortedMap<String, Long> longestOutageNanos(Outage.Service service) {
        var longest = new TreeMap<String, Long>();
        for (var fault : faults) {
            long nanos =
                    outages.stream()
                            .filter(outage -> outage.service() == service)
                            .mapToLong(outage -> outage.nanosDuring(fault))
                            .max()
                            .orElse(0);
            longest.merge(fault.kind(), nanos, Math::max);
        }
        return longest;
    }

    /// General information about a run.
    ///
    /// @param broker the broker under test, such as `Moldau 0.1.0` or `Apache Kafka 4.3.1`
    /// @param duration the time from the start of the run to the end of the final read
    /// @param replay the command line that reproduces the fault schedule
    /// @param clients the client libraries and protocols that ran
    /// @param skipped the requested faults and workloads that were skipped, each with its reason
    /// @param tiered empty unless the topics were tiered
    /// @param backups empty unless the cluster was backed up
    /// @param members empty unless the faults changed the members
    public record RunInfo(
            String broker,
            long seed,
            int nodes,
            Instant startTime,
            Duration duration,
            String replay,
            List<String> workloads,
            List<String> clients,
            List<String> skipped,
            Optional<TieredTotals> tiered,
            Optional<BackupTotals> backups,
            Optional<MemberTotals> members) {
        public RunInfo {
            workloads = List.copyOf(workloads);
            clients = List.copyOf(clients);
            skipped = List.copyOf(skipped);
        }
    }
}
