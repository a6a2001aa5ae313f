package io.moldau.broker.kafkaimport;

import static io.moldau.broker.kafkaimport.KafkaMetadata.inSync;
import static io.moldau.metadata.ImportOffer.isCoordinatorTopic;

import io.moldau.metadata.ImportEntry;
import io.moldau.metadata.ImportOffer;
import io.moldau.metadata.ImportedLogs;
import io.moldau.metadata.LogEnd;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.codec.ImportFileCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;

/// Reads the directories of a Kafka node into an [ImportPlan]. Writes nothing.
public final class ImportPlanner {
    private static final Pattern PARTITION = Pattern.compile("([a-zA-Z0-9._-]+)-([0-9]{1,9})");
    private static final Pattern NOT_IN_USE = Pattern.compile(".+-(delete|stray|future)");
    private static final int NAMED_PARTITIONS_MAX = 5;

    private final KafkaNode node;
    private final ImportPlan.Options options;
    private final long nowMs;
    private final KafkaMetadataLog log;
    private final KafkaMetadata metadata;
    private final SortedMap<String, TopicImage> topics;
    private final ImportFindings findings = new ImportFindings();
    private final Map<String, List<ImportEntry>> parts = new LinkedHashMap<>();
    private final Map<String, LogEnd> positions = new HashMap<>();
    private final List<ImportPlan.Replica> replicas = new ArrayList<>();
    private final Map<PartitionId, ImportedLogs.Log> logs = new HashMap<>();

    private ImportPlanner(KafkaNode node, ImportPlan.Options options, long nowMs)
            throws IOException {
        this.node = node;
        this.options = options;
        this.nowMs = nowMs;
        this.log = KafkaMetadataLog.read(node.metadataDirectory().metadataLog(), findings);
        this.metadata = log.metadata();
        this.topics = metadata.topics();
    }

    /// @throws ImportException if the directories cannot be interpreted. Other obstacles are in the
    ///   plan's findings.
    public static ImportPlan plan(KafkaNode node, ImportPlan.Options options, long nowMs)
            throws IOException {
        return new ImportPlanner(node, options, nowMs).plan();
    }

    private ImportPlan plan() throws IOException {
        checkCluster();
        addMetadata();
        var partitions = findPartitions();
        checkComplete(partitions);
        for (var partition : partitions.values()) {
            add(partition);
        }
        var candidates = candidates();
        var offer =
                new ImportOffer(
                        node.nodeId(),
                        node.hadCleanShutdown(),
                        Map.copyOf(positions),
                        requiredNodes(candidates),
                        candidates,
                        metadata.brokerEpochs(),
                        new ImportedLogs(logs, leaderless()));
        if (!ImportFileCodec.fits(offer)) {
            findings.reject(
                    "node " + node.nodeId(),
                    "the list of its replicas and their open transactions is too large: start Kafka and let the transactions end, or copy the cluster with moldau link");
        }
        return new ImportPlan(
                node,
                nowMs,
                initialNodes(),
                offer,
                parts,
                replicas,
                metadata.endpointsOf(node.nodeId()),
                findings);
    }

    private Set<PartitionId> leaderless() {
        var leaderless = new HashSet<PartitionId>();
        for (var topic : topics.values()) {
            for (int i = 0; i < topic.partitions().size(); i++) {
                if (topic.partitions().get(i).leader() == PartitionImage.NO_LEADER) {
                    leaderless.add(new PartitionId(topic.id(), i));
                }
            }
        }
        return leaderless;
    }

    private Set<Integer> initialNodes() {
        return options.absentNodes().isEmpty() ? Set.of() : Set.copyOf(present(log.voters()));
    }

    private void checkCluster() {
        var directory = node.metadataDirectory().metadataLog();
        if (metadata.isMigrating()) {
            throw new ImportException(
                    "the migration of this cluster from ZooKeeper mode to KRaft is not finalized: finalize it in Kafka first");
        }
        if (!metadata.hasMetadataVersion()) {
            throw new ImportException(
                    "%s has no metadata.version, so Kafka has never run on it or is older than 3.3: upgrade Kafka first, or copy the cluster with moldau link"
                            .formatted(directory));
        }
        if (options.absentNodes().contains(node.nodeId())) {
            throw new ImportException(
                    "--without-node names node %s, whose directories these are: name only nodes that are lost"
                            .formatted(node.nodeId()));
        }
        var known = new TreeSet<>(log.voters());
        known.addAll(metadata.brokerEpochs().keySet());
        topics.values()
                .forEach(topic ->
                        topic.partitions()
                                .forEach(partition -> known.addAll(partition.replicas())));
        for (int id : options.absentNodes()) {
            if (!known.contains(id)) { // Not rejected, because this node's metadata may be stale.
                findings.omit(
                        "node " + id,
                        "--without-node names it, but this node knows only the nodes %s: check the id"
                                .formatted(known));
            }
        }
    }

