package io.moldau.metadata.balancer;

import io.moldau.metadata.MoveReason;
import java.util.List;

/// What the balancer is doing and why. The lists of moves have at most [#LISTED_MAX] elements.
///
/// @param detail sentences that explain the state, in particular why nothing moves
/// @param running all reassignments in progress, including those of operators
/// @param planned the moves that have not started, in order
/// @param blocked the moves that are necessary but not possible
/// @param resizingTopics the topics that have not reached their requested replication factor
public record BalancerStatus(
        State state,
        String detail,
        Progress progress,
        List<Node> nodes,
        List<Move> running,
        List<Move> planned,
        List<Blocked> blocked,
        List<LogDirMove> logDirMoves,
        List<String> resizingTopics) {

    public static final int LISTED_MAX = 1000;

    public static final BalancerStatus UNAVAILABLE =
            new BalancerStatus(
                    State.UNAVAILABLE,
                    "The cluster has no active balancer. It starts when the cluster has reached the minimum feature level.",
                    Progress.NONE,
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of());

    public enum State {
        /// The cluster is below the minimum feature level.
        UNAVAILABLE,
        /// `balancer.enable` is false, and no requested move is pending.
        DISABLED,
        PAUSED,
        /// The balancer is waiting for the nodes' sizes, and has no current plan.
        PLANNING,
        MOVING,
        /// Nothing moves because of an outage, an upgrade, a recent change or a blocked move.
        WAITING,
        /// No move would improve the cluster.
        BALANCED
    }

    /// @param copiedBytes the bytes that were copied since the balancer was last idle
    /// @param remainingMs the estimated time until all planned moves are complete, or -1
    public record Progress(
            int runningMoves,
            int plannedMoves,
            int blockedMoves,
            long copiedBytes,
            long remainingBytes,
            long remainingMs) {
        public static final Progress NONE = new Progress(0, 0, 0, 0, 0, -1);
    }

    public enum NodeState {
        ONLINE,
        OFFLINE,
        DRAINING,
        /// Every log directory is cordoned or offline.
        CORDONED
    }

    /// @param current the load now, including the replicas that are being copied, and those in the
    ///   trash that no other node has
    /// @param planned the load after the running and planned moves
    /// @param diskUsedPercent -1 if unknown
    /// @param blockedReplicas the replicas that must leave the node but cannot
    public record Node(
            int nodeId,
            NodeState state,
            Load current,
            Load planned,
            int diskUsedPercent,
            int blockedReplicas) {}

    public record Load(int replicas, int leaders, long bytes) {}

    /// @param source the replicas before the move
    /// @param stalledMs the time since the move last made progress
    /// @param waitingFor why a running move does not progress; empty if no cause is known
    public record Move(
            String topic,
            int partition,
            MoveReason reason,
            List<Integer> source,
            List<Integer> target,
            long copiedBytes,
            long totalBytes,
            long stalledMs,
            String waitingFor) {}

    /// @param nodeId the node that the replica must leave, or -1
    /// @param cause a phrase with the cause and the remedy
    /// @param hasNoLeader false if the partition only waits for a log that an online node lacks
    public record Blocked(
            String topic,
            int partition,
            int nodeId,
            MoveReason reason,
            String cause,
            boolean hasNoLeader) {}

    /// A move between two log directories of one node.
    public record LogDirMove(
            int nodeId,
            String topic,
            int partition,
            String source,
            String target,
            long copiedBytes,
            long totalBytes) {}
}
