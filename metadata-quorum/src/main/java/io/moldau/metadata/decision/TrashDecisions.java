package io.moldau.metadata.decision;

import static io.moldau.metadata.PartitionImage.NO_LEADER;
import static io.moldau.metadata.decision.Decision.accepted;
import static io.moldau.metadata.decision.Decision.done;
import static io.moldau.metadata.decision.Decision.rejected;
import static io.moldau.metadata.decision.TopicDecisions.configResource;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.DecidedTransaction;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ForeignEpochs;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand.PurgeTopic;
import io.moldau.metadata.MetadataCommand.RestoreTopic;
import io.moldau.metadata.MetadataCommand.TrashCommand;
import io.moldau.metadata.MetadataCommand.TrashTopic;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Outcome.Rejected;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.TopicTrash;
import io.moldau.metadata.TrashedTopic;
import io.moldau.metadata.collection.HashTrie;
import io.moldau.metadata.election.LogComparison;
import io.moldau.metadata.election.SyncedTopics;
import io.moldau.metadata.share.ShareGroupImage;
import io.moldau.metadata.share.SharePartitionImage;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/// Applies the commands that move topics to the trash, restore them and purge them.
///
/// Nothing is written to a topic in the trash, so its ISR stays valid while nodes stop and start.
/// Only a node that may have lost records is removed from it.
public final class TrashDecisions {
    private TrashDecisions() {}

    public static Decision decide(TrashCommand command, ClusterImage image) {
        return switch (command) {
            case TrashTopic trash -> trash(trash, image);
            case RestoreTopic(var topicId, var keepsExpired) ->
                    restore(topicId, keepsExpired, image);
            case PurgeTopic(var topicId) when image.trash().contains(topicId) ->
                    done(new ImageEdit(image).purge(topicId).build());
            case PurgeTopic(var topicId) -> notInTrash(topicId, image);
        };
    }

    private static Decision notInTrash(Uuid topicId, ClusterImage image) {
        return rejected(
                image,
                Errors.UNKNOWN_TOPIC_ID,
                "No topic in the trash has the id %s.".formatted(topicId));
    }

    private static Decision trash(TrashTopic command, ClusterImage image) {
        var topic = image.topic(command.topicId());
        if (topic == null) {
            return Decision.unknownTopic(command.topicId(), image);
        }
        var edit = new ImageEdit(image);
        if (image.trash().all().size() >= TopicTrash.TOPICS_MAX) {
            edit.purge(image.trash().oldest().id());
        }
        var trashed =
                new TrashedTopic(
                        withoutLink(topic, image),
                        Map.copyOf(image.configs(configResource(topic))),
                        command.deletedAtMs(),
                        command.expiresAtMs(),
                        sharePartitions(topic.id(), image),
                        openTransactions(topic.id(), image),
                        decidedTransactions(topic.id(), image));
        return done(edit.remove(topic).put(trashed).build());
    }

    /// The deletion removes the link's entry for the topic, by which a leader keeps producers with
    /// an early ID apart from those of the source. The epochs then have to do that.
    private static TopicImage withoutLink(TopicImage topic, ClusterImage image) {
        var linked = image.links().topic(topic.name());
        if (!image.supports(FeatureLevel.FOREIGN_EPOCHS)
                || image.links().earlyProducerIdEnd() == 0
                || linked == null
                || !linked.getTopicId().equals(topic.id().toString())) {
            return topic;
        }
        var partitions = topic.partitions().stream().map(ForeignEpochs::withAllForeign).toList();
        return new TopicImage(topic.id(), topic.name(), partitions);
    }

    private static List<ShareGroupImage> sharePartitions(Uuid topicId, ClusterImage image) {
        return image.shareGroups().withTopic(topicId).stream()
                .map(group ->
                        new ShareGroupImage(
                                group.groupId(),
                                0,
                                HashTreePMap.empty(),
                                HashTrie.<Uuid, PMap<Integer, SharePartitionImage>>empty()
                                        .plus(topicId, group.partitions(topicId))))
                .sorted(Comparator.comparing(ShareGroupImage::groupId))
                .toList();
    }

