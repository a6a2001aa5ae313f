package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.format.ObjectSources;
import io.moldau.broker.backup.format.StoredBackup;
import io.moldau.broker.backup.work.BackupContext;
import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ForeignEpochs;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.decision.ClusterRecovery;
import io.moldau.metadata.decision.ReplicaLoadCounter;
import io.moldau.metadata.decision.TopicPlacement;
import io.moldau.proto.backup.PlannedLog;
import io.moldau.proto.backup.Restore;
import io.moldau.proto.backup.RestoredTopic;
import io.moldau.proto.backup.Source;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/// Assigns the partitions of a [ContentPlan] to the brokers of this cluster. Blocks.
public final class RestorePlanner {

    /// A restore begins with one command, which must fit into an entry of the quorum's log.
    private static final int PLAN_BYTES_MAX = 7 << 20;

    private final BackupContext context;
    private final RestoreRequest request;
    private final StoredBackup backup;
    private final ReplicaLoadCounter load = new ReplicaLoadCounter();

    /// The cluster with the topics that are planned so far.
    private ClusterImage image;

    private RestorePlanner(BackupContext context, RestoreRequest request, StoredBackup backup) {
        this.context = context;
        this.request = request;
        this.backup = backup;
        this.image = context.metadata().image();
    }

    /// Returns the restore to begin. Changes nothing.
    public static RestorePlan plan(BackupContext context, RestoreRequest request)
            throws IOException {
        var content =
                ContentPlanner.plan(
                        new RestoreSource(
                                context.storeAt(request.url()),
                                context.otherStores(),
                                context.keys().load(),
                                request.url().isEmpty()
                                        ? context.metadata().image().backups().corruptKeys()
                                        : Set.of()),
                        request,
                        new ContentPlanner.Target(
                                context.logConfigs(),
                                context.store() != null,
                                context.clock().wallMs()));
        var backup = content.backup();
        var planner = new RestorePlanner(context, request, backup);
        var source =
                Source.newBuilder()
                        .setUrl(request.url())
                        .setClusterId(backup.manifest().getClusterId())
                        .setBackupId(backup.id())
                        .setNumber(backup.manifest().getNumber());
        var restore =
                Restore.newBuilder()
                        .setId(Math.max(1, context.random().getAsLong() >>> 1))
                        .setBegunMs(context.clock().wallMs())
                        .setSource(source)
                        .setWholeCluster(request.isWholeCluster())
                        .setUntilMs(request.untilMs());
        // The producers of a single topic are foreign. Skipping their IDs may lead to the IDs with
        // which a recovery continues.
        if (!source.getClusterId().equals(planner.image.clusterId()) && request.isWholeCluster()) {
            restore.setNextProducerId(
                    backup.metadata().image().parts().nextProducerId()
                            + ClusterRecovery.PRODUCER_ID_INCREMENT);
        }
        for (var topic : content.topics()) {
            restore.addTopics(planner.plan(topic));
        }
        var warnings = new ArrayList<>(content.warnings());
        if (!request.isWholeCluster()) {
            planner.planPositions(restore, content.logs(), warnings);
        }
        var planned = restore.build();
        if (planned.getSerializedSize() > PLAN_BYTES_MAX) {
            throw new BackupException(
                    "The backup %s has too many partitions for one restore: their description has %s bytes, and the limit is %s. Restore its topics one by one with 'moldau backup restore'."
                            .formatted(backup.id(), planned.getSerializedSize(), PLAN_BYTES_MAX));
        }
        if (!request.choices().skipsSchemas()) {
            var schemas = SchemaRestore.commands(backup.metadata().image(), planned, planner.image);
            restore.setLoadsSchemas(!schemas.isEmpty() && !request.isWholeCluster());
        }
        SpaceCheck.ofNodes(context, planned, content.logs(), warnings);
        if (source.getClusterId().equals(planner.image.clusterId())
                && planner.image.backups().isUnlisted(planned.getSource())) {
            restore.setUnlisted(true);
            if (request.url().isEmpty()) {
                warnings.add(
                        "The backup is from an earlier cluster with this ID, so this one makes no backups and uploads nothing. If that cluster no longer runs, 'moldau remote take-over' adopts its backups.");
            }
        }
        return new RestorePlan(
                restore.build(), content.logs(), warnings, backup.metadata().image());
    }

