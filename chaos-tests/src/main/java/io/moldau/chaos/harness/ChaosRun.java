package io.moldau.chaos.harness;

import io.moldau.chaos.check.HistoryCheckResult.Recovery;
import io.moldau.chaos.check.HistoryFileChecker;
import io.moldau.chaos.check.StallChecker;
import io.moldau.chaos.fault.FaultContext;
import io.moldau.chaos.fault.FaultEpisode;
import io.moldau.chaos.fault.FaultKind;
import io.moldau.chaos.fault.FaultSchedule;
import io.moldau.chaos.fault.LivenessCheck;
import io.moldau.chaos.fault.Nemesis;
import io.moldau.chaos.report.BackupTotals;
import io.moldau.chaos.report.MemberTotals;
import io.moldau.chaos.report.ReportPage;
import io.moldau.chaos.report.RunReport;
import io.moldau.chaos.run.ClusterControl;
import io.moldau.chaos.run.ClusterMonitor;
import io.moldau.chaos.run.ManagedCluster;
import io.moldau.chaos.timeline.ClusterSample;
import io.moldau.chaos.timeline.FaultSpan;
import io.moldau.chaos.timeline.Outage;
import io.moldau.chaos.timeline.RunClock;
import io.moldau.chaos.timeline.Stall;
import io.moldau.chaos.workload.AvailabilityProbe;
import io.moldau.chaos.workload.IdleFetchProbe;
import io.moldau.chaos.workload.LoadTopic;
import io.moldau.chaos.workload.Workload;
import io.moldau.chaos.workload.WorkloadConfig;
import io.moldau.chaos.workload.WorkloadResult;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// One fault injection run, from starting the cluster to writing the report.
///
/// Faults are injected in episodes. An episode consists of overlapping faults, a wait until all
/// replicas are in sync again, and a short quiet period. After the last episode, all records are
/// read back, and then the backups are restored, if there are any.
public final class ChaosRun {
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration ABORT_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration FINAL_READ_TIMEOUT = Duration.ofMinutes(3);

    /// The sum of the cluster's own deadline for a hung disk (5 s), the removal of a follower from
    /// the ISR (up to 6 s) and two request timeouts of the probe (6 s), and a margin for a busy
    /// machine.
    private static final Duration LIVENESS_DEADLINE = Duration.ofSeconds(20);

    private static final short REPLICAS = 3;
    private static final int STATUS_INTERVAL_S = 10;
    private static final int PLANNED_PER_INJECTED_MAX = 3;

    private final ChaosRunConfig config;
    private final PrintWriter out;
    private final RunClock clock = RunClock.start();
    private final Instant startTime = Instant.now();
    private final List<String> problems = new ArrayList<>();
    private final IsrRecoveryTimes recoveries = new IsrRecoveryTimes();
    private final List<FaultSpan> outages = new ArrayList<>();
    private volatile boolean stopRequested;
    private volatile FaultContext faultContext;
    private int plannedFaults;
    private Optional<MemberTotals> memberTotals = Optional.empty();

    /// @param out receives the progress output
    public ChaosRun(ChaosRunConfig config, PrintWriter out) {
        this.config = config;
        this.out = out;
    }

    /// The result of a run.
    ///
    /// @param recoveries a summary of how long it took after each episode until all replicas were
    ///   in sync
    /// @param longestStallNanos the longest stall of a `read_committed` consumer; 0 if none reached
    ///   half a second
    public record Result(RunReport report, String recoveries, long longestStallNanos) {}

    /// Ends the run early. Active faults are reverted, and the history so far is checked. May be
    /// called from any thread.
    public void stop() {
        stopRequested = true;
        var context = faultContext;
        if (context != null) {
            context.stop();
        }
    }

    /// @throws IllegalStateException if the cluster or its clients cannot be started
    public Result run() throws IOException, InterruptedException {
        try (var threads = new ThreadFailures();
                var cluster = ClusterUnderTest.start(config)) {
            var result = run(cluster, threads);
            if (result.report().passed() && !config.keepData()) {
                cluster.deleteData();
            }
            return result;
        }
    }

