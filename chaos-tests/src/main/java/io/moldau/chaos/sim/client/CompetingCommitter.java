package io.moldau.chaos.sim.client;

import static io.moldau.chaos.sim.client.OffsetOrderChecker.GROUP;
import static io.moldau.metadata.MetadataCommand.ANY_COORDINATOR;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimTransactions.Found;
import io.moldau.chaos.sim.world.Luck;
import io.moldau.chaos.sim.world.Mix;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitBlock;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.DeleteOffsets;
import io.moldau.metadata.MetadataCommand.PartitionCommit;
import io.moldau.metadata.MetadataCommand.TopicCommits;
import io.moldau.metadata.MetadataCommand.TopicPartitions;
import io.moldau.metadata.OffsetBlock;
import java.util.List;

/// Commits, deletes and fetches offsets of a group while transactions have pending offsets for it.
public final class CompetingCommitter {
    private final SimCluster cluster;
    private final OffsetOrderChecker checker;
    private final Luck luck;
    private long lastOffset;
    private boolean stopped;

    public CompetingCommitter(SimCluster cluster) {
        this.cluster = cluster;
        checker = new OffsetOrderChecker(cluster.metadata(), cluster.mix().partitions());
        luck = new Luck(cluster.mix().seed(), 990);
        if (cluster.mix().transactors() > 0) {
            step();
        }
    }

    public void stop() {
        stopped = true;
    }

    /// Returns whether clients may write the group's offsets. The order of competing writes is
    /// defined only from feature level 5.
    boolean isActive() {
        return cluster.metadata().newest().featureLevel()
                >= ClusterImage.ORDERED_TRANSACTIONS_LEVEL;
    }

    /// Returns an offset that no other write uses.
    long nextOffset() {
        return ++lastOffset;
    }

    private void step() {
        if (stopped) {
            return;
        }
        if (isActive()) {
            if (luck.chance(0.5)) {
                cluster.metadata().submit(command());
            } else {
                fetch();
            }
        }
        cluster.timeline().in(luck.between(20, 150), this::step);
    }

    private MetadataCommand command() {
        int partition = luck.below(cluster.mix().partitions());
        return switch (luck.below(4)) {
            case 0 -> new DeleteGroup(GROUP, ANY_COORDINATOR);
            case 1 ->
                    new DeleteOffsets(
                            GROUP,
                            List.of(new TopicPartitions(Mix.TOPIC, List.of(partition))),
                            ANY_COORDINATOR);
            default -> commit(partition);
        };
    }

    private CommitBlock commit(int partition) {
        var topicId = cluster.metadata().newest().topic(Mix.TOPIC).id();
        var rows = List.of(new PartitionCommit(partition, nextOffset(), -1, ""));
        var topics = List.of(new TopicCommits(topicId, Mix.TOPIC, rows));
        long nowMs = cluster.node(1).nowMs();
        return new CommitBlock(
                OffsetBlock.of(new CommitOffsets(GROUP, nowMs, -1, topics, ANY_COORDINATOR)));
    }

    private void fetch() {
        var node = cluster.node(1 + luck.below(cluster.mix().nodes()));
        node.deliver(
                node.life(),
                () -> {
                    if (node.broker() != null) {
                        node.broker().transactions().findOffsets(GROUP, this::onFound);
                    }
                });
    }

    /// Runs the check as a separate event, because the caller's future would swallow a violation.
    private void onFound(Found found) {
        cluster.timeline().in(0, () -> checker.onFound(found));
    }
}
