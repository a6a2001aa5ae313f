package io.moldau.quorum.balancer.plan;

import io.moldau.metadata.MoveReason;
import io.moldau.metadata.balancer.NodeLoad;
import io.moldau.metadata.balancer.NodeLoad.Disk;
import java.util.ArrayList;
import java.util.Set;

/// The disk space of one node, minus the reservations for replicas that it has yet to copy.
///
/// A replica must fit the node as a whole, and the one disk that the node chooses for it: that with
/// the most room below the limit. Replicas that leave free nothing, because they may leave after
/// others have arrived.
public final class NodeSpace {
    private final Thresholds thresholds;
    private final ArrayList<Disk> disks;
    private Disk total;
    private int roomiest;

    public NodeSpace(NodeLoad load, Thresholds thresholds) {
        this.thresholds = thresholds;
        disks = new ArrayList<>(load.disks());
        total = new Disk(load.capacityBytes(), load.freeBytes(), Set.of());
        selectDisk();
    }

    /// Returns true if a move for `reason` may add a replica of `size` bytes.
    ///
    /// @param isInternal whether it is a replica of an internal topic. Coordinators depend on
    ///   these, so they are repaired on any node that has the space.
    public boolean accepts(long size, boolean isInternal, MoveReason reason) {
        if (isInternal && reason.isUrgent()) {
            return total.freeBytes() > size;
        }
        int percent = thresholds.receivePercent(reason);
        return size <= total.roomBytes(percent) && size <= disks.get(roomiest).roomBytes(percent);
    }

    /// Reserves space for a copy that runs together with the next one, possibly on the same disk.
    public void reserve(long bytes) {
        total = minus(total, bytes);
        disks.set(roomiest, minus(disks.get(roomiest), bytes));
    }

    /// Reserves space for a copy that the next one may wait for.
    void place(long bytes) {
        reserve(bytes);
        selectDisk();
    }

    private void selectDisk() {
        int limit = thresholds.diskLimitPercent();
        for (int i = 0; i < disks.size(); i++) {
            if (disks.get(i).roomBytes(limit) > disks.get(roomiest).roomBytes(limit)) {
                roomiest = i;
            }
        }
    }

    private static Disk minus(Disk disk, long bytes) {
        return new Disk(disk.capacityBytes(), disk.freeBytes() - bytes, disk.incoming());
    }
}
