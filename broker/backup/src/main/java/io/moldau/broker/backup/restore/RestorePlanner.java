package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.format.BackupCheck;
import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.format.BackupSelector;
import io.moldau.broker.backup.format.KeyRing;
import io.moldau.broker.backup.format.StoredBackup;
import io.moldau.broker.backup.work.BackupContext;
import io.moldau.broker.objectstore.ObjectStore;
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
import io.moldau.proto.backup.Restore;
import io.moldau.proto.backup.RestoredTopic;
import io.moldau.proto.backup.Source;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/// Checks that a backup is whole, and assigns its partitions to the brokers of this cluster.
/// Blocks.
public final class RestorePlanner {
    private static final int PROBLEMS_SHOWN = 5;

    /// A restore begins with one command, which must fit into an entry of the quorum's log.
    private static final int PLAN_BYTES_MAX = 7 << 20;

    /// These name the old cluster's nodes.
    private static final Set<String> NODE_CONFIGS =
            Set.of(
                    "leader.replication.throttled.replicas",
                    "follower.replication.throttled.replicas");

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

    /// Reads the selected backup, and checks that the store lists the objects of its topics.
    public static StoredBackup open(ObjectStore store, BackupSelector selector, KeyRing keys)
            throws IOException {
        var backup = selector.read(store, keys);
        var check = new BackupCheck(backup);
        var problems = new ArrayList<String>();
        for (var topic : topicsOf(backup, selector)) {
            problems.addAll(check.findMissing(topic));
        }
        if (!problems.isEmpty()) {
            throw new BackupException(
                    "The backup %s is damaged. %s%s"
                            .formatted(
                                    backup.id(),
                                    String.join(
                                            " ",
                                            problems.subList(
                                                    0, Math.min(problems.size(), PROBLEMS_SHOWN))),
                                    problems.size() > PROBLEMS_SHOWN
                                            ? " 'moldau backup verify' lists all %s objects."
                                                    .formatted(problems.size())
                                            : ""));
        }
        return backup;
    }

    private static List<TopicImage> topicsOf(StoredBackup backup, BackupSelector selector) {
        return backup.topics().stream()
                .filter(topic -> selector.topic() == null || topic.name().equals(selector.topic()))
                .toList();
    }

    /// Returns the restore to begin. Changes nothing.
    public static Restore plan(BackupContext context, RestoreRequest request) throws IOException {
        var backup =
                open(context.storeAt(request.url()), request.selector(), context.keys().load());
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
        if (!source.getClusterId().equals(planner.image.clusterId())) {
            restore.setNextProducerId(
                    backup.metadata().image().parts().nextProducerId()
                            + ClusterRecovery.PRODUCER_ID_INCREMENT);
        }
        for (var topic : topicsOf(backup, request.selector())) {
            restore.addTopics(planner.plan(topic));
        }
        var planned = restore.build();
        if (planned.getSerializedSize() > PLAN_BYTES_MAX) {
            throw new BackupException(
                    "The backup %s has too many partitions for one restore: their description has %s bytes, and the limit is %s. Restore its topics one by one with 'moldau backup restore'."
                            .formatted(backup.id(), planned.getSerializedSize(), PLAN_BYTES_MAX));
        }
        return planned;
    }

    /// A single topic gets a new ID, because the old one may still be in use or in the trash.
    private RestoredTopic plan(TopicImage source) throws BackupException {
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
        var configs = configsOf(source);
        boolean inherits =
                Boolean.parseBoolean(
                                configs.getOrDefault(
                                                TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG, "")
                                        .strip())
                        && request.untilMs() <= 0;
        int lastEpoch =
                source.partitions().stream().mapToInt(PartitionImage::leaderEpoch).max().orElse(0);
        var topic =
                RestoredTopic.newBuilder()
                        .setName(name)
                        .setTopicId(id.toString())
                        .setSourceTopicId(source.id().toString())
                        .putAllConfigs(configs)
                        .setLeaderEpoch(Math.addExact(lastEpoch, ClusterRecovery.EPOCH_INCREMENT))
                        .setLinkCopy(
                                request.isWholeCluster()
                                        && backup.metadata().image().links().isCopy(source.name()));
        var assignment = assign(name, id, source);
        for (var log : backup.logsOf(source)) {
            var partition =
                    topic.addPartitionsBuilder().addAllReplicas(assignment.get(log.getPartition()));
            if (request.isWholeCluster() && image.supports(FeatureLevel.FOREIGN_EPOCHS)) {
                partition.setPartitionEpoch(
                        ForeignEpochs.partitionEpochContinuing(
                                source.partitions().get(log.getPartition()),
                                topic.getLeaderEpoch()));
            }
            if (inherits && log.hasTier()) {
                partition.setTier(log.getTier());
            }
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

    /// Where this cluster's defaults would delete other records than the old ones did, the old ones
    /// become settings of the topic.
    private Map<String, String> configsOf(TopicImage source) {
        var configs =
                new TreeMap<>(
                        backup.metadata()
                                .image()
                                .configs(
                                        new ConfigResource(
                                                ConfigResource.Type.TOPIC, source.name())));
        var defaults = context.topicDefaults();
        backup.manifest()
                .getTopicDefaultsMap()
                .forEach(
                        (name, value) -> {
                            if (!value.equals(defaults.get(name))) {
                                configs.putIfAbsent(name, value);
                            }
                        });
        configs.keySet().removeAll(NODE_CONFIGS);
        configs.putAll(request.configs());
        if (context.store() == null) {
            configs.keySet()
                    .removeIf(
                            name ->
                                    name.startsWith("remote.")
                                            || name.startsWith("local.retention."));
        }
        return configs;
    }

    private List<List<Integer>> assign(String name, Uuid id, TopicImage source)
            throws BackupException {
        int replicas =
                request.replicationFactor() > 0
                        ? request.replicationFactor()
                        : Math.min(
                                source.partitions().getFirst().targetReplicas().size(),
                                image.brokers().size());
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
