package io.moldau.metadata.streams.command;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand.ChangeStreamsGroup;
import io.moldau.metadata.decision.Decision;
import io.moldau.metadata.decision.GroupDecisions;
import io.moldau.metadata.streams.StreamsGroupImage;

/// Applies the changes that the coordinator of a streams group saves.
public final class StreamsGroupDecisions {
    private StreamsGroupDecisions() {}

    public static Decision decide(ChangeStreamsGroup command, ClusterImage image) {
        var groupId = command.change().groupId();
        var rejection = GroupDecisions.checkGroupId(groupId);
        if (rejection != null) {
            return new Decision(image, rejection);
        }
        var existing = image.streamsGroup(groupId);
        var before = existing == null ? StreamsGroupImage.empty(groupId) : existing;
        return Decision.done(new ImageEdit(image).put(before.with(command.change())).build());
    }
}
