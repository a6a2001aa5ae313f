package io.moldau.broker.group;

import static io.moldau.env.Invariant.check;

import io.moldau.broker.shard.Timer;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.jspecify.annotations.Nullable;

/// A group in the memory of its table.
final class GroupSlot {
    final Group group;

    /// In whose name its commands are sent. A change of it makes this slot a stranger's.
    final int coordinatorEpoch;

    /// Commands of this group that are submitted and not applied: until then the store does not
    /// know what the group knows. Lowered by the store's thread.
    final AtomicInteger inFlight = new AtomicInteger();

    /// Saves and deletions of the group itself, counted. One that was given up may still be
    /// decided, before all later ones, or never: the store knows what the group knows once the last
    /// one is.
    private long sent;

    private long decided;

    @Nullable Timer timer;
    long timerAtMs = Long.MAX_VALUE;

    GroupSlot(Group group, int coordinatorEpoch) {
        this.group = group;
        this.coordinatorEpoch = coordinatorEpoch;
    }

    /// For who asks for a group that has no slot here.
    static NotCoordinatorException elsewhere(String groupId) {
        return new NotCoordinatorException(
                "Group %s is not coordinated by this node.".formatted(groupId));
    }

    String groupId() {
        return group.groupId();
    }

    /// @return which change it is that is sent now
    long sending() {
        return ++sent;
    }

    void decided(long change) {
        check(change <= sent, "change %s was decided, and %s were sent", change, sent);
        decided = Math.max(decided, change);
    }

    boolean isLast(long change) {
        return change == sent;
    }

    /// To begin again from the store is to go on from here.
    boolean storeIsLevel() {
        return inFlight.get() == 0 && isSaved();
    }

    /// Whether the store knows the group as it is here, be it without its last commits.
    boolean isSaved() {
        return decided == sent
                && (group.isDead()
                        || !(group instanceof ConsumerHost host)
                        || host.group.isSaved());
    }

    void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        timerAtMs = Long.MAX_VALUE;
    }
}
