package io.moldau.broker.group.consumer;

import java.util.List;

/// Tracks the session deadlines and revocation deadlines of a consumer group's members.
final class Sessions {
    private final ConsumerMembers members;

    /// If a deadline is extended, the timer still fires early, which costs one scan of the members.
    private long wakeAtMs = ConsumerMember.NEVER;

    Sessions(ConsumerMembers members) {
        this.members = members;
    }

    /// Restarts the member's session timeout.
    void renew(ConsumerMember member, ConsumerGroupSettings settings, long nowMs) {
        member.sessionDeadlineMs = nowMs + member.sessionTimeoutMs(settings);
        wakeBy(member.sessionDeadlineMs);
    }

    /// Starts the rebalance timeout of a member that must revoke partitions or rejoin, unless it is
    /// already running.
    void awaitRelease(ConsumerMember member, long nowMs) {
        if (member.releaseDeadlineMs == ConsumerMember.NEVER) {
            member.releaseDeadlineMs = nowMs + member.rebalanceTimeoutMs;
            wakeBy(member.releaseDeadlineMs);
        }
    }

    /// Cancels the member's rebalance timeout, unless it still has partitions to revoke.
    void onFollowed(ConsumerMember member) {
        if (member.leaving.isEmpty()) {
            member.releaseDeadlineMs = ConsumerMember.NEVER;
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
                members.listed().stream().filter(member -> deadlineMs(member) <= nowMs).toList();
        members.all().stream()
                .mapToLong(Sessions::deadlineMs)
                .filter(deadlineMs -> deadlineMs > nowMs)
                .forEach(this::wakeBy);
        return expired;
    }

    private static long deadlineMs(ConsumerMember member) {
        return Math.min(member.sessionDeadlineMs, member.releaseDeadlineMs);
    }
}
