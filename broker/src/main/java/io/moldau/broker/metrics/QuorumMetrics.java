package io.moldau.broker.metrics;

import io.moldau.quorum.CommitTimes;
import io.moldau.quorum.QuorumStatus;
import java.util.List;
import java.util.stream.Stream;

/// Metrics of the metadata quorum, under the names of Kafka's `kafka.server:type=raft-metrics`. Not
/// thread-safe.
final class QuorumMetrics {
    private static final String RAFT = "kafka_server_raftmetrics_";
    private static final long WINDOW_S = 30;

    private final Growth committed;
    private final Earlier<CommitTimes.Reading> commits;

    QuorumMetrics(NodeFigures node, long nowNanos) {
        committed = new Growth((double) node.quorum().highWatermark(), nowNanos);
        commits = new Earlier<>(node.commitTimes(), nowNanos, WINDOW_S);
    }

    void add(NodeFigures node, long nowNanos, Families into) {
        var quorum = node.quorum();
        boolean leads = quorum.leaderId() == node.nodeId();
        into.gauges(
                RAFT + "current_state",
                "1 for this node's current state in the metadata quorum",
                Rows.of(
                        List.of(stateOf(node.nodeId(), quorum)),
                        state -> List.of("current_state", state)),
                _ -> 1);
        into.gauge(
                RAFT + "current_leader",
                "Node id of the quorum leader; -1 if there is none",
                quorum.leaderId());
        into.gauge(RAFT + "current_epoch", "Current Raft term", quorum.leaderEpoch());
        into.gauge(
                RAFT + "high_watermark", "Index of the last committed entry of the metadata log", quorum.highWatermark());
        into.gauge(RAFT + "log_end_offset", "Index of the next entry of the metadata log", endOf(node.nodeId(), quorum));
        double perSecond = committed.perSecond((double) quorum.highWatermark(), nowNanos);
        into.gauge(
                RAFT + "append_records_rate",
                "Entries per second that this node appended as the leader",
                leads ? perSecond : 0);
        into.gauge(
                RAFT + "fetch_records_rate",
                "Entries per second that this node received from the leader",
                leads ? 0 : perSecond);
        into.gauge(
                RAFT + "commit_latency_avg",
                "Average time in milliseconds to commit and apply an entry that this node submitted",
                node.commitTimes().since(commits.than(node.commitTimes(), nowNanos).value()));
    }

    private static String stateOf(int nodeId, QuorumStatus quorum) {
        if (quorum.leaderId() == nodeId) {
            return "leader";
        }
        if (quorum.voters().stream().noneMatch(voter -> voter.id() == nodeId)) {
            return "observer";
        }
        return quorum.leaderId() < 0 ? "candidate" : "follower";
    }

    private static long endOf(int nodeId, QuorumStatus quorum) {
        return Stream.concat(quorum.voters().stream(), quorum.observers().stream())
                .filter(replica -> replica.id() == nodeId)
                .mapToLong(QuorumStatus.Replica::logEndOffset)
                .findFirst()
                .orElse(quorum.highWatermark() + 1);
    }
}
