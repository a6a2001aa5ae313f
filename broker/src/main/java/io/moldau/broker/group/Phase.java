package io.moldau.broker.group;

/// The phase of a classic group. Each phase holds only the fields that are valid in it.
///
/// - [Empty] to [Gathering]: the first member joins.
/// - [Gathering] to [Completing]: the delay elapses.
/// - [Completing] to [Stable]: the leader's assignment is saved.
/// - [Completing] or [Stable] to [Preparing]: a member joins, changes or leaves.
/// - [Preparing] to [Completing]: all members have rejoined, or the rebalance timeout elapses.
/// - [Gathering] or [Preparing] to [Empty]: no member is left.
sealed interface Phase {
    /// Returns Kafka's name for the state.
    String shownAs();

    /// The group has no members. It is retained for its committed offsets.
    record Empty() implements Phase {
        @Override
        public String shownAs() {
            return "Empty";
        }
    }

    /// The first rebalance of an empty group waits for further members, so that starting ten
    /// consumers does not cause ten rebalances (KIP-134).
    ///
    /// @param remainingMs how much longer new members may extend the delay
    /// @param newcomers whether a member has joined since the delay was started or last extended
    record Gathering(long sinceMs, long deadlineMs, long remainingMs, boolean newcomers)
            implements Phase {
        @Override
        public String shownAs() {
            return "PreparingRebalance";
        }

        Gathering joined() {
            return newcomers ? this : new Gathering(sinceMs, deadlineMs, remainingMs, true);
        }

        boolean prolongs() {
            return newcomers && remainingMs > 0;
        }

        Gathering prolonged(long nowMs, long delayMs) {
            long more = Math.min(delayMs, remainingMs);
            return new Gathering(sinceMs, nowMs + more, remainingMs - more, false);
        }
    }

    /// The members must rejoin. Dynamic members that have not rejoined by the deadline are removed.
    record Preparing(long sinceMs, long deadlineMs) implements Phase {
        @Override
        public String shownAs() {
            return "PreparingRebalance";
        }
    }

    /// The generation is formed and its leader computes the assignment.
    ///
    /// @param saveId the save that makes the assignment durable, or [#NOT_SAVING] until the leader
    ///     has sent it
    record Completing(long saveId) implements Phase {
        static final long NOT_SAVING = -1;

        @Override
        public String shownAs() {
            return "CompletingRebalance";
        }

        boolean saving() {
            return saveId != NOT_SAVING;
        }
    }

    /// The assignment is durable and available to all members.
    record Stable() implements Phase {
        @Override
        public String shownAs() {
            return "Stable";
        }
    }

    /// The group was deleted, unloaded or upgraded. A caller that still references it must look it
    /// up again.
    record Dead() implements Phase {
        @Override
        public String shownAs() {
            return "Dead";
        }
    }
}
