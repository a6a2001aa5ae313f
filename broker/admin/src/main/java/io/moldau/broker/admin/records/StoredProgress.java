package io.moldau.broker.admin.records;

import io.moldau.broker.acl.Resource;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.model.DeadLetterModel.DeadLetterEntry;
import io.moldau.broker.deadletter.DeadLetter;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// How far the dead letters of a share group were sent back, according to this node's metadata.
@NullMarked
public final class StoredProgress {

    private final ApiCall call;
    private final String progressGroup;
    private final boolean isVisible;

    StoredProgress(ApiCall call, String group) {
        this.call = call;
        this.progressGroup = DeadLetter.progressGroup(group);
        this.isVisible = !call.describable(ResourceType.GROUP, List.of(progressGroup)).isEmpty();
    }

    /// Returns null if the group has none.
    public static @Nullable String deadLetterTopic(ApiCall call, String group) {
        var name =
                call.image()
                        .configs(new ConfigResource(ConfigResource.Type.GROUP, group))
                        .getOrDefault(DeadLetter.TOPIC_CONFIG, "");
        return name.isBlank() ? null : name.strip();
    }

    /// Returns the first offset of a partition of the dead-letter topic that no redrive has
    /// handled.
    long next(TopicPartition partition) {
        var commit =
                call.cluster()
                        .offsets()
                        .get(progressGroup, partition.topic(), partition.partition());
        return commit == null ? 0 : commit.offset();
    }

    /// Throws unless the user may read the dead letters and perform `operation` on their progress.
    void authorize(AclOperation operation, ApiKeys key, String topic) {
        call.authorize(AclOperation.READ, Resource.topic(topic), ApiKeys.FETCH);
        call.authorize(operation, new Resource(ResourceType.GROUP, progressGroup), key);
    }

    DeadLetterEntry describe(DeadLetter letter) {
        var copy = letter.copy();
        var origin = letter.origin();
        return new DeadLetterEntry(
                copy.partition(),
                copy.offset(),
                copy.timestamp(),
                letter.group(),
                origin.partition().topic(),
                origin.partition().partition(),
                origin.offset(),
                letter.deliveryCount(),
                letter.cause(),
                letter.hasContent(),
                isVisible
                        && copy.offset()
                                < next(new TopicPartition(copy.topic(), copy.partition())));
    }
}
