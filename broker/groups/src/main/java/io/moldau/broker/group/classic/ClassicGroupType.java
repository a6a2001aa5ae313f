package io.moldau.broker.group.classic;

import io.moldau.broker.group.common.GroupContext;
import io.moldau.broker.group.common.GroupEntry;
import io.moldau.broker.group.common.GroupType;
import io.moldau.broker.group.common.GroupView;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.GroupImage;
import java.util.Collection;
import java.util.Map;
import java.util.function.Supplier;

/// The `classic` group type. A group that is not stored is restored as an empty classic group.
public final class ClassicGroupType implements GroupType {
    private final Supplier<ClassicGroupSettings> settings;

    public ClassicGroupType(Supplier<ClassicGroupSettings> settings) {
        this.settings = settings;
    }

    public ClassicGroupSettings settings() {
        return settings.get();
    }

    @Override
    public Collection<String> storedIds(ClusterImage image) {
        return image.groupIds();
    }

    @Override
    public boolean isStored(String groupId, ClusterImage image) {
        return image.group(groupId) != null;
    }

    @Override
    public boolean hasStoredMembers(String groupId, ClusterImage image) {
        var saved = image.group(groupId);
        return saved != null && !saved.members().isEmpty();
    }

    @Override
    public GroupView describeStored(String groupId, ClusterImage image) {
        var saved = image.group(groupId);
        return GroupView.stored(
                groupId, GroupView.CLASSIC, saved == null ? "" : saved.protocolType());
    }

    @Override
    public GroupEntry restore(
            String groupId, ClusterImage image, int coordinatorEpoch, GroupContext context) {
        var saved = image.group(groupId);
        long nowMs = context.nowMs();
        if (saved == null) {
            return new ClassicGroupEntry(
                    ClassicGroup.empty(groupId, settings(), nowMs),
                    coordinatorEpoch,
                    context,
                    settings);
        }
        context.recorder().onLoaded(groupId, saved.generation(), saved.members().size());
        return new ClassicGroupEntry(
                ClassicGroup.restored(saved, settings(), nowMs),
                coordinatorEpoch,
                context,
                settings);
    }

    /// Replaces a group of another type with a classic group, which is not saved yet.
    ///
    /// @param converted has no leader, so its members must rejoin
    /// @param generations the current generation of each member, by member id
    public ClassicGroupEntry replace(
            GroupEntry entry,
            GroupImage converted,
            Map<String, Integer> generations,
            GroupContext context) {
        var group = ClassicGroup.downgraded(converted, generations, settings(), context.nowMs());
        var successor = new ClassicGroupEntry(group, entry.coordinatorEpoch(), context, settings);
        context.runtime().replace(entry, successor);
        return successor;
    }
}
