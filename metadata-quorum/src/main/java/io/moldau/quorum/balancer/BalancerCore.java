package io.moldau.quorum.balancer;

import io.moldau.metadata.BalancerCommand.Move;
import io.moldau.metadata.BalancerCommand.MoveReplicas;
import io.moldau.metadata.BalancerImage;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.ChangeBalancer;
import io.moldau.metadata.MoveReason;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.ReplicaHealth;
import io.moldau.metadata.TrashedTopic;
import io.moldau.metadata.balancer.BalancerStatus;
import io.moldau.quorum.balancer.BalancerEvent.CommandCompleted;
import io.moldau.quorum.balancer.BalancerEvent.LoadReported;
import io.moldau.quorum.balancer.BalancerEvent.StatusRequested;
import io.moldau.quorum.balancer.BalancerEvent.Tick;
import io.moldau.quorum.balancer.plan.Plan;
import io.moldau.quorum.balancer.plan.PlanRequest;
import io.moldau.quorum.balancer.plan.Planner;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The balancer's state machine for one period of quorum leadership: it takes events and returns
/// effects.
///
/// It plans from reports that were requested after the plan became due, and for the state after all
/// running moves. It then starts the plan's steps a few at a time, and discards the plan when the
/// nodes or an operator's requests change. The next controller finds the running moves in the image
/// and plans the rest again.
///
/// Not thread-safe.
public final class BalancerCore {
    private final NodeHistory nodes = new NodeHistory();
    private final FailedReplicas failedReplicas = new FailedReplicas();
    private final LoadReports reports = new LoadReports();
    private final RunningMoves running = new RunningMoves();
    private final IdlePlanCache plans = new IdlePlanCache();
    private final MoveQueue queue = new MoveQueue();
    private final DiskGuard disks = new DiskGuard(reports, running);
    private final MoveTotals totals = new MoveTotals();
    private final DataLossAcceptances acceptances = new DataLossAcceptances();
    private final Map<PartitionId, Long> movedAtMs = new HashMap<>();

    private ClusterImage image = ClusterImage.empty();
    private BalancerSettings settings;
    private @Nullable Premises premises;

    /// Null while the premises have no plan.
    private @Nullable Plan plan;

    /// The plan's blocked moves whose partitions had no leader.
    private List<BalancerStatus.Blocked> awaitingLeaders = List.of();

    private long plannedAtMs;
    private long planDueMs;
    private boolean hasMovedSincePlan;
    private boolean isSubmitting;

    /// The facts that a plan depends on, except for the partitions and their sizes.
    private record Premises(
            BalancerSettings settings,
            long nodesChangedAtMs,
            boolean stable,
            Set<Integer> overdueNodes,
            boolean unregisteredOverdue,
            boolean paused,
            Map<Integer, BalancerImage.Drain> drains,
            Map<?, Integer> replicationFactors,
            List<?> trashWhileDraining) {}

    public BalancerCore(BalancerSettings settings) {
        this.settings = settings;
    }

    /// Handles one event. The caller performs the effects in order.
    public List<BalancerEffect> step(BalancerEvent event, long nowMs) {
        var effects = new ArrayList<BalancerEffect>();
        switch (event) {
            case Tick(var latest, var current) -> {
                image = latest;
                settings = current;
                tick(nowMs, effects);
            }
            case LoadReported(int nodeId, var load) -> reports.onReported(nodeId, load);
            case CommandCompleted() -> isSubmitting = false;
            case StatusRequested() ->
                    reports.refresh(image, nowMs - settings.reportIntervalMs(), nowMs, effects);
        }
        return effects;
    }

    private void tick(long nowMs, List<BalancerEffect> effects) {
        if (nodes.update(image, nowMs)) {
            movedAtMs.clear(); // A new node needs its share of the partitions that just moved.
        }
        checkPremises(nowMs);
        if (awaitingLeaders.stream().anyMatch(this::hasLeader)) {
            planDueMs = Math.min(planDueMs, nowMs);
        }
        if (isSubmitting) {
            return;
        }
        var withdrawal =
                acceptances.update(image, reports, settings.reportIntervalMs(), nowMs, effects);
        if (withdrawal != null) {
            isSubmitting = true;
            effects.add(new BalancerEffect.Submit(withdrawal));
            return;
        }
        var moves = new ArrayList<Move>();
        running.update(image, reports, nowMs).forEach(ended -> onEnded(ended, nowMs, moves));
        if (!running.isEmpty() || !queue.isEmpty()) {
            reports.refresh(image, nowMs - settings.reportIntervalMs(), nowMs, effects);
        }
        addCancellations(nowMs, moves);
        // The plan must not count on a move that is about to be cancelled.
        if (moves.isEmpty() && nowMs >= planDueMs) {
            plan(nowMs, effects);
        }
        if (moves.isEmpty() && !queue.isEmpty()) {
            addSteps(nowMs, moves);
        }
        totals.update(running.isEmpty() && queue.isEmpty() && hasCurrentPlan(), nowMs);
        if (!moves.isEmpty() || hasFinishedEntries()) {
            isSubmitting = true;
            effects.add(new BalancerEffect.Submit(new ChangeBalancer(new MoveReplicas(moves))));
        }
    }