    private void addMetadata() {
        int lostVoters = log.voters().size() - present(log.voters()).size();
        if (lostVoters > log.voters().size() / 2) {
            findings.omit(
                    "the latest changes of the metadata",
                    "--without-node names a majority of the controllers %s, so the remaining nodes may lack committed changes: check the topics, configs and ACLs after the start"
                            .formatted(log.voters()));
        }
        var entries = new ArrayList<ImportEntry>();
        entries.add(new ImportEntry.NextProducerId(metadata.nextProducerId()));
        var imported = new TreeMap<>(topics);
        imported.remove(Topic.SHARE_GROUP_STATE_TOPIC_NAME); // Moldau has no such topic.
        imported.values().forEach(topic -> entries.add(new ImportEntry.Topic(topic)));
        var configs = new HashMap<>(metadata.configs());
        configs.keySet()
                .removeIf(resource ->
                        resource.type() == ConfigResource.Type.TOPIC
                                && !imported.containsKey(resource.name()));
        entries.addAll(new ConfigImporter(options.ignoredSettings(), findings).entries(configs));
        entries.addAll(metadata.security().entries(findings));
        parts.put(ImportOffer.METADATA, entries);
        positions.put(ImportOffer.METADATA, log.position());
    }

    /// Returns all replicas on disk, by directory name. This node's metadata may be stale or have
    /// uncommitted changes, so it does not select them. The node sets those aside that the latest
    /// metadata does not assign to it.
    private SortedMap<String, KafkaPartition> findPartitions() throws IOException {
        var found = new TreeMap<String, KafkaPartition>();
        for (var directory : node.directories()) {
            for (var name : KafkaLogFiles.names(directory.root())) {
                var path = directory.root().resolve(name);
                var parsed = PARTITION.matcher(name);
                if (!Files.isDirectory(path) || name.equals(KafkaLogDirectory.METADATA_LOG)) {
                    continue;
                }
                if (NOT_IN_USE.matcher(name).matches()) {
                    findings.omit(
                            "directory " + path,
                            "Kafka was deleting it, was still copying it from another disk, or had set it aside");
                } else if (parsed.matches()) {
                    var partition =
                            new TopicPartition(parsed.group(1), Integer.parseInt(parsed.group(2)));
                    var files = KafkaLogFiles.names(path);
                    var other =
                            found.put(name, new KafkaPartition(directory, partition, path, files));
                    if (other != null) {
                        findings.reject(
                                "partition " + partition,
                                "it is in both %s and %s: remove the copy that Kafka did not use"
                                        .formatted(other.path(), path));
                    }
                }
            }
        }
        return found;
    }

    /// An in-sync replica without its directory would become the leader with an empty log. It is
    /// acceptable only if it is assigned to one of these directories: Kafka had not created it yet.
    private void checkComplete(Map<String, KafkaPartition> found) {
        var directoryIds = node.directories().stream().map(KafkaLogDirectory::directoryId).toList();
        var missing = new ArrayList<String>();
        for (var topic : topics.values()) {
            for (int i = 0; i < topic.partitions().size(); i++) {
                var name = topic.name() + '-' + i;
                if (inSync(topic.partitions().get(i)).contains(node.nodeId())
                        && !found.containsKey(name)) {
                    var assigned = metadata.directoryOf(topic.id(), i, node.nodeId());
                    boolean isNew = topic.partitions().get(i).leaderEpoch() == 0;
                    if (!isNew
                            || assigned.equals(Uuid.ZERO_UUID)
                            || !directoryIds.contains(assigned)) {
                        missing.add(name);
                    }
                }
            }
        }
        if (!missing.isEmpty()) {
            var named = String.join(", ", missing.stream().limit(NAMED_PARTITIONS_MAX).toList());
            findings.reject(
                    missing.size() == 1
                            ? "partition " + named
                            : "%s partitions, such as %s".formatted(missing.size(), named),
                    "node %s has an in-sync replica that is in none of the directories: name all of Kafka's log.dirs in --from or, if a disk is lost, run Kafka once without it"
                            .formatted(node.nodeId()));
        }
    }

