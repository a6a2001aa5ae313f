package io.moldau.broker.partition;

import io.moldau.broker.replica.NoPeers;
import io.moldau.broker.shard.Shard;
import io.moldau.metadata.MetadataCommand.ComparedPartition;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.election.LogRange;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// Lets the replicas of a registered node take part in elections while its inter-node port is not
/// open. [ReplicationService] replaces it.
@NullMarked
public final class StandalonePeers extends NoPeers {
    private final LogReporter reporter;

    private StandalonePeers(LogReporter reporter) {
        this.reporter = reporter;
    }

    public static void start(
            ReplicaManager replicaManager,
            MetadataStore metadata,
            LongSupplier nodeEpoch,
            FormerLeaderships leaderships) {
        var reporter = new LogReporter(replicaManager, metadata, nodeEpoch, () -> leaderships);
        replicaManager.setPeers(new StandalonePeers(reporter));
    }

    @Override
    public boolean isStandalone() {
        return true;
    }

    @Override
    public boolean electsAfterLosses(Uuid topicId) {
        return reporter.electsAfterLosses(topicId);
    }

    @Override
    public void reportLog(ComparedPartition partition, LogRange log) {
        reporter.report(partition, log);
    }

    @Override
    public boolean runInNextTick(Shard shard, Runnable task) {
        var _ = shard.schedule(settings().tickMs(), task);
        return true;
    }
}
