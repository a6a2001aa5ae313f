package io.moldau.broker.limits;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.TopicImage;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.NullMarked;

/// Counts the state to which the limits of the cluster apply.
@NullMarked
public final class StateCounts {
    /// The limits that [LimitedStore] checks for each command.
    static final Map<ResourceLimit, ToLongFunction<ClusterImage>> IN_IMAGE =
            Map.of(
                    ResourceLimit.TOPICS, StateCounts::userTopics,
                    ResourceLimit.PARTITIONS, image -> image.partitionCounts().total(),
                    ResourceLimit.TRANSACTIONAL_IDS, image -> image.transactions().all().size(),
                    ResourceLimit.ACLS, image -> image.acls().size(),
                    ResourceLimit.USERS, image -> image.users().size(),
                    ResourceLimit.TOKENS, image -> image.tokens().size(),
                    ResourceLimit.QUOTAS, image -> image.quotas().size(),
                    ResourceLimit.CONFIG_RESOURCES,
                            image ->
                                    (long) image.configCount(ConfigResource.Type.GROUP)
                                            + image.configCount(
                                                    ConfigResource.Type.CLIENT_METRICS));

    /// @param type of the resources whose names tell which clients are responsible; `UNKNOWN` if
    ///   there are none
    public record Count(String setting, long used, long limit, ResourceType type) {}

    private StateCounts() {}

    /// Takes time in proportion to the number of groups.
    public static List<Count> of(MetadataStore store, BrokerConfig config) {
        var image = store.image();
        var used = new EnumMap<ResourceLimit, Long>(ResourceLimit.class);
        IN_IMAGE.forEach((limit, counter) -> used.put(limit, counter.applyAsLong(image)));
        used.put(ResourceLimit.GROUPS, groups(store));
        used.put(ResourceLimit.OFFSETS, store.offsets().count());
        var counts = new ArrayList<Count>();
        used.forEach((limit, value) ->
                counts.add(
                        new Count(
                                limit.settingName(), value, limit.valueIn(config), typeOf(limit))));
        return counts;
    }

    private static ResourceType typeOf(ResourceLimit limit) {
        return switch (limit) {
            case TOPICS, PARTITIONS -> ResourceType.TOPIC;
            case GROUPS, OFFSETS -> ResourceType.GROUP;
            case TRANSACTIONAL_IDS -> ResourceType.TRANSACTIONAL_ID;
            default -> ResourceType.UNKNOWN;
        };
    }

    /// Returns the topics, the groups that have offsets, or the transactional ids.
    public static Stream<String> names(ResourceType type, MetadataStore store) {
        var image = store.image();
        return switch (type) {
            case TOPIC ->
                    image.topics().stream()
                            .filter(topic -> !topic.internal())
                            .map(TopicImage::name);
            case GROUP -> store.offsets().groups().stream();
            case TRANSACTIONAL_ID ->
                    image.transactions().all().stream().map(each -> each.transactionalId());
            default -> Stream.empty();
        };
    }

    /// Includes the groups that have only offsets.
    static long groups(MetadataStore store) {
        var image = store.image();
        return image.groupCount()
                + store.offsets().groups().stream().filter(id -> !image.hasGroup(id)).count();
    }

    /// The first group or transaction must not take the place of a user's topic.
    private static long userTopics(ClusterImage image) {
        return image.topics().size()
                - Stream.of(
                                Topic.GROUP_METADATA_TOPIC_NAME,
                                Topic.TRANSACTION_STATE_TOPIC_NAME,
                                Topic.SHARE_GROUP_STATE_TOPIC_NAME)
                        .map(image::topic)
                        .filter(Objects::nonNull)
                        .count();
    }
}
