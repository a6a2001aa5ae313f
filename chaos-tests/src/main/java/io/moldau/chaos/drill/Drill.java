package io.moldau.chaos.drill;

import io.moldau.chaos.check.Judge;
import io.moldau.chaos.check.Judgement.Recovery;
import io.moldau.chaos.check.StallChecker;
import io.moldau.chaos.fault.Episode;
import io.moldau.chaos.fault.Nemesis;
import io.moldau.chaos.fault.Plan;
import io.moldau.chaos.fault.Scene;
import io.moldau.chaos.report.ReportPage;
import io.moldau.chaos.report.RunReport;
import io.moldau.chaos.run.ClusterEye;
import io.moldau.chaos.run.Nodes;
import io.moldau.chaos.run.OwnNodes;
import io.moldau.chaos.timeline.FaultSpan;
import io.moldau.chaos.timeline.RunClock;
import io.moldau.chaos.timeline.Stall;
import io.moldau.chaos.workload.LoadTopic;
import io.moldau.chaos.workload.Workload;
import io.moldau.chaos.workload.WorkloadPlan;
import io.moldau.chaos.workload.WorkloadResult;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// One fault injection run, from starting the cluster to writing the report.
///
/// Faults are injected in episodes. An episode consists of overlapping faults, a wait until all
/// replicas are in sync again, and a short quiet period. After the last episode, all records are
/// read back.
public final class Drill {
    private static final Duration WHOLE_WITHIN = Duration.ofSeconds(60);
    private static final Duration GIVEN_UP_AFTER = Duration.ofMinutes(2);
    private static final Duration READ_WITHIN = Duration.ofMinutes(3);
    private static final short REPLICAS = 3;
    private static final int LINE_EVERY_S = 10;
    private static final int STEPS_MIN = 3;

    private final DrillPlan plan;
    private final PrintWriter out;
    private final RunClock clock = RunClock.start();
    private final Instant began = Instant.now();
    private final List<String> problems = new ArrayList<>();
    private final Recoveries recoveries = new Recoveries();
    private final List<FaultSpan> outages = new ArrayList<>();
    private volatile boolean asked;
    private volatile Scene scene;
    private int planned;

    /// @param out receives the progress output
    public Drill(DrillPlan plan, PrintWriter out) {
        this.plan = plan;
        this.out = out;
    }

    /// The result of a run.
    ///
    /// @param recoveries a summary of how long it took after each episode until all replicas were
    ///     in sync
    /// @param longestStallNanos the longest stall of a `read_committed` consumer; 0 if none reached
    ///     half a second
    public record Result(RunReport report, String recoveries, long longestStallNanos) {}

    /// Ends the run early. Active faults are reverted, and the history so far is checked. May be
    /// called from any thread.
    public void stop() {
        asked = true;
        var now = scene;
        if (now != null) {
            now.end();
        }
    }

    /// @throws IllegalStateException if the cluster or its clients cannot be started
    public Result run() throws IOException, InterruptedException {
        try (var cluster = Clusters.start(plan)) {
            var result = run(cluster);
            if (result.report().passed() && !plan.keepsData()) {
                cluster.deleteData();
            }
            return result;
        }
    }

    private Result run(Clusters cluster) throws IOException, InterruptedException {
        if (cluster.security().isPresent()) {
            cluster.security().get().grant(cluster.nodes());
        }
        var workloadPlan =
                new WorkloadPlan(
                        cluster.nodes().bootstrap(),
                        plan.out(),
                        plan.seed(),
                        plan.recordsPerSecond(),
                        plan.topics(),
                        plan.partitions(),
                        (short) Math.min(REPLICAS, cluster.nodes().ids().size()),
                        Map.of("min.insync.replicas", "2"),
                        plan.workloads(),
                        cluster.security().map(RunSecurity::clientSettings).orElse(Map.of()));
        try (var workload = Workload.start(workloadPlan, clock);
                var eye = eye(cluster, workload)) {
            var progress = new Progress(clock, out, workload::noteFault);
            progress.tell(
                    "%s nodes, %s, seed %s: workload started"
                            .formatted(cluster.nodes().ids().size(), cluster.name(), plan.seed()));
            try (var watch = new Watch(eye, ticker(progress, workload, eye))) {
                scene = new Scene(cluster.nodes(), eye, clock, workload::crashOne);
                strike(cluster.nodes(), eye, progress);
                progress.tell("all faults reverted; reading all records back");
                var result = workload.finish(READ_WITHIN);
                checkStalls(result, workloadPlan.stallAllowance().plus(plan.overriddenTimeouts()));
                return judged(cluster, progress, watch, result);
            }
        }
    }

    private ClusterEye eye(Clusters cluster, Workload workload) {
        var names = workload.topics().stream().map(LoadTopic::name).toList();
        var security = cluster.security().map(RunSecurity::operatorSettings).orElse(Map.of());
        return new ClusterEye(cluster.nodes().bootstrap(), security, names, clock);
    }

    private static Runnable ticker(Progress progress, Workload workload, ClusterEye eye) {
        var ticks = new int[1];
        return () -> {
            if (++ticks[0] % LINE_EVERY_S == 0) {
                progress.tell(workload.sample(), eye.latest());
            }
        };
    }

