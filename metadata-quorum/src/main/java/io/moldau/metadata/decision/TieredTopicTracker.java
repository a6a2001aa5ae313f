package io.moldau.metadata.decision;

import static org.apache.kafka.common.config.TopicConfig.REMOTE_LOG_DELETE_ON_DISABLE_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG;

import io.moldau.env.Invariant;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.tier.TieredTopic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Keeps `TieredLogs` in step with the topics and their settings, whichever command changes them: a
/// topic is tiered while it has `remote.storage.enable=true` or is in the trash with it.
public final class TieredTopicTracker {
    private TieredTopicTracker() {}

    /// Returns the decision with the tiered topics updated, or a rejection if the command would
    /// delete remote records without `remote.log.delete.on.disable` (KIP-950).
    @SuppressWarnings("ReferenceEquality") // Unchanged structures are shared, not copied.
    public static Decision update(MetadataCommand command, ClusterImage before, Decision decision) {
        var after = decision.image();
        if ((after.parts().configs() == before.parts().configs() && after.trash() == before.trash())
                || !after.supports(FeatureLevel.TIERED_STORAGE)) {
            return decision;
        }
        var logs = after.tieredLogs();
        for (var tiered : noLongerTiered(before, after)) {
            var topic = after.topic(tiered.id());
            if (topic != null && !isSet(REMOTE_LOG_DELETE_ON_DISABLE_CONFIG, topic, after)) {
                return Decision.rejected(
                        before,
                        Errors.INVALID_CONFIG,
                        "Disabling tiered storage deletes the records of %s that are only in the object store. To do that, also set remote.log.delete.on.disable=true. To keep them and stop the uploads, set remote.log.copy.disable=true instead."
                                .formatted(topic.name()));
            }
            logs = logs.without(tiered, after.clusterId());
        }
        for (var topic : configuredTopics(command, before, after)) {
            if (isSet(REMOTE_LOG_STORAGE_ENABLE_CONFIG, topic, after)
                    && !logs.topics().containsKey(topic.id())) {
                logs = logs.withEnabled(topic.id(), after.clusterId());
            }
        }
        return logs == after.tieredLogs()
                ? decision
                : new Decision(new ImageEdit(after).tieredLogs(logs).build(), decision.outcome());
    }

    /// Examines only the topics that the command has changed.
    private static List<TieredTopic> noLongerTiered(ClusterImage before, ClusterImage after) {
        var tiered = after.tieredLogs().topics();
        if (tiered.isEmpty()) {
            return List.of();
        }
        var changed = new HashSet<Uuid>();
        tiered.forEachDifference(before.tieredLogs().topics(), (id, _, _) -> changed.add(id));
        after.trash()
                .topics()
                .forEachDifference(before.trash().topics(), (id, _, _) -> changed.add(id));
        after.parts()
                .topicsById()
                .forEachDifference(before.parts().topicsById(), (id, _, _) -> changed.add(id));
        for (var resource : after.configChangesSince(before)) {
            var topic = after.topic(resource.name());
            if (resource.type() == ConfigResource.Type.TOPIC && topic != null) {
                changed.add(topic.id());
            }
        }
        var ended = noLongerTiered(changed, after);
        if (Invariant.TEST_CHECKS) {
            Invariant.check(
                    ended.equals(noLongerTiered(tiered.keySet(), after)),
                    "an unchanged topic is no longer tiered");
        }
        return ended;
    }

    private static List<TieredTopic> noLongerTiered(Collection<Uuid> topicIds, ClusterImage image) {
        return topicIds.stream()
                .map(image.tieredLogs().topics()::get)
                .filter(Objects::nonNull)
                .filter(tiered -> {
                    var topic = image.topic(tiered.id());
                    return topic == null
                            ? !image.trash().contains(tiered.id())
                            : !isSet(REMOTE_LOG_STORAGE_ENABLE_CONFIG, topic, image);
                })
                .sorted(Comparator.comparingLong(TieredTopic::generation))
                .toList();
    }

    /// Returns the topics whose settings the command may have set, sorted by name.
    private static List<TopicImage> configuredTopics(
            MetadataCommand command, ClusterImage before, ClusterImage after) {
        var topics = new ArrayList<TopicImage>();
        if (command instanceof MetadataCommand.AlterConfigs alter
                && alter.resource().type() == ConfigResource.Type.TOPIC) {
            topics.add(after.topic(alter.resource().name()));
        }
        for (var change : after.topicChangesSince(before)) {
            if (change.after() != null) {
                topics.add(change.after());
            }
        }
        topics.sort(Comparator.comparing(TopicImage::name));
        return topics;
    }

    private static boolean isSet(String setting, TopicImage topic, ClusterImage image) {
        return isTrue(
                image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()))
                        .get(setting));
    }

    /// Returns true if the command sets `remote.storage.enable=true`.
    static boolean enables(MetadataCommand command) {
        if (command instanceof MetadataCommand.CreateTopic create) {
            return isTrue(create.configs().get(REMOTE_LOG_STORAGE_ENABLE_CONFIG));
        }
        return command instanceof MetadataCommand.AlterConfigs alter
                && alter.changes().stream()
                        .anyMatch(change ->
                                change.name().equals(REMOTE_LOG_STORAGE_ENABLE_CONFIG)
                                        && isTrue(change.value()));
    }

    private static boolean isTrue(@Nullable String value) {
        return value != null && Boolean.parseBoolean(value.trim());
    }
}
