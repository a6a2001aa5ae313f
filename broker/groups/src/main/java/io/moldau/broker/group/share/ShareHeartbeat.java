package io.moldau.broker.group.share;

import io.moldau.metadata.share.ShareGroupImage;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A ShareGroupHeartbeat request.
///
/// @param rackId null if it is unchanged
/// @param topics the subscription; null if it is unchanged
public record ShareHeartbeat(
        String memberId,
        int memberEpoch,
        @Nullable String rackId,
        @Nullable List<String> topics,
        String clientId,
        String clientHost) {
    public static final int JOINING = 0;
    public static final int LEAVING = -1;

    /// Returns the member with the fields that this heartbeat sets.
    ///
    /// @param before null if the member is new
    ShareGroupImage.Member applyTo(ShareGroupImage.@Nullable Member before) {
        var topicsBefore = before == null ? List.<String>of() : before.topics();
        return new ShareGroupImage.Member(
                memberId,
                rackId == null && before != null ? before.rackId() : rackId,
                clientId,
                clientHost,
                topics == null ? topicsBefore : List.copyOf(new TreeSet<>(topics)));
    }
}
