package io.moldau.broker.partition;

import io.moldau.broker.shard.Shard;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.ComparedPartition;
import io.moldau.metadata.MetadataCommand.ReportLogs;
import io.moldau.metadata.MetadataCommand.ReportedLog;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.election.LogRange;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// Submits the logs of this node's replicas for elections that compare them. Reports that arrive
/// while a command is in flight share the next. A replica repeats its report until the metadata has
/// it. Thread-safe.
@NullMarked
final class LogReporter {
    private static final int LOGS_PER_COMMAND = 2_000;

    /// The replicas that join the ISR within this time share one write of [FormerLeaderships].
    private static final long STORE_DELAY_MS = 200;

    private final ReplicaManager replicaManager;
    private final MetadataStore metadata;
    private final LongSupplier nodeEpoch;
    private final Supplier<FormerLeaderships> formerLeaderships;
    private final Map<PartitionId, ReportedLog> queued = new LinkedHashMap<>();
    private boolean isInFlight;

    LogReporter(
            ReplicaManager replicaManager,
            MetadataStore metadata,
            LongSupplier nodeEpoch,
            Supplier<FormerLeaderships> formerLeaderships) {
        this.replicaManager = replicaManager;
        this.metadata = metadata;
        this.nodeEpoch = nodeEpoch;
        this.formerLeaderships = formerLeaderships;
    }

    /// Must run on `shard`.
    void onInSync(PartitionId partition, Shard shard) {
        var leaderships = formerLeaderships.get();
        if (leaderships.remove(partition)) {
            var _ = shard.schedule(STORE_DELAY_MS, leaderships::store);
        }
    }

    /// An internal topic has its state in the quorum, and so loses nothing with a log.
    boolean electsAfterLosses(Uuid topicId) {
        var image = replicaManager.image();
        var topic = image.topic(topicId);
        return image.supports(FeatureLevel.MISSING_LOGS) && (topic == null || !topic.internal());
    }

    void report(ComparedPartition partition, LogRange found) {
        var former = formerLeaderships.get().get(partition.id());
        var log =
                replicaManager.image().supports(FeatureLevel.DURABLE_WRITES)
                        ? found
                        : found.withLostUpTo(0);
        synchronized (this) {
            queued.put(partition.id(), new ReportedLog(partition, log, former));
            if (isInFlight) {
                return;
            }
            isInFlight = true;
        }
        submitNext();
    }

    private void submitNext() {
        var logs = takeQueued();
        if (!logs.isEmpty()) {
            var command =
                    new ReportLogs(
                            replicaManager.nodeId(),
                            nodeEpoch.getAsLong(),
                            replicaManager.clock().wallMs(),
                            logs);
            var _ = metadata.submit(command).whenComplete((_, _) -> submitNext());
        }
    }

    private synchronized List<ReportedLog> takeQueued() {
        var logs = queued.values().stream().limit(LOGS_PER_COMMAND).toList();
        logs.forEach(each -> queued.remove(each.partition().id()));
        isInFlight = !logs.isEmpty();
        return logs;
    }
}
