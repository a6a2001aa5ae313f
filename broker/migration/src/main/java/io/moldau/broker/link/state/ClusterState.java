package io.moldau.broker.link.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.metadata.Acls;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaKey;
import io.moldau.metadata.UserImage;
import io.moldau.metadata.codec.AccessCodec;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.CopiedState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The state of one cluster that a pair copies or compares. Immutable, and must not be logged.
///
/// @param topics by name, without the internal ones
/// @param users their credentials have keys only if the sender has included them
/// @param resources the settings of groups and client metrics subscriptions
@NullMarked
record ClusterState(
        NavigableMap<String, CopiedState.Topic> topics,
        Set<String> deletedTopicIds,
        Set<AclBinding> acls,
        Map<QuotaEntity, Map<QuotaKey, Double>> quotas,
        NavigableMap<String, UserImage> users,
        Map<ConfigResource, Map<String, String>> resources,
        CopiedState.Brokers brokers) {

    /// Returns the state of this cluster.
    static ClusterState of(LinkContext link) throws LinkException {
        var image = link.image();
        var config = link.settings().get();
        return decode(
                StatePart.all(true).stream().map(part -> part.encode(image, config)).toList());
    }

    static ClusterState decode(List<ByteString> parts) throws LinkException {
        CopiedState state;
        try {
            state = CopiedState.parseFrom(ByteString.copyFrom(parts));
        } catch (InvalidProtocolBufferException _) {
            throw new LinkException("the other cluster has sent a malformed state");
        }
        var topics = new TreeMap<String, CopiedState.Topic>();
        state.getTopicsList().forEach(topic -> topics.put(topic.getName(), topic));
        var users = new TreeMap<String, UserImage>();
        state.getUsersList().forEach(user -> users.put(user.getName(), AccessCodec.decode(user)));
        var resources = new HashMap<ConfigResource, Map<String, String>>();
        for (var each : state.getResourcesList()) {
            var type = ConfigResource.Type.forId((byte) each.getType());
            resources.put(new ConfigResource(type, each.getName()), each.getOverridesMap());
        }
        return new ClusterState(
                topics,
                new HashSet<>(state.getDeletedTopicIdsList()),
                state.getAclsList().stream().map(AccessCodec::decode).collect(Collectors.toSet()),
                AccessCodec.decode(state.getQuotasList()),
                users,
                resources,
                state.getBrokers());
    }

    static Map<ConfigResource, Map<String, String>> resourcesOf(ClusterImage image) {
        return image.configResources().stream()
                .filter(each ->
                        each.type() == ConfigResource.Type.GROUP
                                || each.type() == ConfigResource.Type.CLIENT_METRICS)
                .collect(Collectors.toMap(each -> each, image::configs));
    }

    static String describe(ConfigResource resource) {
        return (resource.type() == ConfigResource.Type.GROUP
                        ? "the group "
                        : "the client metrics subscription ")
                + resource.name();
    }

    /// Returns the topic that has the same records as one of the other cluster, or null.
    CopiedState.@Nullable Topic counterpartOf(String name, String topicId, String sourceTopicId) {
        var topic = topics.get(name);
        return topic != null
                        && Pairs.areCounterparts(
                                topicId,
                                sourceTopicId,
                                topic.getTopicId(),
                                topic.getSourceTopicId())
                ? topic
                : null;
    }

    CopiedState.@Nullable Topic counterpartOf(CopiedState.Topic other) {
        return counterpartOf(other.getName(), other.getTopicId(), other.getSourceTopicId());
    }

    Acls indexedAcls() {
        return Acls.EMPTY.plusAll(acls);
    }

    @Override
    public String toString() {
        return "ClusterState[%s topics]".formatted(topics.size());
    }
}
