package io.moldau.metadata.decision;

import static io.moldau.metadata.PartitionImage.NO_LEADER;
import static io.moldau.metadata.decision.Decision.done;
import static io.moldau.metadata.decision.Decision.rejected;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.DecidedTransaction;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.ImportCommand;
import io.moldau.metadata.ImportCommand.LoadImportChunk;
import io.moldau.metadata.ImportCommand.OfferImport;
import io.moldau.metadata.ImportEntry;
import io.moldau.metadata.ImportImage;
import io.moldau.metadata.ImportOffer;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.share.ShareGroupImage;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;

/// Applies the steps of an import from Kafka; see [ImportImage].
public final class ImportDecisions {
    private ImportDecisions() {}

    public static Decision decide(ImportCommand command, ClusterImage image) {
        return switch (command) {
            case OfferImport(var offer) -> offer(offer, image);
            case LoadImportChunk chunk -> load(chunk, image);
        };
    }

    private static Decision offer(ImportOffer offer, ClusterImage image) {
        var progress = image.kafkaImport();
        if (progress.hasAllOffers()) {
            return done(image);
        }
        if (!image.nodes().isEmpty() || !image.topics().isEmpty()) {
            return rejected(
                    image,
                    Errors.INVALID_REQUEST,
                    "The cluster is already in use without the imported metadata, by the nodes %s."
                            .formatted(new TreeSet<>(image.nodes().keySet())));
        }
        int level = Math.max(image.featureLevel(), FeatureLevel.KAFKA_IMPORT.number());
        return done(new ImageEdit(image).featureLevel(level).put(progress.with(offer)).build());
    }

    private static Decision load(LoadImportChunk chunk, ClusterImage image) {
        var progress = image.kafkaImport();
        if (!progress.loadableParts().contains(chunk.part())) {
            return rejected(
                    image,
                    Errors.INVALID_REQUEST,
                    "The part %s of the import cannot be loaded now.".formatted(chunk.part()));
        }
        var edit = new ImageEdit(image);
        chunk.entries().forEach(entry -> load(entry, image, edit));
        return done(
                edit.put(chunk.isLast() ? progress.withLoaded(chunk.part()) : progress).build());
    }

    /// Adds an entry to `edit`, which is based on `image`.
    public static void load(ImportEntry entry, ClusterImage image, ImageEdit edit) {
        var progress = image.kafkaImport();
        switch (entry) {
            case ImportEntry.NextProducerId(var id) -> edit.reserveProducerId(id - 1);
            case ImportEntry.Topic(var topic) -> {
                if (edit.topic(topic.name()) == null) {
                    var partitions =
                            IntStream.range(0, topic.partitions().size())
                                    .mapToObj(index -> leaderless(topic, index, progress));
                    edit.put(new TopicImage(topic.id(), topic.name(), partitions.toList()));
                }
            }
            case ImportEntry.Configs(var resource, var overrides) ->
                    edit.configs(resource, overrides);
            case ImportEntry.User(var user) -> edit.put(user);
            case ImportEntry.Token(var token) -> edit.put(token);
            case ImportEntry.Acl(var acl) -> edit.put(acl);
            case ImportEntry.Quotas(var entity, var values) ->
                    edit.quotas(entity, HashTreePMap.from(values));
            case ImportEntry.Transaction(var transaction) ->
                    edit.reserveProducerId(transaction.producer().producerId()).put(transaction);
            case ImportEntry.Markers markers -> edit.put(decided(markers, edit));
            case ImportEntry.ClassicGroup(var group) -> edit.put(group);
            case ImportEntry.ConsumerGroup(var group) -> edit.put(group);
            case ImportEntry.ShareGroup(var group) -> addShareGroup(group, image, edit);
            case ImportEntry.ProducerHistory _ -> {} // It is never submitted.
            case ImportEntry.Offsets _ -> {} // Offsets are not part of the image.
        }
    }

