package io.moldau.broker.link.failback;

import static io.moldau.broker.text.NameLists.summary;

import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.CopiedTopics;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.peer.PeerClient;
import io.moldau.broker.link.rewind.Rewinds;
import io.moldau.broker.link.schema.SchemaSync;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.Failback;
import io.moldau.proto.link.Failback.Phase;
import io.moldau.proto.link.FailbackPlan;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkReport;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.PairRole;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The controller's part of a failback, for one term and one role of the cluster.
///
/// The metadata has the phase, but not the offsets. A new controller compares the logs again, which
/// finds no difference in those that are already truncated.
@NullMarked
public final class FailbackRun {
    private static final Logger LOGGER = LoggerFactory.getLogger(FailbackRun.class);
    private static final long RETRY_BACKOFF_MS = 1_000;

    /// While saving is delayed, the primary may remove tombstones that the plan has counted on.
    private static final long PLAN_AGE_MS_MAX = 60_000;

    public interface Connection {
        PeerClient open() throws LinkException;
    }

    public interface CatchUpWait {
        /// Returns what the standby still lacks after some time, or an empty string.
        String await(LinkContext link) throws LinkException;
    }

    private final LinkContext link;
    private final LogProbes probes;
    private final CatchUpWait catchUp;
    private FailbackPlanner.@Nullable Result planned;
    private long plannedAtMs;
    private long nextAttemptMs;
    private volatile boolean hasWarned;

    /// The latest attempt of [#maintain]; true if it has succeeded.
    private CompletableFuture<Boolean> background = CompletableFuture.completedFuture(false);

    public FailbackRun(LinkContext link, LogProbes probes, CatchUpWait catchUp) {
        this.link = link;
        this.probes = probes;
        this.catchUp = catchUp;
        this.nextAttemptMs = link.nowMs();
    }

    /// Returns true if a failback is in progress and the cluster is not a standby yet.
    public static boolean isRejoining(Link current) {
        return Pairs.isFailingBack(current) && !Pairs.is(current, PairRole.STANDBY);
    }

    /// Takes the next steps towards the role of the standby. Returns the new report, if any.
    public Optional<LinkReport> rejoin(Link current, Connection connection) {
        if (link.nowMs() - nextAttemptMs < 0) {
            return Optional.empty();
        }
        var report = LinkReport.newBuilder();
        try {
            var primary =
                    new Primary(link, connection.open(), current.getPair().getOwn().getEpoch());
            var waitingFor =
                    Pairs.is(current, PairRole.FENCED)
                            ? begin(current, primary)
                            : saveAndEnd(current, primary);
            if (waitingFor.isEmpty()) {
                return Optional.empty(); // The role has changed.
            }
            report.setWaitingFor(waitingFor);
        } catch (LinkException e) {
            nextAttemptMs = link.nowMs() + RETRY_BACKOFF_MS;
            report.setProblem("the failback cannot continue: " + e.getMessage());
        }
        return Optional.of(report.build());
    }

    /// A marker that is written later would be part of the copy.
    private String begin(Link current, Primary primary) throws LinkException {
        if (!link.image().transactions().haveEnded()) {
            return "the markers of this cluster's last transactions";
        }
        primary.check();
        link.apply(
                current,
                PairChange.newBuilder().setBeginFailback(PairChange.Step.getDefaultInstance()));
        return "";
    }

    private String saveAndEnd(Link current, Primary primary) throws LinkException {
        if (stored().getPhase() != Phase.SAVED) {
            var status = save(current, primary);
            if (!status.problems().isEmpty() && !status.isDone()) {
                throw new LinkException(status.problems().getFirst().replaceAll("\\.$", ""));
            }
            if (!status.isDone()) {
                return "the replicas to save and truncate "
                        + summary(
                                status.pending().stream().map(Object::toString).sorted().toList());
            }
        }
        trashTopicsWithoutSource();
        link.apply(
                current,
                PairChange.newBuilder().setEndFailback(PairChange.Step.getDefaultInstance()));
        return "";
    }

