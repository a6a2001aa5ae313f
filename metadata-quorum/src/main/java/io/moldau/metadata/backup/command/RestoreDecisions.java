package io.moldau.metadata.backup.command;

import static io.moldau.metadata.backup.command.BackupOutcomes.done;
import static io.moldau.metadata.backup.command.BackupOutcomes.invalid;
import static io.moldau.metadata.backup.command.BackupOutcomes.stale;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.ImportEntry;
import io.moldau.metadata.MetadataCommand.LoadRestoredMetadata;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.ReplicaHealth;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.backup.Backups;
import io.moldau.metadata.decision.ConfigDecisions;
import io.moldau.metadata.decision.Decision;
import io.moldau.metadata.decision.ImportDecisions;
import io.moldau.metadata.decision.SchemaIdDecisions;
import io.moldau.metadata.decision.TopicDecisions;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.link.RewindTable;
import io.moldau.metadata.placement.LeaderChoice;
import io.moldau.metadata.share.ShareGroupImage;
import io.moldau.metadata.tier.KeyPrefixes;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.backup.BackupState;
import io.moldau.proto.backup.EndRestore;
import io.moldau.proto.backup.Inheritance;
import io.moldau.proto.backup.PublishTopics;
import io.moldau.proto.backup.Report;
import io.moldau.proto.backup.Restore;
import io.moldau.proto.backup.RestoreResult;
import io.moldau.proto.backup.RestoredPartition;
import io.moldau.proto.backup.RestoredTopic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// Applies the commands of restores; see `backup.proto`.
public final class RestoreDecisions {
    private RestoreDecisions() {}

    static Decision begin(Restore restore, ClusterImage image) {
        var backups = image.backups();
        var state = backups.state();
        if (state.getRestore().getId() == restore.getId()
                || state.getRestored().getId() == restore.getId()) {
            return Decision.done(image);
        }
        if (state.hasRestore()) {
            return invalid(
                    "Another restore is in progress. Wait for it; 'moldau backup list' shows its progress.",
                    image);
        }
        if (restore.getWholeCluster() && !isEmpty(image)) {
            return invalid(
                    "The cluster is not empty. Restore it into new data directories, or restore single topics with 'moldau backup restore'.",
                    image);
        }
        var source = restore.getSource();
        if (source.getClusterId().equals(image.clusterId())) {
            if (restore.getWholeCluster()) {
                return invalid(
                        "The cluster has the ID of the backup's cluster, and would change that cluster's objects. Use new data directories, and do not set moldau.cluster.id.",
                        image);
            }
            var obstacle = obstacleToOwnSource(restore, backups);
            if (obstacle != null) {
                return invalid("The backup %s %s".formatted(source.getBackupId(), obstacle), image);
            }
        }
        var obstacle = obstacleTo(restore, image);
        return obstacle != null
                ? invalid(obstacle, image)
                : done(
                        backups.with(
                                state.toBuilder()
                                        .setRestore(
                                                restore.toBuilder()
                                                        .clearReports()
                                                        .clearPublished())),
                        image);
    }

    /// Returns why a backup with this cluster's ID cannot be read, as the rest of a sentence.
    private static @Nullable String obstacleToOwnSource(Restore restore, Backups backups) {
        if (backups.isUnlisted(restore.getSource())) {
            return restore.getUnlisted()
                    ? null
                    : "is from an earlier cluster with this ID, and this feature level cannot restore it. Run 'moldau cluster upgrade finalize', or adopt it with 'moldau remote take-over'.";
        }
        var own = backups.byNumber().get(restore.getSource().getNumber());
        return switch (own == null ? Backup.State.DELETING : own.getState()) {
            case COMPLETE -> null;
            case PUBLISHING -> "is not complete yet. Repeat the command.";
            case DELETING, UNRECOGNIZED ->
                    "is being deleted. 'moldau backup list' shows the others.";
        };
    }

    /// Returns true if the cluster may be replaced by the content of a backup.
    public static boolean isEmpty(ClusterImage image) {
        return image.topics().stream().allMatch(TopicImage::internal)
                && image.trash().all().isEmpty()
                && image.groupCount() == 0
                && image.transactions().all().isEmpty()
                && image.schemas().schemas().isEmpty()
                && !wasRestored(image);
    }

    /// Returns true if a restore of the whole cluster has completed.
    public static boolean wasRestored(ClusterImage image) {
        return image.backups().state().hasOrigin();
    }

    static Decision reject(RestoreResult result, ClusterImage image) {
        var backups = image.backups();
        return backups.state().hasRestore() || !isEmpty(image) || result.getError().isEmpty()
                ? stale(image)
                : done(backups.with(backups.state().toBuilder().setRestored(result)), image);
    }