    private void add(KafkaPartition partition) throws IOException {
        var topic = partition.partition().topic();
        int errors = findings.errors().size();
        partition.check(mayBeCompacted(partition), findings);
        if (findings.errors().size() > errors) {
            return;
        }
        if (isCoordinatorTopic(topic)) {
            var coordinator =
                    switch (topic) {
                        case Topic.GROUP_METADATA_TOPIC_NAME -> new ConsumerOffsetsLog(nowMs);
                        case Topic.SHARE_GROUP_STATE_TOPIC_NAME -> new ShareStateLog();
                        default -> new TransactionStateLog();
                    };
            var part = ImportOffer.partOf(partition.partition());
            positions.put(part, coordinator.read(partition));
            parts.put(part, coordinator.entries(findings));
            if (!topic.equals(Topic.GROUP_METADATA_TOPIC_NAME)) {
                return; // Its records are not transactional.
            }
        }
        var topicId = partition.topicId();
        if (topicId.equals(Uuid.ZERO_UUID) && topics.containsKey(topic)) {
            topicId = topics.get(topic).id();
        }
        if (topicId.equals(Uuid.ZERO_UUID)) {
            findings.omit("directory " + partition.path(), "it belongs to no topic");
            return;
        }
        boolean isCompacted = mayBeCompacted(partition);
        var tail = KafkaLogTail.read(partition, isCompacted);
        logs.put(new PartitionId(topicId, partition.partition().partition()), tail.describe());
        var torn = tail.tornTail();
        if (torn != null && !torn.isUnwritten()) {
            findings.omit(
                    "the end of partition " + partition.partition(),
                    "%s has an invalid, unflushed batch at byte %s (%s), at which Kafka would also truncate it"
                            .formatted(torn.file(), torn.position(), torn.reason()));
        }
        if (!isCoordinatorTopic(topic)) {
            replicas.add(
                    new ImportPlan.Replica(partition, topicId, partition.files(torn), isCompacted));
        }
    }

    /// The broker's default policy is not known here, but the cleaner's checkpoint shows its
    /// effect.
    private boolean mayBeCompacted(KafkaPartition partition) {
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, partition.partition().topic());
        var overrides = metadata.configs().getOrDefault(topic, new TreeMap<>());
        var policy = overrides.getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, "");
        return policy.contains(TopicConfig.CLEANUP_POLICY_COMPACT)
                || partition.directory().cleanedUpTo().containsKey(partition.partition());
    }

    private List<Integer> present(List<Integer> nodes) {
        return nodes.stream().filter(id -> !options.absentNodes().contains(id)).toList();
    }

    private Map<String, List<Integer>> candidates() {
        var candidates = new HashMap<String, List<Integer>>();
        for (var topic : topics.values()) {
            for (int i = 0; i < topic.partitions().size(); i++) {
                var name = new TopicPartition(topic.name(), i);
                var partition = topic.partitions().get(i);
                var nodes = present(inSync(partition));
                if (nodes.isEmpty() && !inSync(partition).isEmpty()) {
                    findings.omit(
                            "the latest records of partition " + name,
                            "its in-sync replicas are all on nodes that --without-node names, so "
                                    + consequence(name, partition));
                }
                nodes = nodes.isEmpty() ? present(partition.replicas()) : nodes;
                if (isCoordinatorTopic(topic.name()) && !nodes.isEmpty()) {
                    candidates.put(ImportOffer.partOf(name), nodes);
                }
            }
        }
        return Map.copyOf(candidates);
    }

    /// Describes what happens to a partition whose in-sync replicas are all lost.
    private String consequence(TopicPartition name, PartitionImage partition) {
        boolean isCoordinator = isCoordinatorTopic(name.topic());
        if (isCoordinator && !present(partition.replicas()).isEmpty()) {
            return "its state is loaded from a replica that was not in sync";
        }
        if (name.topic().equals(Topic.SHARE_GROUP_STATE_TOPIC_NAME)) {
            return "some share partitions lose their state: set their start offsets with kafka-share-groups --reset-offsets";
        }
        if (isCoordinator || partition.replicas().size() == 1) {
            return "it is offline until node %s is started again"
                    .formatted(partition.replicas().getFirst());
        }
        return "it is offline until you elect another replica: kafka-leader-election --bootstrap-server HOST:PORT --election-type unclean --topic %s --partition %s"
                .formatted(name.topic(), name.partition());
    }

    private List<Integer> requiredNodes(Map<String, List<Integer>> candidates) {
        var nodes = new TreeSet<>(present(log.voters()));
        candidates.values().forEach(nodes::addAll);
        for (var topic : topics.values()) {
            topic.partitions().forEach(partition -> nodes.addAll(present(inSync(partition))));
        }
        return List.copyOf(nodes);
    }
}