    /// Injects faults until the configured duration has elapsed or a stop is requested. All faults
    /// are reverted on return.
    private void strike(Nodes nodes, ClusterEye eye, Progress progress)
            throws InterruptedException {
        var nemesis = new Nemesis(scene, progress);
        var episodes = Plan.of(plan.seed(), Clusters.possible(plan.faults(), nodes));
        if (!eye.awaitWhole(WHOLE_WITHIN)) {
            problems.add("the cluster was not fully in sync before the first fault");
        }
        long endNanos = clock.nanos() + plan.lasts().toNanos();
        while (clock.nanos() < endNanos && !asked) {
            var episode = episodes.next();
            planned += episode.faults().size();
            long beganNanos = clock.nanos();
            nemesis.play(episode);
            boolean recovered = recover(episode, nodes, eye, progress);
            outages.add(new FaultSpan("episode", "", beganNanos, clock.nanos(), ""));
            if (!recovered) {
                problems.add("run aborted: the cluster did not recover from episode %s".formatted(episode.number()));
                return;
            }
            scene.hold(episode.calmMs());
        }
    }

    private boolean recover(Episode episode, Nodes nodes, ClusterEye eye, Progress progress)
            throws InterruptedException {
        long fromNanos = System.nanoTime();
        if (nodes instanceof OwnNodes own) {
            revive(own, progress);
        }
        boolean inTime = eye.awaitWhole(WHOLE_WITHIN);
        if (!inTime) {
            problem(
                    progress,
                    "replicas not in sync %s s after episode %s (%s): %s"
                            .formatted(
                                    WHOLE_WITHIN.toSeconds(),
                                    episode.number(),
                                    episode.faults(),
                                    ClusterEye.lacking(eye.latest())));
        }
        boolean isWhole = inTime || eye.awaitWhole(GIVEN_UP_AFTER);
        recoveries.add(Duration.ofNanos(System.nanoTime() - fromNanos));
        return isWhole;
    }

    /// Restarts the nodes that have exited. A failed restart is recorded as a problem, so that the
    /// run still ends with a report.
    private void revive(OwnNodes own, Progress progress) {
        try {
            own.revive().forEach(said -> problem(progress, said));
        } catch (IllegalStateException stays) {
            var why = String.valueOf(stays.getMessage()).lines().findFirst().orElse("");
            problem(progress, "failed to restart a node: " + why);
        }
    }

    private void problem(Progress progress, String sentence) {
        problems.add(sentence);
        progress.tell("PROBLEM: " + sentence);
    }

    private void checkStalls(WorkloadResult result, Duration allowance) {
        var checker = new StallChecker(outages, allowance);
        for (var stall : result.stalls()) {
            if (!checker.isExplained(stall)) {
                problems.add(
                        String.format(
                                Locale.ROOT,
                                "a read_committed consumer stalled for %.1f s at offset %s of key %s, from second %.1f; no fault explains it",
                                stall.nanos() / 1e9,
                                stall.offset(),
                                stall.key(),
                                stall.fromNanos() / 1e9));
            }
        }
    }

    private Result judged(Clusters cluster, Progress progress, Watch watch, WorkloadResult result)
            throws IOException {
        var spans = progress.spans();
        var judgement = Judge.judge(result.history(), result.metadataHistory(), spans);
        problems.addAll(progress.failures());
        problems.addAll(result.problems());
        if (planned > 0 && spans.size() < Math.max(1, planned / STEPS_MIN)) {
            problems.add("%s faults were planned, but only %s were injected".formatted(planned, spans.size()));
        } else if (planned == 0) {
            problems.add("no fault was injected");
        }
        if (judgement.acknowledgedRecords() == 0) {
            problems.add("no record was acknowledged");
        }
        if (!result.readToTheEnd()) {
            problems.add("not all acknowledged records could be read back");
        }
        long unrecovered =
                judgement.recoveries().stream().filter(r -> r.nanos() == Recovery.NEVER).count();
        if (unrecovered > 0) {
            problems.add(
                    "not all partitions accepted records again after %s of the faults"
                            .formatted(unrecovered));
        }
        var report =
                new RunReport(
                        facts(cluster, progress, result),
                        spans,
                        watch.samples(),
                        result.seconds(),
                        judgement,
                        problems);
        ReportPage.write(report, plan.out().resolve("report.html"));
        long longestStallNanos = result.stalls().stream().mapToLong(Stall::nanos).max().orElse(0);
        return new Result(report, recoveries.toString(), longestStallNanos);
    }

    private RunReport.Facts facts(Clusters cluster, Progress progress, WorkloadResult result) {
        var skipped =
                Stream.of(cluster.skipped(plan.faults()), progress.skipped(), result.skipped())
                        .flatMap(List::stream)
                        .toList();
        return new RunReport.Facts(
                cluster.name(),
                plan.seed(),
                cluster.nodes().ids().size(),
                began,
                Duration.ofNanos(clock.nanos()),
                plan.replay(),
                plan.workloads().stream().map(kind -> kind.label()).sorted().toList(),
                skipped);
    }
}
