package io.moldau.broker.group.share;

import io.moldau.metadata.PartitionId;
import io.moldau.metadata.share.ShareGroupImage;
import java.util.List;
import java.util.Set;

/// A snapshot of a share group for ShareGroupDescribe.
public record ShareGroupView(
        String groupId, String state, int epoch, int assignmentEpoch, List<Member> members) {
    public record Member(ShareGroupImage.Member image, int epoch, Set<PartitionId> assignment) {}
}