    private static PMap<ProducerEpoch, PSet<PartitionId>> openTransactions(
            Uuid topicId, ClusterImage image) {
        PMap<ProducerEpoch, PSet<PartitionId>> open = HashTreePMap.empty();
        for (var transaction : image.transactions().active()) {
            if (transaction.open() != null) {
                var partitions = partitionsOf(topicId, transaction.open().partitions());
                open = partitions.isEmpty() ? open : open.plus(transaction.producer(), partitions);
            }
        }
        return open;
    }

    private static List<DecidedTransaction> decidedTransactions(Uuid topicId, ClusterImage image) {
        return image.transactions().decided().stream()
                .map(decided -> decided.with(partitionsOf(topicId, decided.pendingMarkers())))
                .filter(decided -> !decided.pendingMarkers().isEmpty())
                .sorted(
                        Comparator.comparingLong(
                                        (DecidedTransaction each) -> each.producer().producerId())
                                .thenComparingInt(each -> each.producer().epoch()))
                .toList();
    }

    private static PSet<PartitionId> partitionsOf(Uuid topicId, PSet<PartitionId> partitions) {
        return HashTreePSet.from(
                partitions.stream().filter(each -> each.topicId().equals(topicId)).toList());
    }

    private static Decision restore(Uuid topicId, boolean keepsExpired, ClusterImage image) {
        var trashed = image.trash().get(topicId);
        if (trashed == null) {
            var restored = image.topic(topicId);
            return restored == null
                    ? notInTrash(topicId, image)
                    : accepted(image, new Outcome.TopicPlaced(restored)); // A retry.
        }
        var rejection = checkRestorable(trashed, image);
        if (rejection != null) {
            return new Decision(image, rejection);
        }
        var configs = (keepsExpired ? trashed.withoutTimeLimit() : trashed).configs();
        var configured =
                new ImageEdit(image)
                        .trash(image.trash().without(topicId))
                        .configs(configResource(trashed.topic()), configs)
                        .build();
        // New epochs fence every request and replication message from before the deletion.
        var topic =
                Objects.requireNonNull(
                        BulkPartitionUpdate.apply(
                                trashed.topic(),
                                configured,
                                _ -> true,
                                PartitionChange::withNewLeaderEpoch));
        var edit = new ImageEdit(configured).put(topic);
        restoreSharePartitions(trashed, image, edit);
        restoreTransactions(trashed, image, edit);
        return accepted(edit.build(), new Outcome.TopicPlaced(topic));
    }

    private static @Nullable Rejected checkRestorable(TrashedTopic trashed, ClusterImage image) {
        var key = ImageEdit.collisionKey(trashed.name());
        var taken = key == null ? trashed.name() : image.parts().namesByCollisionKey().get(key);
        if (taken != null && image.topic(taken) != null) {
            return new Rejected(
                    Errors.TOPIC_ALREADY_EXISTS,
                    "Topic '%s' cannot be restored because the topic '%s' was created since. Delete that topic first."
                            .formatted(trashed.name(), taken));
        }
        // A producer older than Kafka 4.0 keeps its epoch, so a marker of its earlier transaction
        // cannot be distinguished from one of its current transaction.
        for (var decided : trashed.decidedTransactions()) {
            var current = image.transactions().byProducerId(decided.producer().producerId());
            if (image.transactions().decided(decided.producer()) != null
                    || (current != null
                            && current.open() != null
                            && current.producer().equals(decided.producer()))) {
                // The user may lack the permission to see the transactional ID.
                return new Rejected(
                        Errors.CONCURRENT_TRANSACTIONS,
                        "Topic '%s' cannot be restored during a transaction of the producer with ID %s, which wrote to it. Retry, or stop that producer first."
                                .formatted(trashed.name(), decided.producer().producerId()));
            }
        }
        return null;
    }

