package io.moldau.broker.group.streams;

import io.moldau.broker.group.classic.ClassicGroupType;
import io.moldau.broker.group.common.GroupContext;
import io.moldau.broker.group.common.GroupEntry;
import io.moldau.broker.group.common.GroupType;
import io.moldau.broker.group.common.GroupView;
import io.moldau.metadata.ClusterImage;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/// The `streams` group type (KIP-1071). Thread-safe.
public final class StreamsGroupType implements GroupType {
    private final ClassicGroupType classicType;
    private final LongAdder rebalances = new LongAdder();
    private final ReportedOffsetBudget offsetBudget = new ReportedOffsetBudget();
    private volatile StreamsGroupSettings defaults = StreamsGroupSettings.defaults();

    /// @param classicType the type that an empty streams group can be converted to
    public StreamsGroupType(ClassicGroupType classicType) {
        this.classicType = classicType;
    }

    /// Sets the broker's settings, which apply from each group's next heartbeat on.
    public void reconfigure(StreamsGroupSettings changed) {
        defaults = changed;
    }

    /// Returns the number of rebalances of all streams groups since this node started.
    public long rebalanceCount() {
        return rebalances.sum();
    }

    /// Returns empty if the entry has another type. Must be called on its serial executor.
    public static Optional<StreamsGroupView> describe(GroupEntry entry) {
        return entry instanceof StreamsGroupEntry streams && !streams.group().isDead()
                ? Optional.of(streams.group().describe())
                : Optional.empty();
    }

    @Override
    public Collection<String> storedIds(ClusterImage image) {
        return image.streamsGroups().keySet();
    }

    @Override
    public boolean isStored(String groupId, ClusterImage image) {
        return image.streamsGroup(groupId) != null;
    }

    @Override
    public boolean hasStoredMembers(String groupId, ClusterImage image) {
        var saved = image.streamsGroup(groupId);
        return saved != null && !saved.members().isEmpty();
    }

    @Override
    public GroupView describeStored(String groupId, ClusterImage image) {
        return GroupView.stored(groupId, StreamsGroup.TYPE, StreamsGroup.TYPE);
    }

    @Override
    public GroupEntry restore(
            String groupId, ClusterImage image, int coordinatorEpoch, GroupContext context) {
        var saved = image.streamsGroup(groupId);
        long nowMs = context.nowMs();
        context.recorder().onLoaded(groupId, saved.header().epoch(), saved.members().size());
        var group =
                StreamsGroup.restored(
                        saved, partitionCounts(image), settings(groupId, image), nowMs);
        return new StreamsGroupEntry(group, coordinatorEpoch, context, this);
    }

    /// Returns the broker settings with the overrides of the group's configs.
    StreamsGroupSettings settings(String groupId, ClusterImage image) {
        return defaults.withOverrides(
                image.configs(new ConfigResource(ConfigResource.Type.GROUP, groupId)));
    }

    static ToIntFunction<String> partitionCounts(ClusterImage image) {
        return name -> {
            var topic = image.topic(name);
            return topic == null ? 0 : topic.partitions().size();
        };
    }

    static Function<String, Uuid> topicIds(ClusterImage image) {
        return name -> {
            var topic = image.topic(name);
            return topic == null ? Uuid.ZERO_UUID : topic.id();
        };
    }

    public ReportedOffsetBudget offsetBudget() {
        return offsetBudget;
    }

    ClassicGroupType classicType() {
        return classicType;
    }

    void countRebalances(int count) {
        rebalances.add(count);
    }
}
