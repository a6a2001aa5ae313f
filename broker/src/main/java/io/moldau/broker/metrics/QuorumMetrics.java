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

    private final Rate committed;
    private final SampleWindow<CommitTimes.Reading> commits;

    QuorumMetrics(NodeStats node, long nowNanos) {
        committed = new Rate((double) node.quorum().highWatermark(), nowNanos);
        commits = new SampleWindow<>(node.commitTimes(), nowNanos, WINDOW_S);
    }

    void add(NodeStats node, long nowNanos, MetricSink sink) {
        var quorum = node.quorum();
        boolean isLeader = quorum.leaderId() == node.nodeId();
        sink.gauges(
                RAFT + "current_state",
                "1 for this node's current state in the metadata quorum",
                MetricRows.of(
                        List.of(stateOf(node.nodeId(), quorum)),
                        state -> List.of("current_state", state)),
                _ -> 1);
        sink.gauge(
                RAFT + "current_leader",
                "Node id of the quorum leader; -1 if there is none",
                quorum.leaderId());
        sink.gauge(RAFT + "current_epoch", "Current Raft term", quorum.leaderEpoch());
        sink.gauge(
                RAFT + "high_watermark",
                "Index of the last committed entry of the metadata log",
                quorum.highWatermark());
        sink.gauge(
                RAFT + "log_end_offset",
                "Index of the next entry of the metadata log",
                logEndOffset(node.nodeId(), quorum));
        double perSecond = committed.perSecond((double) quorum.highWatermark(), nowNanos);
        sink.gauge(
                RAFT + "append_records_rate",
                "Entries per second that this node appended as the leader",
                isLeader ? perSecond : 0);
        sink.gauge(
                RAFT + "fetch_records_rate",
                "Entries per second that this node received from the leader",
                isLeader ? 0 : perSecond);
        sink.gauge(
                RAFT + "commit_latency_avg",
                "Average time in milliseconds to commit and apply an entry that this node"
                        + " submitted",
                node.commitTimes()
                        .averageMsSince(commits.update(node.commitTimes(), nowNanos).value()));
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

    private static long logEndOffset(int nodeId, QuorumStatus quorum) {
        return Stream.concat(quorum.voters().stream(), quorum.observers().stream())
                .filter(replica -> replica.id() == nodeId)
                .mapToLong(QuorumStatus.Replica::logEndOffset)
                .findFirst()
                .orElse(quorum.highWatermark() + 1);
    }
}
