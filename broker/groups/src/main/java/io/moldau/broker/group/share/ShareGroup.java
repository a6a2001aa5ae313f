package io.moldau.broker.group.share;

import io.moldau.broker.group.common.HeartbeatGroupEntry;
import io.moldau.broker.group.history.MovedPartitions;
import io.moldau.broker.group.history.PendingRebalanceReasons;
import io.moldau.broker.group.history.RebalanceEvent;
import io.moldau.broker.group.history.RebalanceReason;
import io.moldau.broker.group.history.RebalanceReason.Kind;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.GroupCommand;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.share.ShareGroupChange;
import io.moldau.metadata.share.ShareGroupImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The members of a share group and their assignments. It does no I/O and takes the time and the
/// metadata image as arguments.
final class ShareGroup {
    /// As in Kafka, the first member of a group gets epoch 2.
    private static final int FIRST_EPOCH = 1;

    /// The epoch of a restored member until its first heartbeat, because epochs are not saved.
    private static final int UNKNOWN_EPOCH = -1;

    /// The limit on the metadata of one member, which must fit into a metadata command.
    private static final int MEMBER_BYTES_MAX = 6 * 1024 * 1024;

    private static final class Member {
        ShareGroupImage.Member image;
        int epoch;
        int previousEpoch;
        long sessionDeadlineMs;
        Set<PartitionId> target = Set.of();

        /// The assignment that was last sent, or null if none was.
        @Nullable Set<PartitionId> assignment;

        Member(ShareGroupImage.Member image, int epoch) {
            this.image = image;
            this.epoch = epoch;
            this.previousEpoch = epoch;
        }
    }

    private final String groupId;
    private final NavigableMap<String, Member> members = new TreeMap<>();
    private final PendingRebalanceReasons reasons = new PendingRebalanceReasons();

    /// The number of subscribers by topic name.
    private final Map<String, Integer> subscriptions = new HashMap<>();

    /// The subscribed topics that exist, as of the current epoch.
    private Map<Uuid, Integer> partitionCounts = Map.of();

    private int epoch = FIRST_EPOCH;
    private int assignmentEpoch = FIRST_EPOCH;
    private long nextAssignmentMs = Long.MIN_VALUE;

    private long memberBytes;

    /// The epoch at which the group was restored. The members may then have received another
    /// assignment in the same epoch, so their epoch does not confirm that they have the current
    /// one.
    private int restoredEpoch = UNKNOWN_EPOCH;

    private final Set<String> unsavedMembers = new TreeSet<>();

    /// The members that the current save has not reached yet. A save may need several commands.
    private final NavigableSet<String> savingMembers = new TreeSet<>();

    private boolean hasUnsavedTopics;
    private boolean isUnsaved;

    private ShareGroup(String groupId) {
        this.groupId = groupId;
    }

    static ShareGroup created(String groupId) {
        var group = new ShareGroup(groupId);
        group.isUnsaved = true;
        return group;
    }

    /// Restores a group and computes an assignment. The members' sessions restart.
    static ShareGroup restored(
            ShareGroupImage saved, ClusterImage image, ShareGroupSettings settings, long nowMs) {
        var group = new ShareGroup(saved.groupId());
        for (var stored : saved.members().values()) {
            var member = new Member(stored, UNKNOWN_EPOCH);
            member.sessionDeadlineMs = nowMs + settings.sessionTimeoutMs();
            group.members.put(stored.memberId(), member);
            group.subscribe(stored.topics(), 1);
            group.memberBytes += stored.sizeBytes();
        }
        // Only partitions that have state count, so the next heartbeat detects the others.
        var counts = group.countPartitions(image);
        counts.entrySet()
                .removeIf(topic -> saved.partitions(topic.getKey()).size() != topic.getValue());
        group.partitionCounts = counts;
        group.epoch = saved.epoch();
        group.restoredEpoch = saved.epoch();
        group.assign(image);
        return group;
    }

    String groupId() {
        return groupId;
    }

    int epoch() {
        return epoch;
    }

    int size() {
        return members.size();
    }

    long memberBytes() {
        return memberBytes;
    }

    Set<String> subscribedTopics() {
        return Collections.unmodifiableSet(subscriptions.keySet());
    }