    private Result run(ClusterUnderTest cluster, ThreadFailures threads)
            throws IOException, InterruptedException {
        if (cluster.security().isPresent()) {
            cluster.security().get().grant(cluster.nodes());
        }
        var workloadConfig =
                new WorkloadConfig(
                        cluster.nodes().bootstrap(),
                        config.outputDirectory(),
                        config.seed(),
                        config.recordsPerSecond(),
                        config.topics(),
                        config.partitions(),
                        (short) Math.min(REPLICAS, cluster.nodes().ids().size()),
                        ClusterUnderTest.topicSettings(config),
                        config.workloads(),
                        cluster.security().map(RunSecurity::clientSettings).orElse(Map.of()),
                        config.hasBackups());
        ProgressReporter progress;
        WorkloadResult result;
        List<ClusterSample> samples;
        List<Outage> probeOutages;
        try (var workload = Workload.start(workloadConfig, clock);
                var monitor = newMonitor(cluster, workload)) {
            progress = new ProgressReporter(clock, out, workload::recordFault);
            progress.print(
                    "%s nodes, %s, seed %s: workload started"
                            .formatted(
                                    cluster.nodes().ids().size(), cluster.name(), config.seed()));
            if (cluster.nodes() instanceof ManagedCluster managed) {
                progress.print(
                        "shards of the nodes: "
                                + managed.ids().stream().map(managed::shards).toList());
            }
            try (var sampler = new ClusterSampler(monitor, ticker(progress, workload, monitor))) {
                var idleFetches = workload.startIdleFetches(cluster.nodes().ids().size());
                try (idleFetches;
                        var probe = workload.startProbe(cluster.nodes().ids().size())) {
                    var liveness = newLivenessCheck(cluster.nodes(), probe);
                    faultContext =
                            new FaultContext(
                                    cluster.nodes(),
                                    monitor,
                                    clock,
                                    workload::crashOne,
                                    workload.requests(),
                                    liveness,
                                    cluster.store().map(RunStore::server));
                    injectFaults(cluster.nodes(), monitor, workload, liveness, progress);
                    probeOutages = probe.outages();
                }
                checkIdleFetches(idleFetches, progress);
                if (config.changesMembers()) {
                    memberTotals =
                            Optional.of(
                                    FinalMemberCheck.run(
                                            (ManagedCluster) cluster.nodes(),
                                            monitor,
                                            faultContext.memberChanges(),
                                            message -> reportProblem(progress, message)));
                }
                progress.print("all faults reverted; reading all records back");
                result =
                        workload.finish(
                                FINAL_READ_TIMEOUT,
                                () ->
                                        cluster.store()
                                                .filter(_ -> config.tiered())
                                                .ifPresent(store ->
                                                        store.awaitOnlyRemote(
                                                                monitor,
                                                                workload.topics(),
                                                                problems::add)));
                checkStalls(
                        result, workloadConfig.stallAllowance().plus(config.overriddenTimeouts()));
                samples = sampler.samples();
            }
        }
        // Stop the nodes first, so that the report lists a node that hangs at shutdown.
        cluster.stopManagedNodes();
        return checkAndReport(
                cluster, threads, workloadConfig, progress, samples, probeOutages, result);
    }

    private LivenessCheck newLivenessCheck(ClusterControl nodes, AvailabilityProbe probe) {
        return new LivenessCheck(
                probe::openOutages,
                id -> nodes instanceof ManagedCluster managed ? managed.rack(id) : "node-" + id,
                LIVENESS_DEADLINE.plus(config.overriddenTimeouts()));
    }

    private ClusterMonitor newMonitor(ClusterUnderTest cluster, Workload workload) {
        var names = workload.topics().stream().map(LoadTopic::name).toList();
        var security = cluster.security().map(RunSecurity::operatorSettings).orElse(Map.of());
        return new ClusterMonitor(cluster.nodes().bootstrap(), security, names, clock);
    }

    private static Runnable ticker(
            ProgressReporter progress, Workload workload, ClusterMonitor monitor) {
        var ticks = new int[1];
        return () -> {
            if (++ticks[0] % STATUS_INTERVAL_S == 0) {
                progress.print(workload.sample(), monitor.latest());
            }
        };
    }

