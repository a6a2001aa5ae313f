package io.moldau.broker.link.copy;

import io.moldau.broker.client.RemoteMetadata.Leader;
import io.moldau.broker.partition.LinkedLog;
import io.moldau.broker.partition.Partition;
import io.moldau.env.ExponentialBackoff;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.Role;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.Progress;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The copying of one partition in one direction, during one local leader epoch.
///
/// [LinkWorker] assigns the task to the [BrokerSession] of the source's leader, and only that
/// session releases it. At most one thread therefore works on a partition. Thread-safe.
final class PartitionTask {
    private static final long RETRY_BACKOFF_MS_MIN = 50;
    private static final long RETRY_BACKOFF_MS_MAX = 1_000;

    /// The topic when the task was created.
    final LinkedTopic topic;

    final Partition partition;
    final int leaderEpoch;
    final ProgressTracker progress;

    final LinkedLog log;

    private volatile @Nullable Leader source;
    private volatile boolean cancelled;
    private long retryAtMs;
    private final ExponentialBackoff backoff =
            new ExponentialBackoff(RETRY_BACKOFF_MS_MIN, RETRY_BACKOFF_MS_MAX);

    PartitionTask(LinkedTopic topic, Partition partition, int leaderEpoch, long nowMs) {
        this.topic = topic;
        this.partition = partition;
        this.leaderEpoch = leaderEpoch;
        this.log = new LinkedLog(partition, leaderEpoch);
        this.retryAtMs = nowMs;
        Progress reported = Links.progressOf(topic, partition.name().partition());
        this.progress = new ProgressTracker(reported, nowMs);
    }

    TopicPartition name() {
        return partition.name();
    }

    /// Returns the role in which this task runs.
    Role.PartitionLeader role() {
        return new Role.PartitionLeader(
                new PartitionId(Uuid.fromString(topic.getTopicId()), name().partition()),
                leaderEpoch);
    }

    boolean isCurrentIn(ClusterImage image) {
        return role().partitions().getFirst().isCurrentIn(image);
    }

    boolean isReversed() {
        return Links.isReversed(topic);
    }

    /// Runs an operation on the partition's shard.
    <T extends @Nullable Object> CompletableFuture<T> onShard(Function<LinkedLog, T> operation) {
        return CompletableFuture.supplyAsync(() -> operation.apply(log), partition::execute);
    }

    /// Returns the source's leader, or null while no session has the task.
    @Nullable Leader source() {
        return source;
    }

    synchronized boolean needsAssignment(long nowMs) {
        return source == null && !cancelled && nowMs - retryAtMs >= 0;
    }

    void assign(Leader leader) {
        source = leader;
    }

    /// Returns the task to the worker, which assigns it again after a backoff.
    ///
    /// @param problem empty if the reason needs no attention
    synchronized void release(String problem, long nowMs) {
        progress.onProblem(problem);
        retryAtMs = nowMs + backoff.nextDelayMs();
        source = null;
    }

    synchronized void resetBackoff() {
        backoff.reset();
    }

    void cancel() {
        cancelled = true;
    }

    boolean isCancelled() {
        return cancelled;
    }
}
