package io.moldau.broker.group.common;

import com.google.protobuf.ByteString;
import io.moldau.metadata.GroupImage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A snapshot of a group for DescribeGroups and ListGroups.
///
/// @param type `classic`, `consumer`, `share` or `streams`, as in Kafka's tools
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

    /// Describes a member of a [HeartbeatGroup]. The describe request of the group's type returns
    /// its subscription and assignment.
    public static GroupImage.Member memberIdentity(
            String memberId,
            @Nullable String instanceId,
            String clientId,
            String clientHost,
            int rebalanceTimeoutMs) {
        return new GroupImage.Member(
                memberId,
                instanceId,
                clientId,
                clientHost,
                0,
                rebalanceTimeoutMs,
                ByteString.EMPTY,
                ByteString.EMPTY);
    }
}
