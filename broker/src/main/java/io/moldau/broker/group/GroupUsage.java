package io.moldau.broker.group;

import io.moldau.metadata.ClusterImage;
import java.util.Collection;

/// The members of the groups that a node coordinates.
///
/// @param members includes member ids that were issued and not yet used
/// @param bytes metadata and assignments of classic members
public record GroupUsage(long members, long bytes) {
    static final GroupUsage NONE = new GroupUsage(0, 0);

    /// Must run on the serial executor of the entries' coordinator shard.
    static GroupUsage of(Collection<GroupEntry> entries, ClusterImage image) {
        long members = 0;
        long bytes = 0;
        for (var entry : entries) {
            if (entry.group instanceof ClassicGroup classic) {
                members += classic.currentMembers().size() + classic.pendingMemberCount();
                bytes += classic.currentMembers().stream().mapToLong(GroupUsage::bytesOf).sum();
            } else {
                var saved = image.consumerGroup(entry.id());
                members += saved == null ? 0 : saved.members().size();
            }
        }
        return new GroupUsage(members, bytes);
    }

    private static long bytesOf(ClassicGroupMember member) {
        return member.assignment().size()
                + member.protocols().stream()
                        .mapToLong(protocol -> protocol.metadata().size())
                        .sum();
    }

    GroupUsage plus(GroupUsage other) {
        return new GroupUsage(members + other.members, bytes + other.bytes);
    }
}
