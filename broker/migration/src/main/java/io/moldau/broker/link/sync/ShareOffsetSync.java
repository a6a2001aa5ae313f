package io.moldau.broker.link.sync;

import static io.moldau.broker.text.NameLists.summary;
import static io.moldau.metadata.MetadataCommand.ANY_COORDINATOR;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.LocalGroups;
import io.moldau.broker.link.source.SourceCluster;
import io.moldau.broker.link.source.SourceGroups;
import io.moldau.metadata.MetadataCommand.AlterShareOffsets;
import io.moldau.metadata.MetadataCommand.ChangeShareGroup;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.share.ShareGroupChange;
import io.moldau.metadata.share.SharePartitionImage;
import io.moldau.metadata.share.ShareStartOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;

/// Copies the start offsets of share groups for some linked topics, in either direction. Without
/// them, a group would start at `share.auto.offset.reset` and skip records.
///
/// A start offset is limited to the records that the other cluster has. Until a group has had
/// members here, it follows the source and is not written back; afterwards it only advances. The
/// protocol does not expose the state of later records, so they are delivered again.
final class ShareOffsetSync {
    private final LinkContext link;
    private final SourceCluster source;
    private final LocalGroups local;
    private final Map<String, Set<String>> skippedByReason = new TreeMap<>();

    ShareOffsetSync(LinkContext link, SourceCluster source, LocalGroups local) {
        this.link = link;
        this.source = source;
        this.local = local;
    }

    /// Returns what was left out.
    List<String> copyFromSource(SourceGroups groups) throws LinkException {
        for (var group : groups.shareStarts().entrySet()) {
            copyHere(group.getKey(), group.getValue());
        }
        return notices();
    }

    private void copyHere(String id, Map<TopicPartition, Long> there) throws LinkException {
        var image = link.image();
        var group = image.shareGroups().group(id);
        var changes = new ArrayList<ShareStartOffset>();
        changesOf(there, local.shareStarts(id), !local.isUsed(id))
                .forEach((partition, offset) -> {
                    var topic = image.topic(partition.topic());
                    if (topic != null) {
                        changes.add(
                                new ShareStartOffset(topic.id(), partition.partition(), offset));
                    }
                });
        if (changes.isEmpty()) {
            return;
        }
        var obstacle = obstacleToCopy(id);
        if (obstacle.isPresent()) {
            skip(id, obstacle.get());
        } else {
            if (group == null) {
                var empty = new ShareGroupChange(id, 0, List.of(), List.of(), List.of());
                LinkContext.await(link.submit(new ChangeShareGroup(empty, ANY_COORDINATOR)));
            }
            LinkContext.await(
                    link.submit(new AlterShareOffsets(id, changes, List.of(), ANY_COORDINATOR)));
        }
    }

    private Optional<String> obstacleToCopy(String id) {
        var image = link.image();
        var group = image.shareGroups().group(id);
        if (group == null && image.hasGroup(id)) {
            return Optional.of("a group of another type has the same ID in this cluster");
        }
        return group != null && !group.members().isEmpty()
                ? Optional.of("the group has members in this cluster")
                : Optional.empty();
    }

    /// Returns the start offsets that [#copyFromSource] would change.
    List<UncopiedOffset> uncopied(SourceGroups groups) {
        var uncopied = new ArrayList<UncopiedOffset>();
        for (var group : groups.shareStarts().entrySet()) {
            var id = group.getKey();
            if (obstacleToCopy(id).isEmpty()) {
                var here = local.shareStarts(id);
                changesOf(group.getValue(), here, !local.isUsed(id))
                        .forEach((partition, target) ->
                                uncopied.add(
                                        new UncopiedOffset(
                                                id,
                                                partition,
                                                here.getOrDefault(partition, -1L),
                                                target)));
            }
        }
        return uncopied;
    }

    /// Returns what was left out.
    List<String> copyToSource(SourceGroups groups) throws LinkException {
        for (var group : groups.shareStarts().entrySet()) {
            var id = group.getKey();
            var changes = changesOf(local.shareStarts(id), group.getValue(), false);
            if (!changes.isEmpty() && local.isUsed(id)) {
                SourceWrites.run(link, List.of(), () -> write(id, changes));
            }
        }
        return notices();
    }

    private void write(String id, Map<TopicPartition, Long> starts) throws LinkException {
        var failure =
                SourceCluster.attempt(source.admin().alterShareGroupOffsets(id, starts).all())
                        .failure();
        if (failure != null) {
            onWriteFailure(id, failure);
        }
    }

    /// Returns the offsets of `origin`, limited to the copied records, that `copy` needs.
    private Map<TopicPartition, Long> changesOf(
            Map<TopicPartition, Long> origin, Map<TopicPartition, Long> copy, boolean mayRewind) {
        var links = link.image().links();
        var changes = new HashMap<TopicPartition, Long>();
        origin.forEach((partition, start) -> {
            var linked = links.topic(partition.topic());
            if (linked != null) {
                var progress = Links.progressOf(linked, partition.partition());
                long offset = Math.min(start, progress.getCopiedOffset());
                long copied = copy.getOrDefault(partition, SharePartitionImage.NO_START_OFFSET);
                if (progress.getKnown() && (mayRewind ? offset != copied : offset > copied)) {
                    changes.put(partition, offset);
                }
            }
        });
        return changes;
    }

    /// A permanent failure, such as a source without share groups, must not stop the link.
    private void onWriteFailure(String id, Throwable failure) throws LinkException {
        if (failure instanceof RetriableException) {
            throw source.failure("write the start offsets of " + id, failure);
        }
        skip(id, source.failure("write them in the source", failure).getMessage());
    }

    private void skip(String id, String reason) {
        skippedByReason.computeIfAbsent(reason, _ -> new TreeSet<>()).add(id);
    }

    private List<String> notices() {
        return skippedByReason.entrySet().stream()
                .map(each ->
                        "Start offsets are not copied for the share groups %s (%s)."
                                .formatted(summary(each.getValue()), each.getKey()))
                .toList();
    }
}
