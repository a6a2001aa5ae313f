package io.moldau.chaos.load;

import java.util.Set;

/// An event that one member of a group observed.
///
/// `timeMs` is the member's wall-clock time. Times are comparable because all members run on the
/// same machine.
public sealed interface MemberEvent {
    String member();

    long timeMs();

    /// The member's full assignment from now on.
    record Assigned(String member, long timeMs, Set<String> partitions) implements MemberEvent {}

    record Revoked(String member, long timeMs, Set<String> partitions) implements MemberEvent {}

    record Received(String member, long timeMs, String partition, long offset)
            implements MemberEvent {}

    /// The member committed `offset`, so all records below it have been processed.
    record Committed(String member, long timeMs, String partition, long offset)
            implements MemberEvent {}
}
