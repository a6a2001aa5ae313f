package io.moldau.broker.share;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The parked fetches of one share partition, in arrival order. Confined to the partition's shard
/// thread.
final class ShareWaiters {
    /// A member has one fetch in flight, so a new one replaces its predecessor.
    private final Map<String, Waiter> byMember = new LinkedHashMap<>();

    record Waiter(ShareJob job, ShareItem item) {}

    void add(ShareJob job, ShareItem item) {
        var previous = byMember.get(job.memberId());
        if (previous == null || !previous.job().equals(job)) {
            byMember.remove(job.memberId());
            byMember.put(job.memberId(), new Waiter(job, item));
        }
    }

    /// Returns true if no fetch has waited since the last call of [#current()].
    boolean isEmpty() {
        return byMember.isEmpty();
    }

    /// Removes the completed fetches and returns a copy of the others.
    List<Waiter> current() {
        byMember.values().removeIf(waiter -> waiter.job().isDone());
        return List.copyOf(byMember.values());
    }

    Collection<String> members() {
        return current().stream().map(waiter -> waiter.job().memberId()).toList();
    }
}
