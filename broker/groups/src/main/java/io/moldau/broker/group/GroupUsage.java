package io.moldau.broker.group;

import io.moldau.broker.group.common.GroupEntry;
import java.util.Collection;

/// The members of the groups that a node coordinates.
///
/// @param members includes member ids that were issued and not yet used
/// @param bytes the metadata and subscriptions of the members
public record GroupUsage(long members, long bytes) {
    static final GroupUsage NONE = new GroupUsage(0, 0);

    GroupUsage plus(GroupUsage other) {
        return new GroupUsage(members + other.members, bytes + other.bytes);
    }

    /// Must run on the serial executor of the entries' coordinator shard.
    static GroupUsage of(Collection<GroupEntry> entries) {
        return new GroupUsage(
                entries.stream().mapToLong(GroupEntry::memberCount).sum(),
                entries.stream().mapToLong(GroupEntry::memberBytes).sum());
    }
}