    /// Returns why the restore's topics cannot be created, or null if they can.
    public static @Nullable String obstacleTo(Restore restore, ClusterImage image) {
        for (var topic : restore.getTopicsList()) {
            var id = parse(topic.getTopicId());
            if (id == null
                    || image.trash().contains(id)
                    || topic.getPartitionsCount() == 0
                    || topic.getPartitionsList().stream()
                            .anyMatch(each -> each.getReplicasCount() == 0)) {
                return "The description of the topic '%s' is invalid.".formatted(topic.getName());
            }
            var rejection = TopicDecisions.checkNameAndId(topic.getName(), id, image);
            if (rejection != null) {
                return rejection.message();
            }
        }
        for (int nodeId : nodesOf(restore)) {
            if (image.node(nodeId) == null) {
                return "Node %s was removed from the cluster.".formatted(nodeId);
            }
        }
        return null;
    }

    private static @Nullable Uuid parse(String topicId) {
        try {
            return Uuid.fromString(topicId);
        } catch (RuntimeException _) {
            return null;
        }
    }

    private static SortedSet<Integer> nodesOf(Restore restore) {
        var nodes = new TreeSet<Integer>();
        restore.getTopicsList()
                .forEach(topic ->
                        topic.getPartitionsList()
                                .forEach(each -> nodes.addAll(each.getReplicasList())));
        return nodes;
    }

    /// Returns the nodes whose running process has not confirmed that it has its replicas.
    public static SortedSet<Integer> awaitedNodes(Restore restore, ClusterImage image) {
        var awaited = nodesOf(restore);
        for (var report : restore.getReportsList()) {
            var node = image.node(report.getNodeId());
            if (report.getComplete()
                    && node != null
                    && node.eligible()
                    && node.nodeEpoch() == report.getNodeEpoch()) {
                awaited.remove(node.id());
            }
        }
        return awaited;
    }

    static Decision report(Report command, ClusterImage image) {
        var restore = image.backups().restore();
        if (restore == null || restore.getId() != command.getSubject()) {
            return stale(image);
        }
        var reports = NodeReports.with(restore.getReportsList(), command.getReport());
        return done(
                image.backups()
                        .with(
                                image.backups().state().toBuilder()
                                        .setRestore(
                                                restore.toBuilder()
                                                        .clearReports()
                                                        .addAllReports(reports))),
                image);
    }

    public static Decision load(LoadRestoredMetadata command, ClusterImage image) {
        var restore = image.backups().restore();
        if (restore == null || restore.getId() != command.restoreId()) {
            return stale(image);
        }
        if (restore.getLoadsOffsets()) {
            return loadPositions(command, image);
        }
        if (!restore.getPublished() || !restore.getWholeCluster()) {
            return stale(image);
        }
        var edit = new ImageEdit(image);
        command.entries().forEach(entry -> ImportDecisions.load(entry, image, edit));
        return Decision.done(ConfigDecisions.afterLoad(image, edit.build()));
    }

    /// Creates a single topic together with its first positions, because a running consumer that
    /// found the topic without them would start at its end. Replaces no position.
    private static Decision loadPositions(LoadRestoredMetadata command, ClusterImage image) {
        var publish = PublishTopics.newBuilder().setRestoreId(command.restoreId()).build();
        var published = publish(publish, image);
        if (published.outcome() instanceof Outcome.Rejected) {
            return published;
        }
        var edit = new ImageEdit(published.image());
        for (var entry : command.entries()) {
            if (entry instanceof ImportEntry.ShareGroup(var group)
                    && isNew(group, published.image())) {
                ImportDecisions.load(entry, published.image(), edit);
            }
        }
        return Decision.done(edit.build());
    }

    private static boolean isNew(ShareGroupImage loaded, ClusterImage image) {
        var existing = image.shareGroups().group(loaded.groupId());
        return existing == null
                || loaded.topics().keySet().stream()
                        .allMatch(topicId ->
                                Collections.disjoint(
                                        loaded.partitions(topicId).keySet(),
                                        existing.partitions(topicId).keySet()));
    }

    static Decision publish(PublishTopics command, ClusterImage image) {
        var restore = image.backups().restore();
        if (restore == null || restore.getId() != command.getRestoreId()) {
            return stale(image);
        }
        if (restore.getPublished()) {
            return Decision.done(image);
        }
        if (!awaitedNodes(restore, image).isEmpty() || obstacleTo(restore, image) != null) {
            return stale(image);
        }
        var edit = new ImageEdit(image);
        if (restore.getWholeCluster()) {
            // The restored logs are not those that a rewind still had to truncate.
            edit.links(Links.of(command.getLinks()).with(RewindTable.EMPTY));
        }
        createTopics(restore, image, edit);
        var published = withoutImpairedInIsr(restore, edit.build());
        return Decision.done(
                isOwn(restore, image)
                        ? published
                        : SchemaIdDecisions.separate(published, List.of()));
    }

    /// Returns true if the backup is from this cluster, and not from an earlier one with its ID.
    public static boolean isOwn(Restore restore, ClusterImage image) {
        return restore.getSource().getClusterId().equals(image.clusterId())
                && !image.backups().isUnlisted(restore.getSource());
    }

