package io.moldau.broker.link.sync;

import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.Signal;
import io.moldau.broker.link.cut.CutCopier;
import io.moldau.broker.link.failback.FailbackRun;
import io.moldau.broker.link.failback.LogProbes;
import io.moldau.broker.link.promote.PromotionRun;
import io.moldau.broker.link.source.SourceCluster;
import io.moldau.broker.link.switchover.HandoverOperations;
import io.moldau.env.Tasks;
import io.moldau.metadata.Role;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.CutoverResult;
import io.moldau.proto.link.EndCutover;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.LinkReport;
import io.moldau.proto.link.PairRole;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies the metadata of one link and runs its cutovers, while this node is the controller.
public final class LinkController implements Runnable {
    private static final Logger LOGGER = LoggerFactory.getLogger(LinkController.class);
    private static final long TICK_MS = 250;
    private static final long CUTOVER_TICK_MS = 50;
    private static final long SYNC_INTERVAL_MS_MIN = 2_000;
    private static final long SYNC_INTERVAL_MS_MAX = 30_000;

    /// A large source is read less often: the pause is this multiple of the last run's duration.
    private static final int SYNC_PAUSE_FACTOR = 4;

    private static final long WAITING_REPORT_INTERVAL_MS = 1_000;
    private static final int NOTICES_MAX = 20;

    /// Has no role, and serves only to read the metadata.
    private final LinkContext node;

    private final Supplier<Optional<Role.Controller>> controllerRole;
    private final LogProbes probes;
    private final Signal signal = new Signal();

    /// The role in which `link` submits its commands.
    private Role role = Role.NONE;

    private LinkContext link;
    private FailbackRun failback;
    private TopicSync topicSync;
    private StateSync stateSync;
    private volatile @Nullable SourceCluster source;

    /// The client of the periodic synchronization while that runs and can be aborted.
    private final AtomicReference<@Nullable SourceCluster> abortable = new AtomicReference<>();

    private @Nullable CutoverRun cutover;
    private @Nullable SwitchoverRun switchover;
    private @Nullable CutCopier cuts;
    private @Nullable PromotionRun promotion;
    private long nextSyncMs;
    private long nextWaitingReportMs;
    private boolean isFenceRemovalPending;

    /// The requests for a cut that preceded the latest synchronization.
    private long syncedCutRequests;

    public LinkController(
            LinkContext link,
            LogProbes probes,
            Supplier<Optional<Role.Controller>> controllerRole) {
        this.node = link;
        this.link = link;
        this.probes = probes;
        this.failback = new FailbackRun(link, probes, CatchUp::awaitCopies);
        this.controllerRole = controllerRole;
        this.topicSync = new TopicSync(link);
        this.stateSync = new StateSync(link, topicSync);
        this.nextSyncMs = link.nowMs();
        this.nextWaitingReportMs = nextSyncMs;
    }

    @Override
    public void run() {
        while (!signal.isStopped()) {
            var controller = controllerRole.get();
            if (SourceWrites.hasOwn(node)) {
                disconnect(); // The admin client would repeat the request of a failed write.
                abandonWrite(node.nodeId());
            }
            var current = node.link();
            if (current != null && controller.isPresent()) {
                assume(Role.LinkController.of(controller.get().term(), current));
                Tasks.runSafely(() -> runOnce(current), LOGGER, "link controller failed");
            } else {
                forgetCutover();
                disconnect();
            }
            signal.await(cutover != null || switchover != null ? CUTOVER_TICK_MS : TICK_MS);
        }
        disconnect();
    }

    /// Only this thread writes for its node, so no write is in progress between its rounds. The
    /// write may also be that of an earlier process. The next round repeats a failed attempt.
    private void abandonWrite(int nodeId) {
        Tasks.runSafely(() -> SourceWrites.abandon(node, nodeId), LOGGER, "link controller failed");
    }

    /// What the controller has observed in an earlier role may be outdated.
    private void assume(Role current) {
        if (!current.equals(role)) {
            role = current;
            link = node.as(current);
            failback = new FailbackRun(link, probes, CatchUp::awaitCopies);
            cuts = null;
            promotion = null;
            topicSync = new TopicSync(link);
            stateSync = new StateSync(link, topicSync);
            forgetCutover();
            nextSyncMs = link.nowMs();
        }
    }