    // ---- heartbeats ----

    ShareHeartbeatResult heartbeat(
            ShareHeartbeat heartbeat, ClusterImage image, ShareGroupSettings settings, long nowMs) {
        var member = members.get(heartbeat.memberId());
        var rejection = validate(heartbeat, member, settings);
        if (rejection != null) {
            return rejection;
        }
        if (heartbeat.memberEpoch() == ShareHeartbeat.LEAVING) {
            remove(member, Kind.LEFT, "left", nowMs);
            return new ShareHeartbeatResult(Errors.NONE, "", ShareHeartbeat.LEAVING, 0, null);
        }
        var before = member == null ? null : member.image;
        var after = heartbeat.applyTo(before);
        rejection = checkLimits(before, after, image, settings);
        if (rejection != null) {
            return rejection;
        }
        member = update(member, after, image);
        member.sessionDeadlineMs = nowMs + settings.sessionTimeoutMs();
        if (assignmentEpoch < epoch && nowMs >= nextAssignmentMs) {
            nextAssignmentMs = nowMs + settings.assignmentIntervalMs();
            reasons.completeRebalance(nowMs, epoch, members.size(), assign(image));
        }
        var assignment = subscribedPart(member, image);
        // A member that repeats its previous epoch has missed the last response.
        boolean mustSend =
                heartbeat.topics() != null
                        || heartbeat.memberEpoch() != member.epoch
                        || member.epoch == restoredEpoch
                        || !assignment.equals(member.assignment);
        member.assignment = assignment;
        if (member.epoch != assignmentEpoch) {
            member.previousEpoch = heartbeat.memberEpoch();
            member.epoch = assignmentEpoch;
        }
        return new ShareHeartbeatResult(
                Errors.NONE,
                "",
                member.epoch,
                assignmentEpoch < epoch
                        ? settings.waitingIntervalMs()
                        : settings.heartbeatIntervalMs(),
                mustSend ? assignment : null);
    }

    private @Nullable ShareHeartbeatResult validate(
            ShareHeartbeat heartbeat, @Nullable Member member, ShareGroupSettings settings) {
        int received = heartbeat.memberEpoch();
        if (member == null && received != ShareHeartbeat.JOINING) {
            return ShareHeartbeatResult.rejected(
                    Errors.UNKNOWN_MEMBER_ID,
                    "Member %s is not a member of group %s."
                            .formatted(heartbeat.memberId(), groupId));
        }
        if (member == null && members.size() >= settings.maxSize()) {
            return ShareHeartbeatResult.rejected(
                    Errors.GROUP_MAX_SIZE_REACHED,
                    "The group has %s members, the limit of group.share.max.size."
                            .formatted(settings.maxSize()));
        }
        if (received > ShareHeartbeat.JOINING && !isValidEpoch(member, received)) {
            return ShareHeartbeatResult.rejected(
                    Errors.FENCED_MEMBER_EPOCH,
                    "Epoch %s is not the member's epoch; the member must rejoin."
                            .formatted(received));
        }
        return null;
    }

    /// Every heartbeat is checked, because it also creates the share partitions of topics that were
    /// created or expanded after the subscription.
    private @Nullable ShareHeartbeatResult checkLimits(
            ShareGroupImage.@Nullable Member before,
            ShareGroupImage.Member after,
            ClusterImage image,
            ShareGroupSettings settings) {
        var topics = subscriptions.keySet();
        if (!after.equals(before)) {
            if (after.sizeBytes() > MEMBER_BYTES_MAX) {
                return ShareHeartbeatResult.rejected(
                        Errors.GROUP_MAX_SIZE_REACHED,
                        "The subscription has %s bytes, more than the limit of %s: use fewer topics."
                                .formatted(after.sizeBytes(), MEMBER_BYTES_MAX));
            }
            int bytesMax = GroupCommand.COMPRESSIBLE_BYTES_MAX;
            if (memberBytes + growth(before, after) > bytesMax) {
                return ShareHeartbeatResult.rejected(
                        Errors.GROUP_MAX_SIZE_REACHED,
                        "The subscriptions of the group's members would exceed %s bytes: use fewer members or topics."
                                .formatted(bytesMax));
            }
            topics = new HashSet<>(topics);
            if (before != null) {
                before.topics().stream()
                        .filter(topic -> subscriptions.get(topic) == 1)
                        .forEach(topics::remove);
            }
            topics.addAll(after.topics());
        }
        return SharePartitionLimit.isExceeded(groupId, topics, image, settings)
                ? ShareHeartbeatResult.rejected(
                        Errors.COORDINATOR_LOAD_IN_PROGRESS, SharePartitionLimit.message(settings))
                : null;
    }

