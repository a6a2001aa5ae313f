package io.moldau.broker.share;

import io.moldau.metadata.PartitionId;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// A member's share session on this node: the partitions that it fetches, and the epoch of its next
/// request. [ShareSessions] guards the mutable state.
public final class ShareSession {
    private final String groupId;
    private final String memberId;

    private volatile List<PartitionId> partitions = List.of();
    private volatile Set<PartitionId> lastAdded = Set.of();
    private volatile boolean isOpen = true;
    int nextEpoch = 1;
    Runnable stopWatchingConnection = () -> {};

    ShareSession(String groupId, String memberId) {
        this.groupId = groupId;
        this.memberId = memberId;
    }

    public String groupId() {
        return groupId;
    }

    public String memberId() {
        return memberId;
    }

    public List<PartitionId> partitions() {
        return partitions;
    }

    /// Returns the partitions that the last request named and that the session did not have.
    public Set<PartitionId> lastAdded() {
        return lastAdded;
    }

    /// Returns false once the session has ended. Its requests then acquire no more records.
    boolean isOpen() {
        return isOpen;
    }

    void update(Set<PartitionId> added, Set<PartitionId> forgotten) {
        if (added.isEmpty() && forgotten.isEmpty()) {
            lastAdded = Set.of();
            return;
        }
        var updated = new LinkedHashSet<>(partitions);
        var absent = new HashSet<PartitionId>();
        for (var id : added) {
            if (updated.add(id)) {
                absent.add(id);
            }
        }
        lastAdded = absent;
        updated.removeAll(forgotten);
        partitions = List.copyOf(updated);
    }

    void close() {
        isOpen = false;
        stopWatchingConnection.run();
    }
}
