package io.moldau.broker.group.classic;

/// The phase of a classic group. Each phase holds only the fields that are valid in it.
///
/// - [Empty] to [InitialRebalanceDelay]: the first member joins.
/// - [InitialRebalanceDelay] to [CompletingRebalance]: the delay elapses.
/// - [CompletingRebalance] to [Stable]: the leader's assignment is saved.
/// - [CompletingRebalance] or [Stable] to [PreparingRebalance]: a member joins, changes or leaves.
/// - [PreparingRebalance] to [CompletingRebalance]: all members have rejoined, or the rebalance
///   timeout elapses.
/// - [InitialRebalanceDelay] or [PreparingRebalance] to [Empty]: no member is left.
sealed interface ClassicGroupPhase {
    /// Returns Kafka's name for the state.
    default String stateName() {
        return switch (this) {
            case Empty _ -> "Empty";
            case InitialRebalanceDelay _, PreparingRebalance _ -> "PreparingRebalance";
            case CompletingRebalance _ -> "CompletingRebalance";
            case Stable _ -> "Stable";
            case Dead _ -> "Dead";
        };
    }

    /// The group has no members. It is retained for its committed offsets.
    record Empty() implements ClassicGroupPhase {}

    /// The first rebalance of an empty group waits for further members, so that starting ten
    /// consumers does not cause ten rebalances (KIP-134).
    ///
    /// @param remainingMs how much longer new members may extend the delay
    /// @param hasNewMembers whether a member has joined since the delay was started or last
    ///   extended
    record InitialRebalanceDelay(
            long sinceMs, long deadlineMs, long remainingMs, boolean hasNewMembers)
            implements ClassicGroupPhase {
        InitialRebalanceDelay withNewMember() {
            return hasNewMembers
                    ? this
                    : new InitialRebalanceDelay(sinceMs, deadlineMs, remainingMs, true);
        }

        boolean shouldExtend() {
            return hasNewMembers && remainingMs > 0;
        }

        InitialRebalanceDelay extended(long nowMs, long delayMs) {
            long extensionMs = Math.min(delayMs, remainingMs);
            return new InitialRebalanceDelay(
                    sinceMs, nowMs + extensionMs, remainingMs - extensionMs, false);
        }
    }

    /// The members must rejoin. Dynamic members that have not rejoined by the deadline are removed.
    record PreparingRebalance(long sinceMs, long deadlineMs) implements ClassicGroupPhase {}

    /// The generation is formed and its leader computes the assignment.
    ///
    /// @param saveId the save that makes the assignment durable, or [#NOT_SAVING] until the leader
    ///   has sent it
    record CompletingRebalance(long saveId) implements ClassicGroupPhase {
        static final long NOT_SAVING = -1;

        boolean isSaving() {
            return saveId != NOT_SAVING;
        }
    }

    /// The assignment is durable and available to all members.
    record Stable() implements ClassicGroupPhase {}

    /// The group was deleted, unloaded or upgraded. A caller that still references it must look it
    /// up again.
    record Dead() implements ClassicGroupPhase {}
}
