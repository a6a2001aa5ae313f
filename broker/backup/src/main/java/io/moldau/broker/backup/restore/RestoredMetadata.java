package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.format.StoredBackup;
import io.moldau.broker.config.ReplicationDefaults;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.ImportEntry;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.OffsetAndMetadata;
import io.moldau.metadata.share.ShareGroupImage;
import io.moldau.proto.backup.Restore;
import io.moldau.proto.backup.RestoredTopic;
import io.moldau.proto.link.LinksSnapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.apache.kafka.common.config.ConfigResource;

/// The metadata that a restore takes over, besides its topics.
///
/// It takes no nodes, no members of groups and no transactional IDs. Clients join and initialize
/// again, and then get producer IDs that the old cluster cannot have assigned.
final class RestoredMetadata {
    private static final int CHUNK_BYTES = 512 << 10;
    private static final int ENTRY_BYTES = 1024;
    private static final int OFFSET_BYTES = 64;
    private static final int OFFSETS_PER_ENTRY = 100;

    private final ClusterImage source;
    private final ClusterImage target;
    private final List<List<ImportEntry>> chunks = new ArrayList<>();
    private long chunkBytes = CHUNK_BYTES;

    private RestoredMetadata(ClusterImage source, ClusterImage target) {
        this.source = source;
        this.target = target;
    }

    /// Returns the links, paused, because the old cluster may still run them.
    static LinksSnapshot links(StoredBackup backup, Restore restore) {
        var links = backup.metadata().image().links().withoutPair();
        var restored =
                restore.getTopicsList().stream()
                        .map(RestoredTopic::getName)
                        .collect(Collectors.toSet());
        for (var topic : backup.metadata().image().topics()) {
            links = restored.contains(topic.name()) ? links : links.withoutTopic(topic.name());
        }
        for (var link : links.links().values()) {
            var paused = link.toBuilder().setPaused(true).clearCutover().clearPendingWrites();
            links = links.with(paused.build());
        }
        return links.toSnapshot();
    }

    /// Returns the entries in parts that fit into a command. A user that `target` has is kept.
    ///
    /// @param nowMs the commit time of the current offsets, so that none expires before its group
    ///   returns
    static List<List<ImportEntry>> chunks(StoredBackup backup, ClusterImage target, long nowMs) {
        var restored = new RestoredMetadata(backup.metadata().image(), target);
        restored.addSettings();
        restored.addAccess();
        new TreeMap<>(restored.source.shareGroups().groups())
                .values()
                .forEach(restored::addShareGroup);
        restored.addOffsets(backup.metadata().offsets().withExpired(), nowMs);
        return restored.chunks;
    }

    /// Like [#chunks(StoredBackup, ClusterImage, long)], for a single topic. Returns at least one
    /// part, because the first creates the topic.
    static List<List<ImportEntry>> chunks(
            TopicPositions positions, MetadataStore target, long nowMs) {
        var restored = new RestoredMetadata(positions.backup().metadata().image(), target.image());
        positions.shareGroups().stream()
                .filter(group -> !target.offsets().contains(group.groupId()))
                .forEach(restored::addShareGroup);
        var topic = positions.topic().getName();
        positions.offsets().forEach((group, all) -> restored.addOffsets(group, topic, all, nowMs));
        return restored.chunks.isEmpty() ? List.of(List.of()) : restored.chunks;
    }

    private void add(ImportEntry entry, long sizeBytes) {
        if (chunkBytes + sizeBytes > CHUNK_BYTES) {
            chunks.add(new ArrayList<>());
            chunkBytes = 0;
        }
        chunks.getLast().add(entry);
        chunkBytes += sizeBytes;
    }

    private void addSettings() {
        for (var resource :
                source.configResources().stream()
                        .sorted(Comparator.comparing(ConfigResource::toString))
                        .toList()) {
            if (resource.type() != ConfigResource.Type.TOPIC
                    && (resource.type() != ConfigResource.Type.BROKER || resource.isDefault())) {
                var merged = new TreeMap<>(target.configs(resource));
                merged.putAll(ReplicationDefaults.restored(resource, source, target));
                add(
                        new ImportEntry.Configs(resource, merged),
                        ENTRY_BYTES + merged.toString().length());
            }
        }
        source.quotas().entrySet().stream()
                .sorted(Comparator.comparing(each -> each.getKey().toString()))
                .forEach(each ->
                        add(new ImportEntry.Quotas(each.getKey(), each.getValue()), ENTRY_BYTES));
    }

    private void addAccess() {
        new TreeMap<>(source.users())
                .values().stream()
                        .filter(user -> target.user(user.name()) == null)
                        .forEach(user -> add(new ImportEntry.User(user), ENTRY_BYTES));
        new TreeMap<>(source.tokens())
                .values()
                .forEach(token -> add(new ImportEntry.Token(token), ENTRY_BYTES));
        source.acls().sorted().forEach(acl -> add(new ImportEntry.Acl(acl), ENTRY_BYTES));
    }

    private void addShareGroup(ShareGroupImage group) {
        new TreeMap<>(group.topics())
                .forEach((topicId, partitions) ->
                        new TreeMap<>(partitions)
                                .forEach((index, state) ->
                                        add(
                                                new ImportEntry.ShareGroup(
                                                        ShareGroupImage.empty(group.groupId())
                                                                .with(topicId, index, state)),
                                                (long) OFFSET_BYTES
                                                        * (state.ranges().size() + 4))));
    }

    private static OffsetAndMetadata renewed(OffsetAndMetadata old, long nowMs) {
        return new OffsetAndMetadata(
                old.offset(),
                old.leaderEpoch(),
                old.metadata(),
                nowMs,
                old.isCopied() ? OffsetAndMetadata.COPIED : -1,
                old.topicId());
    }

    private void addOffsets(CommittedOffsets offsets, long nowMs) {
        for (var group : new TreeSet<>(offsets.groups())) {
            var byTopic = new TreeMap<String, SortedMap<Integer, OffsetAndMetadata>>();
            offsets.all(group)
                    .forEach((partition, old) ->
                            byTopic.computeIfAbsent(partition.topic(), _ -> new TreeMap<>())
                                    .put(partition.partition(), old));
            byTopic.forEach((topic, all) -> addOffsets(group, topic, all, nowMs));
        }
    }

    private void addOffsets(
            String group, String topic, SortedMap<Integer, OffsetAndMetadata> all, long nowMs) {
        all.entrySet().stream()
                .gather(Gatherers.windowFixed(OFFSETS_PER_ENTRY))
                .forEach(window -> {
                    var some = new TreeMap<Integer, OffsetAndMetadata>();
                    long sizeBytes = (long) group.length() + topic.length();
                    for (var each : window) {
                        var old = each.getValue();
                        some.put(each.getKey(), old.isExpired() ? old : renewed(old, nowMs));
                        sizeBytes += OFFSET_BYTES + old.metadata().length();
                    }
                    add(new ImportEntry.Offsets(group, topic, some, null), sizeBytes);
                });
    }
}
