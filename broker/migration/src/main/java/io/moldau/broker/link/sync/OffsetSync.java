package io.moldau.broker.link.sync;

import static io.moldau.broker.text.NameLists.summary;

import io.moldau.broker.config.definition.GroupSettings;
import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.LocalGroups;
import io.moldau.broker.link.source.GroupGap;
import io.moldau.broker.link.source.SourceCluster;
import io.moldau.broker.link.source.SourceGroups;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.DeleteOffsets;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.TopicPartitions;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.LinkedTopic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.jspecify.annotations.Nullable;

/// Copies the committed offsets of groups for some linked topics, in either direction. An offset is
/// limited to the records that the other cluster has.
///
/// The link owns an offset that it copied until a client commits over it. Only its own offsets
/// follow the source's resets and deletions, and only the clients' offsets overwrite the source's.
final class OffsetSync {
    /// An unchanged copy is committed again this many times per retention period.
    private static final int RENEWALS_PER_RETENTION = 10;

    private final LinkContext link;
    private final SourceCluster source;
    private final List<LinkedTopic> topics;
    private final LocalGroups local;
    private final boolean isFinal;
    private final List<String> notices = new ArrayList<>();

    /// @param isFinal true during a cutover
    OffsetSync(LinkContext link, SourceCluster source, List<LinkedTopic> topics, boolean isFinal) {
        this.link = link;
        this.source = source;
        this.topics = topics;
        this.local = new LocalGroups(link, topics);
        this.isFinal = isFinal;
    }

    /// Returns what was left out.
    List<String> copyFromSource(SourceGroups groups) throws LinkException {
        // The source does not reveal when an offset expires, so the period starts at the promotion.
        long retentionMs =
                TimeUnit.MINUTES.toMillis(
                        link.settings().get().getInt(GroupSettings.OFFSETS_RETENTION_MINUTES));
        long renewBeforeMs =
                isFinal
                        ? Long.MAX_VALUE
                        : link.clock().wallMs() - retentionMs / RENEWALS_PER_RETENTION;
        var withMembers = new TreeSet<String>();
        var commands = new ArrayList<CompletableFuture<Outcome>>();
        groups.committed()
                .forEach((group, committed) -> {
                    boolean hasMembers = local.hasMembers(group);
                    var changes =
                            changesOf(
                                    group,
                                    committed,
                                    here ->
                                            !hasMembers
                                                    && groups.isListed(group)
                                                    && here.isCopied()
                                                    && here.commitTimestampMs() < renewBeforeMs);
                    if (!changes.isEmpty() && hasMembers) {
                        withMembers.add(group);
                    } else if (!changes.isEmpty()) {
                        commands.add(local.commitCopies(group, changes));
                    }
                });
        deletionsOf(groups).forEach(deletion -> commands.add(link.submit(deletion)));
        for (var command : commands) {
            LinkContext.await(command);
        }
        noteGaps(groups);
        note("Offsets are not copied for groups that have members in this cluster: ", withMembers);
        if (isFinal) {
            note(
                    "These groups still have members in the source, whose later commits are not copied: ",
                    groups.active());
        }
        notices.addAll(new ShareOffsetSync(link, source, local).copyFromSource(groups));
        return notices;
    }

    /// Returns the positions that [#copyFromSource] would change.
    List<UncopiedOffset> uncopied(SourceGroups groups) {
        var uncopied = new ArrayList<>(new ShareOffsetSync(link, source, local).uncopied(groups));
        for (var entry : groups.committed().entrySet()) {
            var group = entry.getKey();
            if (local.hasMembers(group)) {
                continue;
            }
            for (var topic : changesOf(group, entry.getValue(), _ -> false).entrySet()) {
                for (var commit : topic.getValue()) {
                    var here =
                            link.store().offsets().get(group, topic.getKey(), commit.partition());
                    uncopied.add(
                            new UncopiedOffset(
                                    group,
                                    new TopicPartition(topic.getKey(), commit.partition()),
                                    here == null ? -1 : here.offset(),
                                    commit.offset()));
                }
            }
        }
        return uncopied;
    }

