package io.moldau.metadata.decision;

import static io.moldau.metadata.decision.Decision.done;
import static io.moldau.metadata.decision.Decision.rejected;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Applies configuration changes. The broker validates the values before it submits the command.
public final class ConfigDecisions {
    private static final Pattern COMMA = Pattern.compile("\\s*,\\s*");

    private ConfigDecisions() {}

    public static Decision alter(AlterConfigs command, ClusterImage image) {
        var rejection = checkResource(command.resource(), image);
        if (rejection != null) {
            return new Decision(image, rejection);
        }
        var before = image.configs(command.resource());
        Map<String, String> after = new HashMap<>();
        if (!command.replaceAll()) {
            after.putAll(before);
        }
        for (var change : command.changes()) {
            if (change.op() != MetadataCommand.ConfigOp.DELETE && change.value() == null) {
                return rejected(
                        image,
                        Errors.INVALID_CONFIG,
                        "No value was specified for %s.".formatted(change.name()));
            }
            applyChange(change, after);
        }
        if (after.equals(before)) {
            return done(image);
        }
        var changed = new ImageEdit(image).configs(command.resource(), after).build();
        return done(
                PartitionRules.differ(before, after)
                        ? reevaluatePartitions(changed, command.resource())
                        : changed);
    }

    /// Re-evaluates the affected partitions: a change of `min.insync.replicas` may clear the ELR or
    /// let an impaired replica leave the ISR, and enabling unclean leader election may elect a
    /// leader.
    private static ClusterImage reevaluatePartitions(ClusterImage image, ConfigResource resource) {
        if (resource.type() != ConfigResource.Type.TOPIC) {
            return reevaluateAll(image);
        }
        var topic = Objects.requireNonNull(image.topic(resource.name()));
        var changed = BulkPartitionUpdate.apply(topic, image, affectedIn(image), _ -> {});
        return changed == null ? image : new ImageEdit(image).put(changed).build();
    }

    /// Returns `after`, with its partitions re-evaluated if its cluster-wide config was loaded from
    /// a backup and has other values for them.
    public static ClusterImage afterLoad(ClusterImage before, ClusterImage after) {
        return after.supports(FeatureLevel.DERIVED_REPLICATION)
                        && PartitionRules.differ(
                                before.configs(PartitionRules.CLUSTER_DEFAULTS),
                                after.configs(PartitionRules.CLUSTER_DEFAULTS))
                ? reevaluateAll(after)
                : after;
    }

    static ClusterImage reevaluateAll(ClusterImage image) {
        return BulkPartitionUpdate.apply(image, affectedIn(image), _ -> {});
    }

    private static Predicate<PartitionImage> affectedIn(ClusterImage image) {
        return image.hasImpairedNodes() ? _ -> true : ConfigDecisions::isLeaderlessOrHasCandidates;
    }

    private static boolean isLeaderlessOrHasCandidates(PartitionImage partition) {
        return partition.leader() == PartitionImage.NO_LEADER
                || !partition.elr().isEmpty()
                || partition.comparison() != null;
    }

    private static Outcome.@Nullable Rejected checkResource(
            ConfigResource resource, ClusterImage image) {
        return switch (resource.type()) {
            case TOPIC -> checkTopic(resource.name(), image);
            case BROKER -> resource.isDefault() ? null : checkNode(resource.name(), image);
            case GROUP, CLIENT_METRICS -> null;
            case BROKER_LOGGER, UNKNOWN ->
                    new Outcome.Rejected(
                            Errors.INVALID_REQUEST,
                            "Configurations of resource type %s are not stored in the cluster metadata."
                                    .formatted(resource.type()));
        };
    }

    private static Outcome.@Nullable Rejected checkTopic(String topic, ClusterImage image) {
        return image.topic(topic) != null
                ? null
                : new Outcome.Rejected(
                        Errors.UNKNOWN_TOPIC_OR_PARTITION,
                        "The topic '%s' does not exist.".formatted(topic));
    }

    private static Outcome.@Nullable Rejected checkNode(String id, ClusterImage image) {
        return image.nodes().keySet().stream().map(Object::toString).anyMatch(id::equals)
                ? null
                : new Outcome.Rejected(
                        Errors.BROKER_ID_NOT_REGISTERED,
                        "No node with id %s is registered.".formatted(id));
    }

    private static void applyChange(ConfigChange change, Map<String, String> overrides) {
        switch (change.op()) {
            case SET -> overrides.put(change.name(), change.value());
            case DELETE -> overrides.remove(change.name());
            case APPEND -> {
                var items = splitList(overrides.getOrDefault(change.name(), change.fallback()));
                for (var item : splitList(change.value())) {
                    if (!items.contains(item)) {
                        items.add(item);
                    }
                }
                overrides.put(change.name(), String.join(",", items));
            }
            case SUBTRACT -> {
                var items = splitList(overrides.getOrDefault(change.name(), change.fallback()));
                items.removeAll(splitList(change.value()));
                overrides.put(change.name(), String.join(",", items));
            }
        }
    }

    private static List<String> splitList(@Nullable String list) {
        var items = new ArrayList<String>();
        if (list != null && !list.isBlank()) {
            items.addAll(COMMA.splitAsStream(list.strip()).toList());
        }
        return items;
    }
}
