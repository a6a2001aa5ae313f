package io.moldau.broker.link.state;

import com.google.protobuf.ByteString;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ReplicationDefaults;
import io.moldau.broker.link.common.Hash;
import io.moldau.broker.link.source.TopicConfigs;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.codec.AccessCodec;
import io.moldau.proto.link.CopiedState;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.NullMarked;

/// The parts of a cluster's state. Each is sent only if it has changed.
@NullMarked
enum StatePart {
    TOPICS,
    ACLS,
    QUOTAS,
    USERS,
    /// Replaces [#USERS] where keys must not be sent. It has the salts, which SCRAM sends to any
    /// client (RFC 5802, section 7), and which show that a password has changed.
    USERS_WITHOUT_KEYS,
    RESOURCES,
    BROKERS;

    static List<StatePart> all(boolean withKeys) {
        return List.of(
                TOPICS, ACLS, QUOTAS, withKeys ? USERS : USERS_WITHOUT_KEYS, RESOURCES, BROKERS);
    }

    /// Returns the immutable objects on which [#encode] depends.
    List<Object> inputs(ClusterImage image, BrokerConfig config) {
        var parts = image.parts();
        return switch (this) {
            case TOPICS ->
                    List.of(
                            parts.topics(),
                            parts.configs(),
                            parts.trash(),
                            parts.deletedTopics(),
                            image.links().topics());
            case ACLS -> List.of(parts.acls());
            case QUOTAS -> List.of(parts.quotas());
            case USERS, USERS_WITHOUT_KEYS -> List.of(parts.users());
            case RESOURCES -> List.of(parts.configs());
            case BROKERS -> List.of(parts.configs(), parts.nodes(), parts.tokens(), config);
        };
    }

    ByteString encode(ClusterImage image, BrokerConfig config) {
        var state = CopiedState.newBuilder();
        switch (this) {
            case TOPICS -> addTopics(image, state);
            case ACLS ->
                    image.acls().sorted().forEach(acl -> state.addAcls(AccessCodec.encode(acl)));
            case QUOTAS -> state.addAllQuotas(AccessCodec.encode(image.quotas()));
            case USERS, USERS_WITHOUT_KEYS -> addUsers(image, state);
            case RESOURCES -> addResources(image, state);
            case BROKERS -> state.setBrokers(BrokerSettings.of(image, config));
        }
        return state.build().toByteString();
    }

    static ByteString digestOf(ByteString encoded) {
        return new Hash().add(encoded).toBytes();
    }

    private static void addTopics(ClusterImage image, CopiedState.Builder state) {
        for (var name : image.topicNames()) {
            var topic = image.topic(name);
            if (topic != null && !Topic.isInternal(name)) {
                state.addTopics(encode(topic, image));
            }
        }
        Stream.concat(
                        image.trash().topics().keySet().stream(),
                        image.parts().deletedTopics().ids().stream())
                .map(Uuid::toString)
                .sorted()
                .forEach(state::addDeletedTopicIds);
    }

    private static CopiedState.Topic encode(TopicImage topic, ClusterImage image) {
        var overrides = new TreeMap<>(image.configs(TopicConfigs.resourceOf(topic.name())));
        overrides.keySet().removeIf(TopicConfigs::namesBrokers);
        int factor =
                topic.partitions().stream()
                        .mapToInt(each -> each.targetReplicas().size())
                        .min()
                        .orElse(1);
        var encoded =
                CopiedState.Topic.newBuilder()
                        .setName(topic.name())
                        .setTopicId(topic.id().toString())
                        .setPartitionCount(topic.partitions().size())
                        .setReplicationFactor(factor)
                        .setDefaultMinIsr(ReplicationDefaults.minIsr(factor, image))
                        .putAllOverrides(overrides);
        var linked = image.links().topic(topic.name());
        if (linked != null && linked.getTopicId().equals(encoded.getTopicId())) {
            encoded.setSourceTopicId(linked.getSourceTopicId());
            overrides.forEach((name, value) -> {
                if (value.equals(linked.getDefaultOverridesMap().get(name))) {
                    encoded.addDefaultOverrides(name);
                }
            });
        }
        return encoded.build();
    }

    private void addUsers(ClusterImage image, CopiedState.Builder state) {
        for (var user : new TreeMap<>(image.users()).values()) {
            var encoded = AccessCodec.encode(user).toBuilder();
            if (this != USERS) {
                encoded.getCredentialsBuilderList()
                        .forEach(each -> each.clearStoredKey().clearServerKey());
            }
            state.addUsers(encoded);
        }
    }

    private static void addResources(ClusterImage image, CopiedState.Builder state) {
        ClusterState.resourcesOf(image).entrySet().stream()
                .sorted(
                        Map.Entry.comparingByKey(
                                Comparator.comparing(ConfigResource::type)
                                        .thenComparing(ConfigResource::name)))
                .forEach(each ->
                        state.addResourcesBuilder()
                                .setType(each.getKey().type().id())
                                .setName(each.getKey().name())
                                .putAllOverrides(new TreeMap<>(each.getValue())));
    }
}
