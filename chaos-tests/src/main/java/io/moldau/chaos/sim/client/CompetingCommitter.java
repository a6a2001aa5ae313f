package io.moldau.chaos.sim.client;

import static io.moldau.chaos.sim.client.OffsetOrderChecker.GROUP;
import static io.moldau.metadata.MetadataCommand.ANY_COORDINATOR;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimTransactionApis.FetchedOffsets;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitBlock;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.DeleteOffsets;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.TopicCommits;
import io.moldau.metadata.TopicPartitions;
import java.util.List;

/// Commits, deletes and fetches offsets of a group while transactions have pending offsets for it.
public final class CompetingCommitter {
    private final SimCluster cluster;
    private final OffsetOrderChecker checker;
    private final SimRandom random;
    private long lastOffset;
    private boolean stopped;

    public CompetingCommitter(SimCluster cluster) {
        this.cluster = cluster;
        checker = new OffsetOrderChecker(cluster.metadata(), cluster.scenario().partitions());
        random = new SimRandom(cluster.scenario().seed(), 990);
        if (cluster.scenario().transactionalProducers() > 0) {
            step();
        }
    }

    public void stop() {
        stopped = true;
    }

    /// Returns an offset that no other write uses.
    long nextOffset() {
        return ++lastOffset;
    }

    private void step() {
        if (stopped) {
            return;
        }
        if (random.chance(0.5)) {
            cluster.metadata().submit(command());
        } else {
            fetch();
        }
        cluster.schedule(random.between(20, 150), this::step);
    }

    private MetadataCommand command() {
        int partition = random.below(cluster.scenario().partitions());
        return switch (random.below(4)) {
            case 0 -> new DeleteGroup(GROUP, ANY_COORDINATOR);
            case 1 ->
                    new DeleteOffsets(
                            GROUP,
                            List.of(new TopicPartitions(Scenario.TOPIC, List.of(partition))),
                            ANY_COORDINATOR);
            default -> commit(partition);
        };
    }

    private CommitBlock commit(int partition) {
        var topicId = cluster.latestImage().topic(Scenario.TOPIC).id();
        var rows =
                List.of(new PartitionCommit(partition, nextOffset(), Scenario.COUNTER_EPOCH, ""));
        var topics = List.of(new TopicCommits(topicId, Scenario.TOPIC, rows));
        long nowMs = cluster.node(1).nowMs();
        return new CommitBlock(
                new CommitOffsets(GROUP, nowMs, -1, topics, ANY_COORDINATOR).toBlock());
    }

    private void fetch() {
        var node = cluster.randomNode(random);
        node.deliverToBroker(
                broker -> broker.transactions().fetchOffsets(GROUP, this::onOffsetsFetched));
    }

    /// Runs the check as a separate event, because the caller's future would swallow a violation.
    private void onOffsetsFetched(FetchedOffsets fetched) {
        cluster.schedule(0, () -> checker.onOffsetsFetched(fetched));
    }
}
