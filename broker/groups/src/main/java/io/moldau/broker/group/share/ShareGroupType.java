package io.moldau.broker.group.share;

import io.moldau.broker.group.common.GroupContext;
import io.moldau.broker.group.common.GroupEntry;
import io.moldau.broker.group.common.GroupType;
import io.moldau.broker.group.common.GroupView;
import io.moldau.metadata.ClusterImage;
import java.util.Collection;
import java.util.Objects;
import org.apache.kafka.common.config.ConfigResource;

/// The `share` group type (KIP-932). Thread-safe.
public final class ShareGroupType implements GroupType {
    /// The group type and the protocol type in ListGroups.
    public static final String NAME = "share";

    private volatile ShareGroupSettings defaults = ShareGroupSettings.DEFAULTS;

    /// Sets the settings of groups without overrides.
    public void reconfigure(ShareGroupSettings changed) {
        defaults = changed;
    }

    ShareGroupSettings settings(String groupId, ClusterImage image) {
        return defaults.withOverrides(
                image.configs(new ConfigResource(ConfigResource.Type.GROUP, groupId)));
    }

    @Override
    public Collection<String> storedIds(ClusterImage image) {
        return image.shareGroups().groups().keySet();
    }

    @Override
    public boolean isStored(String groupId, ClusterImage image) {
        return image.shareGroups().group(groupId) != null;
    }

    @Override
    public boolean hasStoredMembers(String groupId, ClusterImage image) {
        var saved = image.shareGroups().group(groupId);
        return saved != null && !saved.members().isEmpty();
    }

    @Override
    public GroupView describeStored(String groupId, ClusterImage image) {
        return GroupView.stored(groupId, NAME, NAME);
    }

    @Override
    public GroupEntry restore(
            String groupId, ClusterImage image, int coordinatorEpoch, GroupContext context) {
        var saved = Objects.requireNonNull(image.shareGroups().group(groupId));
        long nowMs = context.nowMs();
        context.recorder().onLoaded(groupId, saved.epoch(), saved.members().size());
        return new ShareGroupEntry(
                ShareGroup.restored(saved, image, settings(groupId, image), nowMs),
                coordinatorEpoch,
                context);
    }
}