    /// A client's offset only advances, because its group may have moved already.
    ///
    /// @param needsRenewal selects the unchanged offsets to commit again
    private Map<String, List<PartitionCommit>> changesOf(
            String group,
            Map<TopicPartition, OffsetAndMetadata> committed,
            Predicate<io.moldau.metadata.OffsetAndMetadata> needsRenewal) {
        var image = link.image();
        var changes = new HashMap<String, List<PartitionCommit>>();
        committed.forEach((partition, there) -> {
            var linked = image.links().topic(partition.topic());
            var state = image.partition(partition.topic(), partition.partition());
            if (linked == null || state == null || !Links.isCopy(linked)) {
                return;
            }
            var progress = Links.progressOf(linked, partition.partition());
            long offset = Math.min(there.offset(), progress.getCopiedOffset());
            var here = link.store().offsets().get(group, partition.topic(), partition.partition());
            boolean isCurrent =
                    here != null
                            && ((here.offset() == offset
                                            && here.metadata().equals(there.metadata())
                                            && !needsRenewal.test(here))
                                    || (here.offset() > offset && !here.isCopied()));
            if (progress.getKnown() && !isCurrent) {
                // A consumer would wait forever for an epoch above the partition's.
                int epoch = there.leaderEpoch().orElse(-1);
                boolean keepsEpoch = offset == there.offset() && epoch < state.leaderEpoch();
                changes.computeIfAbsent(partition.topic(), _ -> new ArrayList<>())
                        .add(
                                new PartitionCommit(
                                        partition.partition(),
                                        offset,
                                        keepsEpoch ? epoch : -1,
                                        there.metadata()));
            }
        });
        return changes;
    }

    /// A group that is used here keeps its copies: it is deleted or expires in the source because
    /// it has moved.
    private List<DeleteOffsets> deletionsOf(SourceGroups groups) {
        var deletions = new ArrayList<DeleteOffsets>();
        var isIntact = new HashMap<String, Boolean>();
        groups.committed()
                .forEach((group, committed) -> {
                    var deleted = new HashSet<>(local.committed(group).keySet());
                    deleted.removeAll(committed.keySet());
                    if (deleted.isEmpty() || local.isUsed(group)) {
                        return;
                    }
                    var partitions =
                            deleted.stream()
                                    .filter(each ->
                                            isIntact.computeIfAbsent(
                                                    each.topic(), this::isIntactCopy))
                                    .map(each ->
                                            new TopicPartitions(
                                                    each.topic(), List.of(each.partition())))
                                    .toList();
                    if (!partitions.isEmpty()) {
                        deletions.add(
                                new DeleteOffsets(
                                        group, partitions, MetadataCommand.ANY_COORDINATOR));
                    }
                });
        return deletions;
    }

    /// The source also omits the offsets of a topic that was deleted or may not be described. Its
    /// copy keeps them, like its records.
    private boolean isIntactCopy(String name) {
        var there = SourceCluster.attempt(source.describeTopic(name)).value();
        var linked = link.image().links().topic(name);
        return there != null
                && linked != null
                && Links.isCopy(linked)
                && SourceConfig.isSameTopic(linked.getSourceTopicId(), there.topicId());
    }

    /// Returns what was left out.
    ///
    /// @throws LinkException also if this is the final run and a group's offsets cannot be written
    List<String> copyToSource() throws LinkException {
        var groups = SourceGroups.read(link, source, topics, false);
        if (!topics.isEmpty()) {
            // After a return, the source's offsets are its clients' own. An older image would
            // replace them.
            link.awaitCurrentImage();
            if (!Set.copyOf(link.topicNames(Links::isReversed))
                    .containsAll(topics.stream().map(LinkedTopic::getName).toList())) {
                return notices;
            }
        }
        var changes = new HashMap<String, Map<TopicPartition, OffsetAndMetadata>>();
        groups.committed()
                .forEach((group, committed) -> {
                    var offsets = offsetsToWriteBack(group, committed);
                    if (!offsets.isEmpty()) {
                        changes.put(group, offsets);
                    }
                });
        var withMembers = new TreeSet<String>();
        if (!changes.isEmpty()) {
            SourceWrites.run(link, List.of(), () -> withMembers.addAll(write(changes)));
        }
        if (isFinal && !withMembers.isEmpty()) {
            throw new LinkException(
                    "these groups have members in the source: " + summary(withMembers));
        }
        if (isFinal) {
            SourceWrites.run(link, List.of(), () -> renewInSource(groups));
        }
        noteGaps(groups);
        note(
                "Offsets are not written back for groups that have members in the source: ",
                withMembers);
        notices.addAll(new ShareOffsetSync(link, source, local).copyToSource(groups));
        return notices;
    }