    /// Recreates a share group that was removed since, unless another type of group has its ID.
    private static void restoreSharePartitions(
            TrashedTopic trashed, ClusterImage image, ImageEdit edit) {
        for (var saved : trashed.shareGroups()) {
            var group = image.shareGroups().group(saved.groupId());
            if (group != null) {
                var topics = group.topics().plusAll(saved.topics());
                var merged =
                        new ShareGroupImage(
                                group.groupId(), group.epoch(), group.members(), topics);
                edit.shareGroups(edit.shareGroups().with(merged));
            } else if (!image.hasGroup(saved.groupId())) {
                edit.shareGroups(edit.shareGroups().with(saved));
            }
        }
    }

    /// Makes the leaders write the missing markers, so that each transaction has the same outcome
    /// in this topic as in the others.
    private static void restoreTransactions(
            TrashedTopic trashed, ClusterImage image, ImageEdit edit) {
        trashed.decidedTransactions().forEach(edit::put);
        trashed.openTransactions()
                .forEach((producer, partitions) -> {
                    var current = image.transactions().byProducerId(producer.producerId());
                    if (current != null
                            && current.open() != null
                            && current.producer().equals(producer)) {
                        edit.put(
                                current.with(
                                        current.open().with(partitions), current.changedAtMs()));
                    }
                });
    }

    /// Removes a node that may have lost records from the ISR and ELR of the topics in the trash.
    ///
    /// @param lostLog true if the node has lost all records, false if at most unflushed ones
    /// @param intact the partitions of which the node has lost nothing
    /// @param synced the topics of which it had synced all acknowledged records
    static ClusterImage withoutNode(
            ClusterImage image,
            int nodeId,
            boolean lostLog,
            Set<PartitionId> intact,
            SyncedTopics synced) {
        if (image.trash().all().isEmpty()) {
            return image;
        }
        var trash = image.trash();
        for (var trashed : image.trash().all()) {
            var before = trashed.topic().partitions();
            var partitions =
                    IntStream.range(0, before.size())
                            .mapToObj(i ->
                                    intact.contains(new PartitionId(trashed.id(), i))
                                            ? before.get(i)
                                            : withoutNode(
                                                    before.get(i),
                                                    nodeId,
                                                    lostLog,
                                                    synced.contains(trashed.id())))
                            .toList();
            trash =
                    trash.with(
                            trashed.with(new TopicImage(trashed.id(), trashed.name(), partitions)));
        }
        return new ImageEdit(image).trash(trash).build();
    }

    /// Keeps a last known leader, which is elected if the ISR and the ELR become empty.
    private static PartitionImage withoutNode(
            PartitionImage before, int nodeId, boolean lostLog, boolean isSynced) {
        if (!before.replicas().contains(nodeId)) {
            return before;
        }
        var synced = new TreeSet<>(before.syncedReplicas());
        if (isSynced && before.hasCommittedRecordsOn(nodeId)) {
            synced.add(nodeId);
        } else {
            synced.remove(nodeId);
        }
        boolean mayLead = !lostLog || before.replicas().size() == 1;
        var lastKnown =
                Stream.of(List.of(before.leader()), before.lastKnownElr(), before.isr())
                        .flatMap(List::stream)
                        .filter(id -> id != NO_LEADER && (mayLead || id != nodeId))
                        .limit(1)
                        .toList();
        return new PartitionImage(
                before.leader() == nodeId ? NO_LEADER : before.leader(),
                before.leaderEpoch(),
                before.partitionEpoch(),
                before.replicas(),
                before.isr().stream().filter(id -> id != nodeId).toList(),
                before.elr().stream().filter(id -> id != nodeId).toList(),
                lastKnown,
                before.addingReplicas(),
                before.removingReplicas(),
                synced.isEmpty() ? null : LogComparison.of(synced, synced),
                before.possibleLoss(),
                before.removals());
    }
}