    private void forgetCutover() {
        cutover = null;
        switchover = null;
    }

    private void runOnce(Link current) {
        var pending = current.getPendingWrites();
        pending.getNodeIdsList().stream()
                .filter(id -> link.image().node(id) == null)
                .forEach(this::abandonWrite);
        if (FailbackRun.isRejoining(current)) {
            failback.rejoin(current, () -> connect(current).peer())
                    .ifPresent(report -> report(current, report));
            return;
        }
        failback.maintain(current);
        if (Pairs.is(current, PairRole.PROMOTING)) {
            continuePromotion(current);
            return;
        }
        if (current.getPair().hasHandover()) {
            new HandoverOperations(link).cancelIfExpired(current);
        }
        if (current.hasCutover()) {
            reportWaiting(
                    current.hasPair() ? continueSwitchover(current) : continueCutover(current));
            return;
        }
        forgetCutover();
        boolean hasObsoleteFence = !SourceFence.obsolete(link).isEmpty();
        boolean isDue =
                link.nowMs() - nextSyncMs >= 0
                        || current.getCutRequests() != syncedCutRequests
                        || (hasObsoleteFence && !isFenceRemovalPending);
        isFenceRemovalPending = hasObsoleteFence;
        if (!hasObsoleteFence && pending.getFencesCount() == 0 && !hasWork(current)) {
            disconnect();
            if (!current.getReport().getProblem().isEmpty()) {
                report(current, current.getReport().toBuilder().clearProblem().build());
            }
        } else if (isDue) {
            long startMs = link.nowMs();
            var report = synchronize(current);
            if (report == null) {
                return;
            }
            long pauseMs =
                    report.getProblem().isEmpty()
                            ? SYNC_PAUSE_FACTOR * (link.nowMs() - startMs)
                            : 0;
            nextSyncMs =
                    link.nowMs() + Math.clamp(pauseMs, SYNC_INTERVAL_MS_MIN, SYNC_INTERVAL_MS_MAX);
            report(current, report);
            syncedCutRequests = current.getCutRequests();
        }
        if (current.hasPair() && hasWork(current) && cuts().isDue(current)) {
            copyCut(current);
        }
    }

    private CutCopier cuts() {
        if (cuts == null) {
            cuts = new CutCopier(link);
        }
        return cuts;
    }

    private void copyCut(Link current) {
        var latest = link.link();
        if (latest == null || latest.getCutRequests() != syncedCutRequests) {
            return; // Whoever waits for a cut also expects the primary's other state.
        }
        boolean hasFailed = false;
        try {
            var cluster = connect(current);
            abortable.set(cluster);
            abortForCutover();
            cuts().step(cluster);
        } catch (LinkException _) {
            hasFailed = true; // The link shows the reason if it lasts.
        } finally {
            if (abortable.getAndSet(null) == null || hasFailed) {
                disconnect();
            }
        }
    }

    private boolean hasWork(Link current) {
        return !current.getPaused()
                && Pairs.mayCopy(current)
                && (!current.getPromoted() || link.topics().stream().anyMatch(Links::isActive));
    }

    /// Returns null if a cutover has aborted the synchronization.
    private @Nullable LinkReport synchronize(Link current) {
        SourceCluster cluster;
        try {
            cluster = connect(current);
        } catch (LinkException e) {
            return LinkReport.newBuilder().setProblem(e.getMessage()).build();
        }
        abortable.set(cluster);
        abortForCutover();
        LinkReport report;
        boolean isAborted;
        try {
            report = synchronize(current, cluster);
        } finally {
            isAborted = abortable.getAndSet(null) == null;
        }
        if (isAborted || !report.getProblem().isEmpty()) {
            disconnect(); // An idle admin client would log each failed reconnection.
        }
        return isAborted ? null : report;
    }

    /// A request to a broker that has just failed takes until its timeout, and writes are paused
    /// while a cutover waits for it.
    private void abortForCutover() {
        var current = node.link();
        boolean isUrgent =
                current != null && (current.hasCutover() || Pairs.is(current, PairRole.PROMOTING));
        var cluster = isUrgent ? abortable.getAndSet(null) : null;
        if (cluster != null) {
            Thread.ofVirtual().start(cluster::close);
        }
    }

