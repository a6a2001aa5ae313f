package io.moldau.broker.group.consumer;

import java.util.List;

/// Tracks the session deadlines and revocation deadlines of a consumer group's members.
final class MemberTimeouts {
    private final ConsumerMembers members;

    /// If a deadline is extended, the timer still fires early, which costs one scan of the members.
    private long wakeAtMs = ConsumerMember.NEVER;

    MemberTimeouts(ConsumerMembers members) {
        this.members = members;
    }

    /// Restarts the member's session timeout.
    void renewSession(ConsumerMember member, ConsumerGroupSettings settings, long nowMs) {
        member.sessionDeadlineMs = nowMs + member.sessionTimeoutMs(settings);
        wakeBy(member.sessionDeadlineMs);
    }

    /// Starts the rebalance timeout of a member that must revoke partitions or rejoin, unless it is
    /// already running.
    void startRebalanceTimeout(ConsumerMember member, long nowMs) {
        if (member.revocationDeadlineMs == ConsumerMember.NEVER) {
            member.revocationDeadlineMs = nowMs + member.rebalanceTimeoutMs;
            wakeBy(member.revocationDeadlineMs);
        }
    }

    /// Cancels the member's rebalance timeout, unless it still has partitions to revoke.
    void maybeCancelRebalanceTimeout(ConsumerMember member) {
        if (member.pendingRevocation.isEmpty()) {
            member.revocationDeadlineMs = ConsumerMember.NEVER;
        }
    }

    private void wakeBy(long deadlineMs) {
        wakeAtMs = Math.min(wakeAtMs, deadlineMs);
    }

    long wakeAtMs() {
        return wakeAtMs;
    }

    /// Returns the members whose deadline has passed, and computes the next wake-up time.
    List<ConsumerMember> takeExpired(long nowMs) {
        wakeAtMs = ConsumerMember.NEVER;
        var expired =
                members.snapshot().stream().filter(member -> deadlineMs(member) <= nowMs).toList();
        members.all().stream()
                .mapToLong(MemberTimeouts::deadlineMs)
                .filter(deadlineMs -> deadlineMs > nowMs)
                .forEach(this::wakeBy);
        return expired;
    }

    private static long deadlineMs(ConsumerMember member) {
        return Math.min(member.sessionDeadlineMs, member.revocationDeadlineMs);
    }
}