    private static long growth(
            ShareGroupImage.@Nullable Member before, ShareGroupImage.Member after) {
        return after.sizeBytes() - (before == null ? 0 : before.sizeBytes());
    }

    private boolean isValidEpoch(Member member, int received) {
        return member.epoch == UNKNOWN_EPOCH
                ? received <= epoch
                : received == member.epoch || received == member.previousEpoch;
    }

    /// Adds or updates the member, and starts a new epoch if the assignment's inputs have changed.
    private Member update(
            @Nullable Member existing, ShareGroupImage.Member after, ClusterImage image) {
        var before = existing == null ? null : existing.image;
        var topicsBefore = before == null ? List.<String>of() : before.topics();
        var member = existing == null ? new Member(after, ShareHeartbeat.JOINING) : existing;
        if (!after.equals(before)) {
            memberBytes += growth(before, after);
            member.image = after;
            members.put(after.memberId(), member);
            markUnsaved(after.memberId());
        }
        boolean hasResubscribed = !after.topics().equals(topicsBefore);
        if (hasResubscribed) {
            subscribe(topicsBefore, -1);
            subscribe(after.topics(), 1);
            reasons.add(
                    before == null
                            ? reason(Kind.JOINED, member, "joined")
                            : reason(Kind.SUBSCRIPTION, member, "changed its subscription"));
        }
        var counts = countPartitions(image);
        if (hasResubscribed || !counts.equals(partitionCounts)) {
            if (!hasResubscribed && assignmentEpoch == epoch) {
                reasons.add(
                        RebalanceReason.of(
                                Kind.TOPICS,
                                "a subscribed topic was created, deleted or given more partitions"));
            }
            hasUnsavedTopics |= !counts.equals(partitionCounts);
            partitionCounts = counts;
            epoch++;
            isUnsaved = true;
        }
        return member;
    }

    private void subscribe(List<String> topics, int delta) {
        topics.forEach(topic ->
                subscriptions.merge(
                        topic,
                        delta,
                        (count, change) -> count + change == 0 ? null : count + change));
    }

    private Map<Uuid, Integer> countPartitions(ClusterImage image) {
        var counts = new HashMap<Uuid, Integer>();
        for (var name : subscriptions.keySet()) {
            var topic = image.topic(name);
            if (topic != null) {
                counts.put(topic.id(), topic.partitions().size());
            }
        }
        return counts;
    }

    /// Returns the member's target without the topics that it has unsubscribed from since.
    private Set<PartitionId> subscribedPart(Member member, ClusterImage image) {
        if (assignmentEpoch == epoch) {
            return member.target;
        }
        var topics = Set.copyOf(member.image.topics());
        return member.target.stream()
                .filter(partition ->
                        topics.contains(
                                Objects.requireNonNullElse(
                                        image.topicName(partition.topicId()), "")))
                .collect(Collectors.toSet());
    }

    /// Computes the members' targets for the current epoch.
    ///
    /// @return the partitions that a member has lost
    private MovedPartitions assign(ClusterImage image) {
        var subscribers = new TreeMap<Uuid, List<String>>();
        var current = new HashMap<String, Set<PartitionId>>();
        members.forEach((id, member) -> {
            current.put(id, member.target);
            member.image.topics().stream()
                    .map(image::topic)
                    .filter(topic -> topic != null && partitionCounts.containsKey(topic.id()))
                    .forEach(topic ->
                            subscribers
                                    .computeIfAbsent(topic.id(), _ -> new ArrayList<>())
                                    .add(id));
        });
        var moved = new HashSet<String>();
        ShareAssignor.assign(subscribers, partitionCounts, current)
                .forEach((id, target) -> {
                    for (var partition : current.get(id)) {
                        if (!target.contains(partition)
                                && image.topic(partition.topicId()) != null) {
                            moved.add(
                                    image.topicName(partition.topicId())
                                            + "-"
                                            + partition.partition());
                        }
                    }
                    members.get(id).target = target;
                });
        assignmentEpoch = epoch;
        return MovedPartitions.of(moved);
    }