    private boolean hasLeader(BalancerStatus.Blocked move) {
        var partition = image.partition(move.topic(), move.partition());
        return partition != null && partition.leader() != PartitionImage.NO_LEADER;
    }

    private void checkPremises(long nowMs) {
        var state = image.balancer();
        var current =
                new Premises(
                        settings,
                        nodes.changedAtMs(),
                        nowMs - nodes.changedAtMs() >= settings.intervalMs(),
                        nodes.offlineFor(settings.restoreAfterMs(), nowMs),
                        nowMs - nodes.membersChangedAtMs() >= settings.restoreAfterMs(),
                        state.paused(),
                        state.drains(),
                        state.replicationFactors(),
                        state.drains().isEmpty()
                                ? List.of()
                                : image.trash().all().stream().map(TrashedTopic::id).toList());
        if (!current.equals(premises)) {
            premises = current;
            plan = null;
            planDueMs = nowMs;
            queue.replaceAll(List.of());
        }
    }

    private void onEnded(RunningMoves.Ended ended, long nowMs, List<Move> moves) {
        var move = ended.move();
        var partition = ended.partition();
        if (partition != null) {
            totals.onCompleted(move.totalBytes);
            disks.onCompleted(move, nowMs);
        }
        if (!move.adding.isEmpty() && settings.isEnabled(image)) {
            movedAtMs.put(move.id, nowMs);
        }
        if (queue.isEmpty()) {
            hasMovedSincePlan = true;
            planDueMs =
                    Math.min(planDueMs, Math.max(nowMs, plannedAtMs + settings.reportIntervalMs()));
        }
        // The new replica could not be elected when its move started.
        if (partition != null
                && move.reason.isForEvenLoad()
                && settings.movesLeaders()
                && move.adding.contains(move.target.getFirst())
                && partition.leader() != move.target.getFirst()) {
            moves.add(
                    new Move(move.id, partition.partitionEpoch(), move.target, MoveReason.LEADERS));
        }
    }

    /// Ends the balancer's moves that cannot, need not or must not complete.
    private void addCancellations(long nowMs, List<Move> moves) {
        var overLimit = disks.overLimit(image, settings.thresholds());
        for (var move : running.all()) {
            if (move.reason == MoveReason.MANUAL || nowMs < move.cancelAgainAtMs) {
                continue;
            }
            var topic = Objects.requireNonNull(image.topic(move.id.topicId()));
            var partition = topic.partitions().get(move.id.partition());
            int epoch = partition.partitionEpoch();
            if (image.balancer().mayRecreate(topic, partition)) {
                // The receiver continues with the records that it has copied.
                moves.add(new Move(move.id, epoch, move.target, MoveReason.DRAIN));
            } else if (isObsolete(move.reason, partition, nowMs)
                    || hasImpairedReceiver(move, nowMs)
                    || hasFailedReceiver(move)
                    || overLimit.contains(move.id)) {
                moves.add(new Move(move.id, epoch, List.of(), move.reason));
            } else {
                continue;
            }
            move.cancelAgainAtMs = nowMs + settings.intervalMs();
        }
    }

    /// Returns true if the receiver has failed or is being drained, or if the drain was cancelled.
    private boolean isObsolete(MoveReason reason, PartitionImage partition, long nowMs) {
        var drains = image.balancer().drains().keySet();
        if (reason == MoveReason.DRAIN
                && !partition.removingReplicas().isEmpty()
                && Collections.disjoint(drains, partition.removingReplicas())
                && partition.removingReplicas().stream().allMatch(id -> image.node(id) != null)) {
            return true;
        }
        return partition.addingReplicas().stream()
                .anyMatch(id ->
                        image.node(id) == null
                                || drains.contains(id)
                                || nodes.offlineMs(id, nowMs) >= 2 * settings.intervalMs());
    }