    /// Injects faults until the configured duration has elapsed or a stop is requested. All faults
    /// are reverted on return.
    private void injectFaults(
            ClusterControl nodes,
            ClusterMonitor monitor,
            Workload workload,
            LivenessCheck liveness,
            ProgressReporter progress)
            throws InterruptedException {
        var nemesis = new Nemesis(faultContext, progress);
        var kinds = ClusterUnderTest.supportedFaults(config.faults(), nodes);
        var schedule = FaultSchedule.of(config.seed(), kinds);
        var upgradeSchedule = FaultSchedule.of(config.seed(), duringUpgrade(kinds));
        if (!monitor.awaitInSync(RECOVERY_TIMEOUT)) {
            problems.add("the cluster was not fully in sync before the first fault");
        }
        var upgrade =
                config.upgradeFrom()
                        .map(earlier ->
                                new RollingUpgrade(
                                        (ManagedCluster) nodes,
                                        earlier,
                                        config.executable(),
                                        monitor,
                                        progress::print));
        long firstNanos = clock.nanos();
        while (clock.nanos() - firstNanos < config.duration().toNanos() && !stopRequested) {
            // The timeouts and voters of another cluster are unknown, and an earlier version may
            // miss the deadline.
            boolean isUpgrading = upgrade.isPresent() && !upgrade.get().isFinalized();
            if (nodes instanceof ManagedCluster && !isUpgrading) {
                liveness.enable();
            }
            workload.expectCoordinatorFencing(!isUpgrading);
            var episode = (isUpgrading ? upgradeSchedule : schedule).next();
            plannedFaults += episode.faults().size();
            long startNanos = clock.nanos();
            nemesis.run(episode);
            boolean recovered = awaitRecovery(episode, nodes, monitor, progress);
            outages.add(new FaultSpan("episode", "", startNanos, clock.nanos(), ""));
            if (!recovered) {
                problems.add(
                        "run aborted: the cluster did not recover from episode %s"
                                .formatted(episode.number()));
                return;
            }
            if (upgrade.isPresent() && !stopRequested) {
                long stepsFromNanos = clock.nanos();
                if (!advance(upgrade.get(), firstNanos)) {
                    return;
                }
                // The restarts do not count, or on a slow machine the run would end before them.
                firstNanos += clock.nanos() - stepsFromNanos;
            }
            faultContext.sleep(episode.quietMs());
        }
        if (upgrade.isPresent() && !stopRequested && !upgrade.get().isFinalized()) {
            problems.add("the upgrade was not finalized");
        }
    }

    /// Omits the faults that would be skipped until the upgrade is finalized, and those that an
    /// earlier version may not survive, unless there are no others.
    private static Set<FaultKind> duringUpgrade(Set<FaultKind> kinds) {
        var others = EnumSet.copyOf(kinds);
        others.removeIf(kind -> kind.family() == FaultKind.Family.AVAILABILITY);
        others.removeIf(kind -> kind.family() == FaultKind.Family.MEMBERS);
        others.remove(FaultKind.COORDINATOR_PAUSE);
        others.remove(FaultKind.LATE_REQUEST);
        return others.isEmpty() ? kinds : others;
    }

    /// Returns false if the upgrade failed.
    private boolean advance(RollingUpgrade upgrade, long firstNanos) throws InterruptedException {
        try {
            upgrade.advance((double) (clock.nanos() - firstNanos) / config.duration().toNanos());
            return true;
        } catch (IllegalStateException e) {
            problems.add("run aborted: the upgrade failed: " + e.getMessage());
            return false;
        }
    }

    private boolean awaitRecovery(
            FaultEpisode episode,
            ClusterControl nodes,
            ClusterMonitor monitor,
            ProgressReporter progress)
            throws InterruptedException {
        long fromNanos = System.nanoTime();
        if (nodes instanceof ManagedCluster managed) {
            restartExitedNodes(managed, progress);
        }
        boolean inTime = monitor.awaitInSync(RECOVERY_TIMEOUT);
        if (!inTime) {
            reportProblem(
                    progress,
                    "replicas not in sync %s s after episode %s (%s): %s"
                            .formatted(
                                    RECOVERY_TIMEOUT.toSeconds(),
                                    episode.number(),
                                    episode.faults(),
                                    ClusterMonitor.unhealthyPartitions(monitor.latest())));
        }
        boolean recovered = inTime || monitor.awaitInSync(ABORT_TIMEOUT);
        recoveries.add(Duration.ofNanos(System.nanoTime() - fromNanos));
        return recovered;
    }

    /// Restarts the nodes that have exited. A failed restart is recorded as a problem, so that the
    /// run still ends with a report.
    private void restartExitedNodes(ManagedCluster managed, ProgressReporter progress) {
        try {
            managed.restartExitedNodes().forEach(message -> reportProblem(progress, message));
        } catch (IllegalStateException e) {
            var reason = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
            reportProblem(progress, "failed to restart a node: " + reason);
        }
    }

    private void reportProblem(ProgressReporter progress, String message) {
        problems.add(message);
        progress.print("PROBLEM: " + message);
    }

