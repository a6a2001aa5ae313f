package io.moldau.broker.group.consumer;

import io.moldau.broker.group.classic.ClassicGroupType;
import io.moldau.broker.group.classic.ClassicSubscriptions;
import io.moldau.broker.group.common.GroupContext;
import io.moldau.broker.group.common.GroupEntry;
import io.moldau.broker.group.common.GroupType;
import io.moldau.broker.group.common.GroupView;
import io.moldau.metadata.ClusterImage;
import java.util.Collection;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigResource;

/// The `consumer` group type (KIP-848).
public final class ConsumerGroupType implements GroupType {
    private final Supplier<ConsumerGroupSettings> defaults;
    private final Supplier<TopicsSnapshot> topics;
    private final ClassicGroupType classicType;

    /// @param classicType the type that a consumer group is downgraded to
    public ConsumerGroupType(
            Supplier<ConsumerGroupSettings> defaults,
            Supplier<TopicsSnapshot> topics,
            ClassicGroupType classicType) {
        this.defaults = defaults;
        this.topics = topics;
        this.classicType = classicType;
    }

    @Override
    public Collection<String> storedIds(ClusterImage image) {
        return image.consumerGroups().keySet();
    }

    @Override
    public boolean isStored(String groupId, ClusterImage image) {
        return image.consumerGroup(groupId) != null;
    }

    @Override
    public boolean hasStoredMembers(String groupId, ClusterImage image) {
        var saved = image.consumerGroup(groupId);
        return saved != null && !saved.members().isEmpty();
    }

    @Override
    public GroupView describeStored(String groupId, ClusterImage image) {
        return GroupView.stored(groupId, ConsumerGroupAdapter.TYPE, ClassicSubscriptions.CONSUMER);
    }

    @Override
    public GroupEntry restore(
            String groupId, ClusterImage image, int coordinatorEpoch, GroupContext context) {
        var saved = image.consumerGroup(groupId);
        long nowMs = context.nowMs();
        context.recorder().onLoaded(groupId, saved.epoch(), saved.members().size());
        var group = ConsumerGroup.restored(saved, settings(groupId, image), nowMs);
        return new ConsumerGroupEntry(group, coordinatorEpoch, context, this);
    }

    /// Returns the broker settings with the overrides of the group's configs.
    ConsumerGroupSettings settings(String groupId, ClusterImage image) {
        var groupConfigs = image.configs(new ConfigResource(ConfigResource.Type.GROUP, groupId));
        return groupConfigs.isEmpty() ? defaults.get() : defaults.get().withOverrides(groupConfigs);
    }

    TopicsSnapshot topics() {
        return topics.get();
    }

    ClassicGroupType classicType() {
        return classicType;
    }
}