    /// Skips state that Kafka had not removed yet: that of a deleted topic, and that of a group
    /// whose ID now belongs to a group of another type.
    private static void addShareGroup(
            ShareGroupImage imported, ClusterImage image, ImageEdit edit) {
        edit.featureLevel(
                Math.max(image.featureLevel(), FeatureLevel.IMPORTED_SHARE_GROUPS.number()));
        var groups = edit.shareGroups();
        var existing = groups.group(imported.groupId());
        if (existing == null && image.hasGroup(imported.groupId())) {
            return;
        }
        var group = existing == null ? ShareGroupImage.empty(imported.groupId()) : existing;
        long stateEpoch = groups.lastStateEpoch();
        for (var topicId : imported.topics().keySet()) {
            var topic = image.topic(topicId);
            for (var partition : imported.partitions(topicId).entrySet()) {
                if (topic != null && topic.hasPartition(partition.getKey())) {
                    group = group.with(topicId, partition.getKey(), partition.getValue());
                    stateEpoch = Math.max(stateEpoch, partition.getValue().stateEpoch());
                }
            }
        }
        edit.shareGroups(groups.with(group).withLastStateEpoch(stateEpoch));
    }

    /// Returns the partition as it would be after all nodes were fenced.
    ///
    /// If Kafka's last leader shut down cleanly, it is the only eligible replica, so that records
    /// that it had not replicated yet are kept too.
    private static PartitionImage leaderless(TopicImage topic, int index, ImportImage progress) {
        var kafka = topic.partitions().get(index);
        var inSync =
                kafka.replicas().stream()
                        .filter(id -> kafka.isr().contains(id) || kafka.elr().contains(id))
                        .toList();
        var lastLeader =
                Stream.of(List.of(kafka.leader()), kafka.isr(), kafka.lastKnownElr(), kafka.elr())
                        .flatMap(List::stream)
                        .filter(kafka.replicas()::contains)
                        .limit(1)
                        .toList();
        var offer =
                lastLeader.stream()
                        .filter(progress::hasCurrentOffer)
                        .map(progress.offers()::get)
                        .findFirst()
                        .orElse(null);
        var imported = inSync.stream().filter(progress::hasCurrentOffer).toList();
        List<Integer> eligible;
        if (offer != null && offer.clean() && inSync.contains(offer.nodeId())) {
            eligible = lastLeader;
        } else {
            eligible = imported.isEmpty() ? inSync : imported;
        }
        // A node that was not imported may return with an empty disk.
        if (offer == null && kafka.replicas().size() > 1) {
            lastLeader =
                    (inSync.isEmpty() ? kafka.lastKnownElr() : inSync)
                            .stream()
                                    .filter(kafka.replicas()::contains)
                                    .filter(progress::hasCurrentOffer)
                                    .limit(1)
                                    .toList();
        }
        // A coordinator's state is loaded into the quorum, so its leader needs no records.
        if (lastLeader.isEmpty() && ImportOffer.isCoordinatorTopic(topic.name())) {
            int source =
                    progress.sourceOf(ImportOffer.partOf(new TopicPartition(topic.name(), index)));
            lastLeader =
                    List.of(
                            kafka.replicas().contains(source)
                                    ? source
                                    : kafka.replicas().getFirst());
            eligible = lastLeader;
        }
        return new PartitionImage(
                NO_LEADER,
                kafka.leaderEpoch(),
                kafka.partitionEpoch(),
                kafka.replicas(),
                List.of(),
                eligible,
                lastLeader,
                kafka.addingReplicas(),
                kafka.removingReplicas());
    }

    private static DecidedTransaction decided(ImportEntry.Markers markers, ImageEdit edit) {
        var partitions = new ArrayList<PartitionId>();
        for (var named : markers.topics()) {
            var topic = edit.topic(named.topic());
            for (int partition : named.partitions()) {
                if (topic != null && topic.hasPartition(partition)) {
                    partitions.add(new PartitionId(topic.id(), partition));
                }
            }
        }
        return new DecidedTransaction(
                markers.transactionalId(),
                markers.producer(),
                markers.markerEpoch(),
                markers.isCommit(),
                HashTreePSet.from(partitions));
    }
}
