package io.moldau.broker.metrics;

import io.moldau.metadata.ClusterImage;
import io.moldau.quorum.QuorumStatus;
import io.moldau.quorum.submit.CommitTimes;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Metrics of the metadata quorum, under the names of Kafka's `kafka.server:type=raft-metrics`. Not
/// thread-safe.
public final class QuorumMetrics extends MetricSource {
    private static final String RAFT = "kafka_server_raftmetrics_";
    private static final long WINDOW_S = 30;

    private final int nodeId;
    private final Supplier<ClusterImage> image;
    private final Supplier<QuorumStatus> status;
    private final Supplier<CommitTimes.Reading> commitTimes;
    private final Rate committed;
    private final SampleWindow<CommitTimes.Reading> commits;

    public QuorumMetrics(
            int nodeId,
            Supplier<ClusterImage> image,
            Supplier<QuorumStatus> status,
            Supplier<CommitTimes.Reading> commitTimes) {
        this.nodeId = nodeId;
        this.image = image;
        this.status = status;
        this.commitTimes = commitTimes;
        long nowNanos = System.nanoTime();
        committed = new Rate((double) status.get().highWatermark(), nowNanos);
        commits = new SampleWindow<>(commitTimes.get(), nowNanos, WINDOW_S);
    }

    /// The metrics that Kafka does not have.
    private void own(MetricSink sink, QuorumStatus quorum) {
        sink.gauge("moldau_quorum_term", "Current Raft term", quorum.leaderEpoch());
        sink.gauge(
                "moldau_quorum_leader",
                "Node id of the quorum leader; -1 if there is none",
                quorum.leaderId());
        sink.gauge("moldau_quorum_voters", "Voters of the metadata quorum", quorum.voters().size());
        sink.gauge(
                "moldau_quorum_observers",
                "Observers of the metadata quorum",
                quorum.observers().size());
        sink.counter(
                "moldau_quorum_committed",
                "Log entries that the metadata quorum has committed",
                quorum.highWatermark());
        sink.counter(
                "moldau_quorum_applied",
                "Log entries that this node has applied",
                image.get().appliedIndex());
    }

    @Override
    protected void collect(MetricSink sink, SeriesLimit seriesLimit, long nowNanos) {
        var quorum = status.get();
        own(sink, quorum);
        boolean isLeader = quorum.leaderId() == nodeId;
        sink.gauges(
                RAFT + "current_state",
                "1 for this node's current state in the metadata quorum",
                MetricRows.of(
                        List.of(stateOf(nodeId, quorum)), state -> List.of("current_state", state)),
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
                logEndOffset(nodeId, quorum));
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
                commitTimes
                        .get()
                        .averageMsSince(commits.update(commitTimes.get(), nowNanos).value()));
    }

    public static String stateOf(int nodeId, QuorumStatus quorum) {
        if (quorum.leaderId() == nodeId) {
            return "leader";
        }
        if (quorum.voters().stream().noneMatch(voter -> voter.id() == nodeId)) {
            return "observer";
        }
        return quorum.leaderId() < 0 ? "candidate" : "follower";
    }

    public static long logEndOffset(int nodeId, QuorumStatus quorum) {
        return Stream.concat(quorum.voters().stream(), quorum.observers().stream())
                .filter(replica -> replica.id() == nodeId)
                .mapToLong(QuorumStatus.Replica::logEndOffset)
                .findFirst()
                .orElse(quorum.highWatermark() + 1);
    }
}