    // ---- removal ----

    long wakeAtMs() {
        return members.values().stream()
                .mapToLong(member -> member.sessionDeadlineMs)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /// Removes the members whose sessions have timed out.
    void expire(long nowMs) {
        for (var member : List.copyOf(members.values())) {
            if (member.sessionDeadlineMs <= nowMs) {
                remove(member, Kind.SILENT, "timed out", nowMs);
            }
        }
    }

    private void remove(Member member, Kind kind, String action, long nowMs) {
        members.remove(member.image.memberId());
        subscribe(member.image.topics(), -1);
        memberBytes -= member.image.sizeBytes();
        markUnsaved(member.image.memberId());
        reasons.add(reason(kind, member, action));
        epoch++;
        if (members.isEmpty()) {
            partitionCounts = Map.of();
            assignmentEpoch = epoch;
            nextAssignmentMs = Long.MIN_VALUE;
            reasons.completeRebalance(nowMs, epoch, 0, MovedPartitions.NONE);
        }
    }

    private static RebalanceReason reason(Kind kind, Member member, String action) {
        var image = member.image;
        return new RebalanceReason(
                kind,
                image.memberId(),
                image.clientId(),
                "%s (%s) %s".formatted(image.clientId(), image.memberId(), action));
    }

    List<RebalanceEvent> takeRebalanceEvents() {
        return reasons.takeEvents();
    }

    // ---- saving ----

    private void markUnsaved(String memberId) {
        unsavedMembers.add(memberId);
        isUnsaved = true;
    }

    boolean isUnsaved() {
        return isUnsaved;
    }

    /// Returns true if [#takeChange] has returned only a part of a save.
    boolean hasPartialSave() {
        return !savingMembers.isEmpty();
    }

    /// Returns the next part of the current save, or begins one with the changes since the
    /// previous.
    ShareGroupChange takeChange() {
        if (!hasPartialSave()) {
            savingMembers.addAll(unsavedMembers);
            unsavedMembers.clear();
            isUnsaved = false;
        }
        var changed = new ArrayList<ShareGroupImage.Member>();
        var removed = new ArrayList<String>();
        for (long bytes = 0; bytes < HeartbeatGroupEntry.COMMAND_BYTES && hasPartialSave(); ) {
            var id = savingMembers.removeFirst();
            var member = members.get(id);
            if (member == null) {
                removed.add(id);
            } else {
                changed.add(member.image);
            }
            bytes +=
                    member == null
                            ? ShareGroupImage.Member.sizeBytes(List.of(id))
                            : member.image.sizeBytes();
        }
        // The topics are left out otherwise, because their new partitions have not passed the
        // limit.
        var topics =
                hasUnsavedTopics
                        ? List.copyOf(new TreeSet<>(partitionCounts.keySet()))
                        : List.<Uuid>of();
        hasUnsavedTopics = false;
        return new ShareGroupChange(
                groupId, epoch, List.copyOf(changed), List.copyOf(removed), topics);
    }

    /// Includes a change whose outcome is unknown in the next one.
    void onNotSaved(ShareGroupChange change) {
        change.changed().forEach(member -> unsavedMembers.add(member.memberId()));
        unsavedMembers.addAll(change.removed());
        unsavedMembers.addAll(savingMembers);
        savingMembers.clear();
        hasUnsavedTopics |= !change.topics().isEmpty();
        isUnsaved = true;
    }

    ShareGroupView view() {
        return new ShareGroupView(
                groupId,
                members.isEmpty() ? "Empty" : "Stable",
                epoch,
                assignmentEpoch,
                members.values().stream()
                        .map(member ->
                                new ShareGroupView.Member(
                                        member.image,
                                        member.epoch == UNKNOWN_EPOCH
                                                ? assignmentEpoch
                                                : member.epoch,
                                        Objects.requireNonNullElse(
                                                member.assignment, member.target)))
                        .toList());
    }
}
