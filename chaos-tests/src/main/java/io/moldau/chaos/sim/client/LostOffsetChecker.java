package io.moldau.chaos.sim.client;

import static io.moldau.chaos.sim.client.OffsetOrderChecker.GROUP;
import static io.moldau.metadata.MetadataCommand.ANY_COORDINATOR;

import io.moldau.chaos.sim.cluster.NodeCommittedOffsets;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.world.InvariantViolation;
import io.moldau.chaos.sim.world.Mark;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.TopicCommits;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/// Commits the high watermark of partition 0 without a leader epoch. Checks that an election which
/// loses records leaves the group at the end of the elected log, unless it was before that.
@NullMarked
public final class LostOffsetChecker {
    private static final String GROUP = "without-epochs";
    private static final long INTERVAL_MS = 200;

    private final SimCluster cluster;
    private final NodeCommittedOffsets offsets;

    public LostOffsetChecker(SimCluster cluster) {
        this.cluster = cluster;
        offsets = new NodeCommittedOffsets(cluster.metadata(), cluster.bootstrapCommands());
    }

    public void start() {
        if (cluster.scenario().has(SimFault.POWER_CUT)) {
            cluster.metadata().listen((_, _, before) -> check(before));
            cluster.schedule(INTERVAL_MS, this::commit);
        }
    }

    private void commit() {
        var topic = cluster.latestImage().topic(Scenario.TOPIC);
        if (topic != null) {
            long end = cluster.replicationChecker().committedRecords(0).endOffset();
            var topics =
                    List.of(
                            new TopicCommits(
                                    topic.id(),
                                    topic.name(),
                                    List.of(new PartitionCommit(0, end, -1, ""))));
            cluster.metadata()
                    .submit(
                            new CommitOffsets(
                                    GROUP, cluster.node(1).nowMs(), -1, topics, ANY_COORDINATOR));
        }
        if (cluster.scheduler().nowMs() < cluster.scenario().faultPhaseMs()) {
            cluster.schedule(INTERVAL_MS, this::commit);
        }
    }

    private void check(ClusterImage before) {
        var image = cluster.latestImage();
        var earlier = before.partition(Scenario.TOPIC, 0);
        var partition = image.partition(Scenario.TOPIC, 0);
        if (earlier == null
                || partition == null
                || Objects.equals(earlier.possibleLoss(), partition.possibleLoss())) {
            return;
        }
        var node = cluster.node(partition.leader());
        var elected = node.replica(0);
        long was = offsetAt(cluster.metadata().latestIndex() - 1);
        long is = offsetAt(cluster.metadata().latestIndex());
        // A leader that has failed again since its report may have lost more.
        if (node.isAlive()
                && node.nodeEpoch() == Objects.requireNonNull(image.node(node.id())).nodeEpoch()
                && elected.log() != null
                && elected.hasCurrentTopicId()) {
            var tier =
                    image.tieredLogs()
                            .log(Objects.requireNonNull(image.topic(Scenario.TOPIC)).id(), 0);
            long end = Math.max(elected.logEndOffset(), tier == null ? 0 : tier.getEndOffset());
            cluster.context().mark(Mark.COMMITTED_OFFSET_IS_BEYOND_LOG, was > end);
            var divergence = Objects.requireNonNull(partition.possibleLoss()).divergence();
            InvariantViolation.require(
                    is
                            == Math.min(
                                    was,
                                    divergence == null ? end : Math.min(end, divergence.offset())),
                    "the committed offset %s became %s in the election of node %s, whose log ends at %s",
                    was,
                    is,
                    node.id(),
                    end);
        }
    }

    private long offsetAt(int index) {
        var committed = offsets.at(index).get(GROUP, Scenario.TOPIC, 0);
        return committed == null ? 0 : committed.offset();
    }
}