    /// Returns the groups that have rejected their offsets, because they have members.
    private List<String> write(Map<String, Map<TopicPartition, OffsetAndMetadata>> changes)
            throws LinkException {
        var writes = new HashMap<String, KafkaFuture<Void>>();
        changes.forEach((group, offsets) ->
                writes.put(group, source.admin().alterConsumerGroupOffsets(group, offsets).all()));
        var withMembers = new ArrayList<String>();
        for (var write : writes.entrySet()) {
            if (SourceCluster.attempt(write.getValue()).failure()
                    instanceof UnknownMemberIdException) {
                withMembers.add(write.getKey());
            } else {
                source.get(write.getValue(), "write the offsets of " + write.getKey());
            }
        }
        return withMembers;
    }

    /// Commits the unchanged offsets of the returning groups again. That restarts their retention
    /// period, except in a classic group, for which Kafka counts from when its last member left.
    private void renewInSource(SourceGroups groups) {
        var returning = groups.committed().keySet().stream().filter(local::isUsed).toList();
        var writes = new ArrayList<KafkaFuture<Void>>();
        for (var group : returning) {
            var unchanged = new HashMap<TopicPartition, OffsetAndMetadata>();
            local.committed(group)
                    .forEach((partition, here) -> {
                        var there = groups.committed().get(group).get(partition);
                        if (there != null
                                && there.offset() == here.offset()
                                && there.metadata().equals(here.metadata())) {
                            unchanged.put(partition, there);
                        }
                    });
            if (!unchanged.isEmpty()) {
                writes.add(source.admin().alterConsumerGroupOffsets(group, unchanged).all());
            }
        }
        // A group with members in the source rejects the commit, and needs none.
        writes.forEach(SourceCluster::attempt);
        note(
                "The source may delete a group's offsets once it has had no members there for offsets.retention.minutes, so start these at once: ",
                returning);
    }

    /// The offsets have no leader epoch, because this cluster's are higher than the source's. A
    /// copy is written only if its group has moved here and the original has expired meanwhile.
    private Map<TopicPartition, OffsetAndMetadata> offsetsToWriteBack(
            String group, Map<TopicPartition, OffsetAndMetadata> remote) {
        var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
        if (!local.isUsed(group)) {
            return offsets;
        }
        var links = link.image().links();
        boolean mayRewind = local.hasMembers(group);
        local.committed(group)
                .forEach((partition, here) -> {
                    var linked = links.topic(partition.topic());
                    var there = remote.get(partition);
                    if (linked == null || (here.isCopied() && there != null)) {
                        return;
                    }
                    var progress = Links.progressOf(linked, partition.partition());
                    long offset = Math.min(here.offset(), progress.getCopiedOffset());
                    if (progress.getKnown() && offset >= 0) {
                        offsets.put(partition, new OffsetAndMetadata(offset, here.metadata()));
                    }
                });
        offsets.entrySet()
                .removeIf(each -> isCurrent(remote.get(each.getKey()), each.getValue(), mayRewind));
        return offsets;
    }

    /// A group without members here may still consume from the source, so its offsets only advance.
    private static boolean isCurrent(
            @Nullable OffsetAndMetadata there, OffsetAndMetadata here, boolean mayRewind) {
        if (there == null) {
            return false;
        }
        return there.offset() == here.offset()
                ? Objects.equals(here.metadata(), there.metadata())
                : there.offset() > here.offset() && !mayRewind;
    }

    /// In a cutover, the comparison reports them.
    private void noteGaps(SourceGroups groups) {
        if (!isFinal) {
            groups.gaps().forEach(gap -> notices.add(gapNotice(gap)));
        }
    }

    static String gapNotice(GroupGap gap) {
        return "Committed offsets may be missing: %s.".formatted(gap.reason());
    }

    private void note(String prefix, Collection<String> groups) {
        if (!groups.isEmpty()) {
            notices.add(prefix + summary(groups) + ".");
        }
    }
}