    private static ClusterImage withoutImpairedInIsr(Restore restore, ClusterImage image) {
        if (!image.supports(FeatureLevel.IMPAIRMENTS_IN_RESTORES)) {
            return image;
        }
        var edit = new ImageEdit(image);
        restore.getTopicsList().stream()
                .map(topic -> Objects.requireNonNull(image.topic(topic.getName())))
                .map(topic -> TopicDecisions.withoutImpairedInIsr(topic, image))
                .filter(Objects::nonNull)
                .forEach(edit::put);
        return edit.build();
    }

    private static int firstLeader(List<Integer> replicas, ClusterImage image) {
        if (!image.supports(FeatureLevel.IMPAIRMENTS_IN_RESTORES)) {
            return replicas.getFirst();
        }
        var health = new ReplicaHealth(image.nodes(), null);
        return LeaderChoice.leader(replicas, replicas, _ -> true, health::severity).orElseThrow();
    }

    private static void createTopics(Restore restore, ClusterImage image, ImageEdit edit) {
        var state = image.backups().state().toBuilder();
        for (var topic : restore.getTopicsList()) {
            var id = Uuid.fromString(topic.getTopicId());
            var partitions = new ArrayList<PartitionImage>();
            for (var partition : topic.getPartitionsList()) {
                var replicas = List.copyOf(partition.getReplicasList());
                partitions.add(
                        new PartitionImage(
                                firstLeader(replicas, image),
                                topic.getLeaderEpoch(),
                                partition.getPartitionEpoch(),
                                replicas,
                                replicas,
                                List.of(),
                                List.of()));
            }
            edit.put(new TopicImage(id, topic.getName(), List.copyOf(partitions)))
                    .configs(
                            new ConfigResource(ConfigResource.Type.TOPIC, topic.getName()),
                            topic.getConfigsMap());
            if (topic.getPartitionsList().stream().anyMatch(RestoredPartition::hasTier)) {
                inherit(restore, topic, image.clusterId(), edit, state);
            }
        }
        edit.reserveProducerId(restore.getNextProducerId() - 1)
                .backups(
                        image.backups()
                                .with(state.setRestore(restore.toBuilder().setPublished(true))));
    }

    /// The segments keep their names under a new prefix, so their indexes stay valid.
    private static void inherit(
            Restore restore,
            RestoredTopic topic,
            String clusterId,
            ImageEdit edit,
            BackupState.Builder state) {
        var id = Uuid.fromString(topic.getTopicId());
        var logs = edit.tieredLogs().withEnabled(id, clusterId);
        var tiered = logs.topics().get(id);
        var inheritance =
                Inheritance.newBuilder()
                        .setTopicId(topic.getTopicId())
                        .setGeneration(tiered.generation())
                        .addAllEarlierSources(topic.getEarlierSourcesList())
                        .setSource(restore.getSource());
        for (int i = 0; i < topic.getPartitionsCount(); i++) {
            if (topic.getPartitions(i).hasTier()) {
                var log = topic.getPartitions(i).getTier();
                inheritance.setSourcePrefix(
                        KeyPrefixes.ofTopic(
                                restore.getSource().getClusterId(),
                                log.getTopicId(),
                                log.getGeneration()));
                tiered =
                        tiered.with(
                                log.toBuilder()
                                        .setTopicId(topic.getTopicId())
                                        .setGeneration(tiered.generation())
                                        .setPartition(i)
                                        .build());
            }
        }
        edit.tieredLogs(logs.with(tiered));
        state.addInheritances(inheritance);
    }

    static Decision end(EndRestore command, ClusterImage image) {
        var restore = image.backups().restore();
        if (restore == null || restore.getId() != command.getRestoreId()) {
            return stale(image);
        }
        if (restore.getPublished() != command.getError().isEmpty()) {
            return invalid(
                    restore.getPublished()
                            ? "The restore has already created its topics."
                            : "The restore has not created its topics yet.",
                    image);
        }
        var result =
                RestoreResult.newBuilder()
                        .setId(restore.getId())
                        .setSource(restore.getSource())
                        .setWholeCluster(restore.getWholeCluster())
                        .setEndedMs(command.getTimeMs())
                        .setError(command.getError());
        var state = image.backups().state().toBuilder().clearRestore().setRestored(result);
        if (restore.getWholeCluster() && restore.getPublished()) {
            state.setOrigin(restore.getSource());
        }
        var edit = new ImageEdit(image).backups(image.backups().with(state));
        // The nodes delete what they have downloaded. The topic IDs of a whole cluster are used
        // again by the next attempt, whose records must survive a return of the metadata to this
        // state.
        boolean reusesIds =
                restore.getWholeCluster() && image.supports(FeatureLevel.PLANNED_RESTORES);
        if (!restore.getPublished() && !reusesIds) {
            restore.getTopicsList()
                    .forEach(topic -> edit.markDeleted(Uuid.fromString(topic.getTopicId())));
        }
        return Decision.done(edit.build());
    }

    static Decision endInheritance(long generation, ClusterImage image) {
        var state = image.backups().state();
        var remaining =
                state.getInheritancesList().stream()
                        .filter(each -> each.getGeneration() != generation)
                        .toList();
        return done(
                image.backups()
                        .with(state.toBuilder().clearInheritances().addAllInheritances(remaining)),
                image);
    }
}
