package io.moldau.chaos.differential;

/// The group member on whose behalf offsets are committed or fetched.
@FunctionalInterface
interface OffsetCommitter {
    /// A client that assigns partitions to itself.
    OffsetCommitter NONE = (_, _) -> new Identity("", -1, null);

    /// @param epoch the member epoch or the generation
    /// @param instanceId null for a dynamic member
    record Identity(String id, int epoch, String instanceId) {}

    Identity identity(SequenceState state, String group);

    /// @param offset is added to the member's generation
    static OffsetCommitter classic(String client, int offset) {
        return (state, group) -> {
            var member = state.member(group, client);
            return new Identity(member.id(), Math.max(-1, member.generation() + offset), null);
        };
    }

    /// @param offset is added to the member's epoch
    static OffsetCommitter consumer(String client, int offset) {
        return (state, group) -> {
            var member = state.consumers().get(group, client);
            return member.id().isEmpty()
                    ? NONE.identity(state, group)
                    : new Identity(
                            member.id(),
                            member.hasJoined()
                                    ? Math.max(0, member.epoch() + offset)
                                    : member.epoch(),
                            member.instanceId());
        };
    }
}
