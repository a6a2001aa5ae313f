package io.moldau.broker.metrics;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageListener;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Counts partition changes in the metadata: ISR changes of the partitions that this node leads,
/// and leader changes while it is the controller.
public final class PartitionChangeCounters implements ImageListener {
    private final int nodeId;
    private final LongAdder isrShrinks = new LongAdder();
    private final LongAdder isrExpands = new LongAdder();
    private final LongAdder leaderChanges = new LongAdder();
    private final LongAdder uncleanElections = new LongAdder();

    public PartitionChangeCounters(int nodeId) {
        this.nodeId = nodeId;
    }

    @Override
    public void onImageChanged(ClusterImage before, ClusterImage after) {
        boolean isController = after.controllerId() == nodeId;
        for (var change : after.topicChangesSince(before)) {
            if (isSameTopic(change.before(), change.after())) {
                compare(
                        change.before().partitions(),
                        change.after().partitions(),
                        isController,
                        change.after().internal());
            }
        }
    }

    private static boolean isSameTopic(@Nullable TopicImage before, @Nullable TopicImage after) {
        return before != null && after != null && before.id().equals(after.id());
    }

    /// @param isInternal if true, no election loses data, because the state is in the quorum
    void compare(
            List<PartitionImage> before,
            List<PartitionImage> after,
            boolean isController,
            boolean isInternal) {
        for (int i = 0; i < before.size(); i++) {
            var previous = before.get(i);
            var current = after.get(i);
            if (current.leader() == nodeId) {
                compareIsr(previous, current);
            }
            if (isController
                    && current.leader() != previous.leader()
                    && current.leader() != PartitionImage.NO_LEADER) {
                leaderChanges.increment();
                if (!isInternal && mayLackRecords(previous, current)) {
                    uncleanElections.increment();
                }
            }
        }
    }

    /// An election that rules out a loss keeps the warning of an earlier one, with its time.
    private static boolean mayLackRecords(PartitionImage previous, PartitionImage current) {
        var earlier = previous.possibleLoss();
        var loss = current.possibleLoss();
        if (loss != null && !loss.equals(earlier)) {
            return !loss.isRuledOut()
                    && (earlier == null || earlier.timestampMs() != loss.timestampMs());
        }
        return !previous.isr().contains(current.leader())
                && !previous.elr().contains(current.leader());
    }

    private void compareIsr(PartitionImage previous, PartitionImage current) {
        if (!previous.isr().containsAll(current.isr())) {
            isrExpands.increment();
        }
        if (!current.isr().containsAll(previous.isr())) {
            isrShrinks.increment();
        }
    }

    /// Returns the number of ISR shrinks of partitions that this node leads.
    public long isrShrinks() {
        return isrShrinks.sum();
    }

    /// Returns the number of ISR expansions of partitions that this node leads.
    public long isrExpands() {
        return isrExpands.sum();
    }

    /// Returns the number of leader changes while this node was the controller.
    public long leaderChanges() {
        return leaderChanges.sum();
    }

    /// Returns how many of those changes elected a leader that may lack committed records.
    public long uncleanElections() {
        return uncleanElections.sum();
    }
}