    private void checkIdleFetches(IdleFetchProbe fetches, ProgressReporter progress) {
        progress.print("%s fetches of an idle topic had a response".formatted(fetches.responses()));
        var checker = new DeadlineChecker(progress.spans());
        checker.checkFetches(fetches.lateResponses())
                .forEach(message -> reportProblem(progress, message));
    }

    private void checkStalls(WorkloadResult result, Duration allowance) {
        var checker = new StallChecker(outages, allowance);
        for (var stall : result.stalls()) {
            if (!checker.isExplained(stall)) {
                problems.add(
                        String.format(
                                Locale.ROOT,
                                "a read_committed consumer stalled for %.1f s at offset %s of key"
                                        + " %s, from second %.1f; no fault explains it",
                                stall.nanos() / 1e9,
                                stall.offset(),
                                stall.key(),
                                stall.fromNanos() / 1e9));
            }
        }
    }

    private Result checkAndReport(
            ClusterUnderTest cluster,
            ThreadFailures threads,
            WorkloadConfig workloadConfig,
            ProgressReporter progress,
            List<ClusterSample> samples,
            List<Outage> probeOutages,
            WorkloadResult result)
            throws IOException, InterruptedException {
        var duration = Duration.ofNanos(clock.nanos());
        var spans = progress.spans();
        var checkResult =
                HistoryFileChecker.check(result.history(), result.metadataHistory(), spans);
        problems.addAll(threads.takeProblems());
        problems.addAll(progress.failures());
        problems.addAll(result.problems());
        if (cluster.nodes() instanceof ManagedCluster managed) {
            problems.addAll(managed.loggedBugs());
            problems.addAll(
                    new DeadlineChecker(spans).checkLogs(managed.overdueRequests(), startTime));
        }
        if (plannedFaults > 0
                && spans.size() < Math.max(1, plannedFaults / PLANNED_PER_INJECTED_MAX)) {
            problems.add(
                    "%s faults were planned, but only %s were injected"
                            .formatted(plannedFaults, spans.size()));
        } else if (plannedFaults == 0) {
            problems.add("no fault was injected");
        }
        if (checkResult.acknowledgedRecords() == 0) {
            problems.add("no record was acknowledged");
        }
        if (!result.finalReadComplete()) {
            problems.add("not all acknowledged records could be read back");
        }
        long unrecovered =
                checkResult.recoveries().stream().filter(r -> r.nanos() == Recovery.NEVER).count();
        if (unrecovered > 0) {
            problems.add(
                    "not all partitions accepted records again after %s of the faults"
                            .formatted(unrecovered));
        }
        var backups = Optional.<BackupTotals>empty();
        if (config.hasBackups()) {
            // The disks of a run that has already failed are needed to find the cause.
            if (problems.isEmpty() && checkResult.anomalies().isEmpty() && !config.keepData()) {
                cluster.deleteDisks();
                progress.print("deleted the disks of all nodes");
            }
            var restores =
                    new RestoreChecks(
                            config, cluster, workloadConfig, result.history(), startTime, progress);
            backups = Optional.of(restores.run(() -> stopRequested));
            problems.addAll(restores.problems());
            problems.addAll(threads.takeProblems());
        }
        var report =
                new RunReport(
                        runInfo(cluster, progress, result, duration, backups),
                        spans,
                        samples,
                        result.samples(),
                        probeOutages,
                        checkResult,
                        problems);
        ReportPage.write(report, config.outputDirectory().resolve("report.html"));
        long longestStallNanos = result.stalls().stream().mapToLong(Stall::nanos).max().orElse(0);
        return new Result(report, recoveries.toString(), longestStallNanos);
    }

    private RunReport.RunInfo runInfo(
            ClusterUnderTest cluster,
            ProgressReporter progress,
            WorkloadResult result,
            Duration duration,
            Optional<BackupTotals> backups) {
        var skipped =
                Stream.of(cluster.skipped(config.faults()), progress.skipped(), result.skipped())
                        .flatMap(List::stream)
                        .toList();
        return new RunReport.RunInfo(
                cluster.name(),
                config.seed(),
                cluster.nodes().ids().size(),
                startTime,
                duration,
                config.replay(),
                config.workloads().stream().map(kind -> kind.label()).sorted().toList(),
                result.clients(),
                skipped,
                cluster.store().flatMap(RunStore::totals),
                backups,
                memberTotals);
    }
}