    /// The delay keeps a move that has slowed down its receiver from being cancelled and repeated.
    private boolean hasImpairedReceiver(RunningMoves.Move move, long nowMs) {
        var health = new ReplicaHealth(image.nodes(), move.id);
        return move.adding.stream()
                .anyMatch(id ->
                        health.severity(id) > 0
                                && nodes.impairedMs(id, nowMs) >= 2 * settings.intervalMs());
    }

    private boolean hasFailedReceiver(RunningMoves.Move move) {
        return move.adding.stream()
                .map(reports.all()::get)
                .anyMatch(load -> load != null && load.offlineReplicas().contains(move.id));
    }

    private void plan(long nowMs, List<BalancerEffect> effects) {
        var state = image.balancer();
        boolean isEnabled = settings.isEnabled(image);
        boolean hasRequests = !state.drains().isEmpty() || !state.replicationFactors().isEmpty();
        boolean hasGoals = hasRequests || (isEnabled && image.brokers().size() > 1);
        if (state.paused() || !hasGoals) {
            plan = Plan.EMPTY;
            plans.clear();
        } else if (reports.refresh(image, planDueMs, nowMs, effects)) {
            movedAtMs.values().removeIf(atMs -> nowMs - atMs > settings.cooldownMs());
            failedReplicas.update(image, reports.all(), nowMs);
            plan = plans.plan(request(isEnabled, premises().stable(), nowMs));
        } else {
            return;
        }
        queue.replaceAll(plan.steps());
        awaitingLeaders = plan.blocked().stream().filter(move -> !hasLeader(move)).toList();
        hasMovedSincePlan = false;
        plannedAtMs = nowMs;
        // A plan for an even load runs to its end, because a new one would stop at the tolerance.
        boolean isForEvenLoad =
                !queue.isEmpty() && queue.steps().getFirst().reason().isForEvenLoad();
        planDueMs = nowMs + (isForEvenLoad ? settings.cooldownMs() : settings.intervalMs());
    }

    private PlanRequest request(boolean automatic, boolean stable, long nowMs) {
        return new PlanRequest(
                image,
                reports.all(),
                settings.thresholds(),
                automatic,
                settings.movesLeaders(),
                stable,
                premises().overdueNodes(),
                premises().unregisteredOverdue(),
                failedReplicas.failedFor(settings.restoreAfterMs(), nowMs),
                movedAtMs.keySet());
    }

    private Premises premises() {
        return Objects.requireNonNull(premises);
    }

    private void addSteps(long nowMs, List<Move> moves) {
        var admission = disks.admission(image, settings.thresholds());
        for (var step : queue.poll(image, running, settings.movesPerNode(), admission)) {
            var partition = Objects.requireNonNull(image.partition(step.id()));
            moves.add(
                    new Move(step.id(), partition.partitionEpoch(), step.target(), step.reason()));
            running.onSubmitted(step, nowMs);
        }
        if (queue.isEmpty()) {
            // If the last steps were discarded, nothing else causes a new plan.
            boolean isIdle = running.isEmpty();
            hasMovedSincePlan |= isIdle;
            planDueMs =
                    Math.min(
                            planDueMs,
                            nowMs + (isIdle ? settings.reportIntervalMs() : settings.intervalMs()));
        }
    }

    /// Returns true if the image lists finished work, which any [MoveReplicas] removes.
    private boolean hasFinishedEntries() {
        var state = image.balancer();
        return (running.isEmpty() && queue.isEmpty() && !state.moves().isEmpty())
                || state.replicationFactors().entrySet().stream()
                        .anyMatch(entry -> {
                            var topic = image.topic(entry.getKey());
                            return topic != null && topic.hasReplicationFactor(entry.getValue());
                        });
    }

    private boolean hasCurrentPlan() {
        return plan != null && !hasMovedSincePlan;
    }

    /// Returns the totals of the moves that this controller has seen complete.
    public MoveTotals totals() {
        return totals;
    }

    /// Describes the state as of the latest [Tick].
    ///
    /// @param preview true to list the moves that the balancer would make if it were enabled and
    ///   not paused, and did not wait after a change of the nodes
    public BalancerStatus describe(boolean preview, long nowMs) {
        var builder = new StatusBuilder(image, settings, nodes, reports, running, totals, nowMs);
        var status = builder.build(plan, queue.steps(), hasCurrentPlan());
        if (!preview || (settings.isEnabled(image) && !queue.isEmpty())) {
            return status;
        }
        var previewed = Planner.plan(request(/* automatic= */ true, /* stable= */ true, nowMs));
        return builder.preview(status, previewed);
    }
}