    /// The phase is `SAVED` if the result is done.
    private Rewinds.Status save(Link current, Primary primary) throws LinkException {
        var plan = planned;
        if (plan == null) {
            var earlier = Rewinds.status(link.image(), current);
            if (!earlier.isDone()) {
                return earlier;
            }
            plan = FailbackPlanner.plan(primary, probes);
            if (stored().getPhase() == Phase.REQUESTED) {
                advance(current, Phase.SAVING, FailbackPlans.of(plan.partitions(), primary));
            }
            planned = plan;
            plannedAtMs = link.nowMs();
        }
        var status = Rewinds.request(link, current, plan.targets());
        if (status.isDone() && link.nowMs() - plannedAtMs > PLAN_AGE_MS_MAX) {
            planned = null;
            return save(current, primary);
        }
        if (status.isDone()) {
            SchemaSync.run(link, primary.peer()); // The primary keeps those of the saved records.
            new CopiedTopics(link).adopt(current, plan.sourceTopicIds());
            advance(current, Phase.SAVED, FailbackPlans.withResults(stored().getPlan(), status));
            LOGGER.atInfo()
                    .addKeyValue("link", link.name())
                    .addKeyValue("records", status.totalSavedRecords())
                    .log("saved and removed the records that the primary lacks");
        }
        return status;
    }

    private Failback stored() throws LinkException {
        var pair = link.requireLink().getPair();
        return pair.getFailback().getEpoch() == pair.getOwn().getEpoch()
                ? pair.getFailback()
                : Failback.getDefaultInstance();
    }

    private void advance(Link current, Phase phase, FailbackPlan plan) throws LinkException {
        var next = stored().toBuilder().setPhase(phase).setPlan(FailbackPlans.forStorage(plan));
        link.apply(current, PairChange.newBuilder().setAdvanceFailback(next));
    }

    private void trashTopicsWithoutSource() throws LinkException {
        new CopiedTopics(link)
                .trash(
                        link.topics().stream()
                                .filter(topic ->
                                        Links.isCopy(topic) && topic.getSourceTopicId().isEmpty())
                                .toList());
    }

    /// Does the work that must not delay the controller: in a primary, it prepares the failback of
    /// the peer, and in a standby, it completes its own.
    public void maintain(Link current) {
        if (!background.isDone() || background.join() || link.nowMs() - nextAttemptMs < 0) {
            return;
        }
        boolean recordsEnds =
                Pairs.is(current, PairRole.PRIMARY)
                        && current.getPair().getPeer().getRole() != PairRole.STANDBY;
        // The first report follows the creation of the primary's topics.
        boolean completes =
                Pairs.isFailingBack(current)
                        && current.hasReport()
                        && current.getReport().getProblem().isEmpty()
                        && current.getReport().getStateProblemsCount() == 0;
        if (recordsEnds || completes) {
            nextAttemptMs = link.nowMs() + RETRY_BACKOFF_MS;
            background =
                    CompletableFuture.supplyAsync(
                                    () -> attempt(current),
                                    Thread.ofPlatform().daemon(true).name("link-failback")::start)
                            .exceptionally(failure -> {
                                LOGGER.atError().setCause(failure).log("link controller failed");
                                return false;
                            });
        }
    }

    private boolean attempt(Link current) {
        try {
            return Pairs.is(current, PairRole.PRIMARY)
                    ? new CopyEndRecorder(link, probes).run(current)
                    : complete(current);
        } catch (LinkException _) {
            return false; // The link's report has the problems that last.
        }
    }

    private boolean complete(Link current) throws LinkException {
        if (!catchUp.await(link).isEmpty() || !link.topics().stream().allMatch(Links::isActive)) {
            return false;
        }
        try (var peer = new PeerClient(new SourceConfig(link.name(), current.getSettings()))) {
            var primary = new Primary(link, peer, current.getPair().getOwn().getEpoch());
            new DuplicateRemoval(primary, ClusterLogs.local(probes)).run();
        } catch (LinkException e) {
            if (!hasWarned) {
                hasWarned = true;
                LOGGER.atWarn()
                        .addKeyValue("link", link.name())
                        .addKeyValue("reason", e.getMessage())
                        .log("cannot compare the saved records of the two clusters; retrying");
            }
            return false;
        }
        advance(current, Phase.COMPLETE, stored().getPlan());
        LOGGER.atInfo().addKeyValue("link", link.name()).log("completed the failback");
        return true;
    }
}