    /// A topic that keeps its name gets the positions of its groups.
    private void planPositions(
            Restore.Builder restore, List<PlannedLog> logs, List<String> warnings) {
        var topic = restore.getTopics(0).toBuilder();
        if (!topic.getName().equals(request.selector().topic())) {
            return;
        }
        for (var log : logs) {
            topic.getPartitionsBuilder(log.getPartition())
                    .getRecordsBuilder()
                    .setStartOffset(log.getStartOffset())
                    .setEndOffset(log.getEndOffset());
        }
        if (new TopicPositions(backup, topic.build()).isEmpty()) {
            return;
        }
        if (image.supports(FeatureLevel.RESTORED_TOPIC_OFFSETS)) {
            restore.setTopics(0, topic).setLoadsOffsets(true);
        } else {
            warnings.add(
                    "The offsets of the groups that read %s are not restored, because the upgrade is not finalized. Before its consumers start, set them with 'moldau groups reset-offsets'."
                            .formatted(topic.getName()));
        }
    }

    /// A single topic gets a new ID, because the old one may still be in use or in the trash.
    private RestoredTopic plan(ContentPlan.Topic content) throws BackupException {
        var source = content.content().topic();
        var name = Objects.requireNonNullElse(request.newName(), source.name());
        var id = request.isWholeCluster() ? source.id() : newTopicId();
        if (image.topic(name) != null) {
            throw new BackupException(
                    "The topic '%s' exists. %s"
                            .formatted(
                                    name,
                                    request.isWholeCluster()
                                            ? "Restore the cluster into new data directories."
                                            : "Restore it under another name with --as, or delete it first."));
        }
        if (!request.isWholeCluster()
                && !image.supports(FeatureLevel.SCHEMA_VALIDATION)
                && content.configs().keySet().stream().anyMatch(ValidationRule::isSetting)) {
            throw new BackupException(
                    "The topic '%s' has settings for schema validation, which earlier versions would ignore. Upgrade every node and run 'moldau cluster upgrade finalize' first."
                            .formatted(name));
        }
        int lastEpoch =
                source.partitions().stream().mapToInt(PartitionImage::leaderEpoch).max().orElse(0);
        var topic =
                RestoredTopic.newBuilder()
                        .setName(name)
                        .setTopicId(id.toString())
                        .setSourceTopicId(source.id().toString())
                        .putAllConfigs(content.configs())
                        .setLeaderEpoch(Math.addExact(lastEpoch, ClusterRecovery.EPOCH_INCREMENT))
                        .setLinkCopy(
                                request.isWholeCluster()
                                        && backup.metadata().image().links().isCopy(source.name()));
        topic.addAllEarlierSources(ObjectSources.inBackup(backup, source, request.url()));
        var assignment = assign(name, id, source);
        for (int i = 0; i < content.partitions().size(); i++) {
            var partition =
                    content.partitions().get(i).toBuilder().addAllReplicas(assignment.get(i));
            if (request.isWholeCluster()) {
                partition.setPartitionEpoch(
                        ForeignEpochs.partitionEpochContinuing(
                                source.partitions().get(i), topic.getLeaderEpoch()));
            }
            topic.addPartitions(partition);
        }
        return topic.build();
    }

    /// Avoids the IDs that Kafka reserves, and those that look like an option.
    private Uuid newTopicId() {
        while (true) {
            var id = new Uuid(context.random().getAsLong(), context.random().getAsLong());
            if (!Uuid.RESERVED.contains(id) && !id.toString().startsWith("-")) {
                return id;
            }
        }
    }

    /// @param requested 0 for the replication factor in the backup
    static int replicasOf(TopicImage source, int requested, int brokers) {
        return requested > 0
                ? requested
                : Math.min(source.partitions().getFirst().targetReplicas().size(), brokers);
    }

    private List<List<Integer>> assign(String name, Uuid id, TopicImage source)
            throws BackupException {
        int replicas = replicasOf(source, request.replicationFactor(), image.brokers().size());
        var create =
                CreateTopic.withAutomaticPlacement(
                        name,
                        id,
                        source.partitions().size(),
                        (short) replicas,
                        Map.of(),
                        context.random().getAsLong());
        var assignment =
                ((CreateTopic) TopicPlacement.withAssignment(create, image, load)).assignment();
        if (assignment.isEmpty()) {
            throw new BackupException(
                    "The replicas of '%s' cannot be placed on %s brokers, because too few are running. Start more, or lower --replication-factor."
                            .formatted(name, replicas));
        }
        var partitions =
                assignment.stream()
                        .map(each -> PartitionImage.created(each.getFirst(), each, each))
                        .toList();
        image = new ImageEdit(image).put(new TopicImage(id, name, partitions)).build();
        return assignment;
    }
}
