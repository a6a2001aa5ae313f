package io.moldau.broker.group.common;

import io.moldau.metadata.ClusterImage;
import java.util.List;
import java.util.stream.Stream;

/// The group types that a coordinator supports. Thread-safe.
///
/// @param defaultType represents a group that is not stored, so its methods must accept such an id
public record GroupTypes(List<GroupType> all, GroupType defaultType) {
    /// Returns the type under which the group is stored, or the default type.
    public GroupType of(String groupId, ClusterImage image) {
        for (var type : all) {
            if (type.isStored(groupId, image)) {
                return type;
            }
        }
        return defaultType;
    }

    public boolean isStored(String groupId, ClusterImage image) {
        return of(groupId, image).isStored(groupId, image);
    }

    public Stream<String> storedIds(ClusterImage image) {
        return all.stream().flatMap(type -> type.storedIds(image).stream());
    }

    public Stream<String> idsWithMembers(ClusterImage image) {
        return all.stream()
                .flatMap(type ->
                        type.storedIds(image).stream()
                                .filter(id -> type.hasStoredMembers(id, image)));
    }
}
