package io.moldau.broker.group.common;

import io.moldau.metadata.GroupImage;
import java.util.List;

/// A snapshot of a group for DescribeGroups and ListGroups.
///
/// @param type `classic` or `consumer`, as in Kafka's tools
/// @param protocolName the assignor; valid only if `stable`
/// @param members their metadata and assignments are valid only if `stable`
public record GroupView(
        String groupId,
        String type,
        String state,
        String protocolType,
        String protocolName,
        boolean stable,
        List<GroupImage.Member> members) {

    public static final String CLASSIC = "classic";

    public boolean isClassic() {
        return type.equals(CLASSIC);
    }

    /// Describes a group that is not loaded, and therefore has no members.
    public static GroupView stored(String groupId, String type, String protocolType) {
        return new GroupView(groupId, type, "Empty", protocolType, "", false, List.of());
    }
}