    private LinkReport synchronize(Link current, SourceCluster cluster) {
        var notices = new ArrayList<String>();
        var report = LinkReport.newBuilder();
        try {
            cluster.checkClusterId(current.getSourceClusterId());
            SourceFence.removeObsolete(link, cluster);
            SourceFence.repair(link, cluster);
            if (hasWork(current)) {
                stateSync.run(cluster, current, false, notices);
            }
        } catch (LinkException e) {
            report.setProblem(e.getMessage());
        }
        stateSync.problems().stream().limit(NOTICES_MAX).forEach(report::addStateProblems);
        return report.addAllNotices(notices.stream().limit(NOTICES_MAX).toList()).build();
    }

    private void continuePromotion(Link current) {
        disconnect();
        if (promotion == null) {
            promotion = new PromotionRun(link);
        }
        var report = promotion.step(current);
        if (!report.equals(current.getReport())) {
            link.submit(LinkChange.newBuilder().setReport(report)).join();
        }
    }

    /// Returns what the switchover waits for.
    private String continueSwitchover(Link current) {
        if (switchover == null) {
            switchover = new SwitchoverRun(link, stateSync, this::connect, current.getCutoverId());
        }
        switchover.step(current);
        return switchover.waitingFor();
    }

    /// Returns what the cutover waits for.
    private String continueCutover(Link current) {
        if (cutover == null) {
            cutover = new CutoverRun(link, topicSync, current.getCutoverId());
        }
        try {
            boolean isConnected = source != null;
            var cluster = connect(current);
            if (!isConnected) {
                cluster.checkClusterId(current.getSourceClusterId());
            }
            cutover.step(cluster, current);
            return cutover.waitingFor();
        } catch (LinkException e) {
            disconnect();
            if (link.clock().wallMs() >= current.getCutover().getDeadlineMs()) {
                var result =
                        CutoverResult.newBuilder()
                                .setCutoverId(current.getCutoverId())
                                .setError("it timed out: " + e.getMessage());
                link.submit(
                                LinkChange.newBuilder()
                                        .setEndCutover(EndCutover.newBuilder().setResult(result)))
                        .join();
            }
            return "a problem to be resolved: " + e.getMessage();
        }
    }

    private void reportWaiting(String condition) {
        var after = link.link();
        if (after != null && after.hasCutover() && link.nowMs() - nextWaitingReportMs >= 0) {
            nextWaitingReportMs = link.nowMs() + WAITING_REPORT_INTERVAL_MS;
            report(after, after.getReport().toBuilder().setWaitingFor(condition).build());
        }
    }

    private void report(Link current, LinkReport report) {
        if (signal.isStopped() || (current.hasReport() && report.equals(current.getReport()))) {
            return;
        }
        if (!report.getProblem().isEmpty()
                && !report.getProblem().equals(current.getReport().getProblem())) {
            LOGGER.atWarn()
                    .addKeyValue("link", link.name())
                    .addKeyValue("reason", report.getProblem())
                    .log("cannot copy the source's metadata; retrying");
        }
        link.submit(LinkChange.newBuilder().setReport(report)).join();
    }

    private SourceCluster connect(Link current) throws LinkException {
        var cluster = source;
        if (cluster == null || !cluster.config().settings().equals(current.getSettings())) {
            disconnect();
            cluster = new SourceCluster(new SourceConfig(link.name(), current.getSettings()));
            source = cluster;
        }
        return cluster;
    }

    private void disconnect() {
        var cluster = source;
        source = null;
        if (cluster != null) {
            cluster.close();
        }
    }

    /// Returns true if the next step may wait only for a report of the leaders or the replicas.
    public static boolean awaitsReports(Link current) {
        return Pairs.is(current, PairRole.PROMOTING)
                || Pairs.isFailingBack(current)
                || Pairs.isCutRequested(current);
    }

    /// Makes the controller apply a metadata change at once. Thread-safe.
    public void wake() {
        abortForCutover();
        signal.wake();
    }

    /// Makes [#run()] return soon. Thread-safe, but may wait briefly for the admin client.
    public void stop() {
        signal.stop();
        var cluster = source;
        if (cluster != null) {
            cluster.close();
        }
    }
}
