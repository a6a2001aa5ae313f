package io.moldau.broker.group.common;

import io.moldau.metadata.ClusterImage;
import java.util.Collection;

/// A type of group, such as `classic` or `consumer`. The metadata image stores a group id under at
/// most one type. Methods without a [GroupContext] may be called from any thread.
public interface GroupType {
    /// Returns the ids of the stored groups of this type.
    Collection<String> storedIds(ClusterImage image);

    boolean isStored(String groupId, ClusterImage image);

    /// Returns false if the group is empty or is not stored under this type.
    boolean hasStoredMembers(String groupId, ClusterImage image);

    /// Describes a group that is not loaded, and therefore has no members.
    GroupView describeStored(String groupId, ClusterImage image);

    /// Loads a group. Its members keep their generation or epoch, and their sessions restart.
    GroupEntry restore(
            String groupId, ClusterImage image, int coordinatorEpoch, GroupContext context);
}
