package io.moldau.chaos.sim.group;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.metadata.SimMetadataQuorum.CommandListener;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.CoordinatorPartition;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.DeleteOffsets;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.ExpireOffsets;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.metadata.Outcome;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/// Compares what coordinators persist with what they return to clients, and checks these
/// invariants:
///
/// - An acknowledged commit is in the metadata, and any later offset fetch returns that commit or a
///   newer one.
/// - Committed offsets never decrease within a generation, and never at all in a consumer group
///   (KIP-848). After a commit from one generation, no commit from an older generation is accepted.
/// - A partition has one owner per generation.
/// - The generation never decreases unless the group is deleted, and only an empty group is
///   deleted. The offsets of a group with members never expire.
/// - A member that sends heartbeats keeps its generation across a coordinator failover.
final class GroupInvariantChecker implements CommandListener {
    private final SimCluster cluster;
    private final Map<String, CommitHistory> histories = new LinkedHashMap<>();
    private long acknowledged;
    private long takeovers;

    GroupInvariantChecker(SimCluster cluster, List<String> groups) {
        this.cluster = cluster;
        groups.forEach(
                group -> histories.put(group, new CommitHistory(cluster.scenario().partitions())));
    }

    SimCluster cluster() {
        return cluster;
    }

    Set<String> groups() {
        return histories.keySet();
    }

    /// Returns the number of acknowledged offset commits.
    long acknowledged() {
        return acknowledged;
    }

    /// Returns how many times a node became the coordinator of a group.
    long takeovers() {
        return takeovers;
    }

    // ---- committed commands ----

    @Override
    public void onCommandCommitted(MetadataCommand command, Outcome outcome, ClusterImage before) {
        if (outcome instanceof Outcome.Rejected) {
            return;
        }
        if (command instanceof CommitOffsets commit && histories.containsKey(commit.group())) {
            onCommit(commit, before);
        } else if (command instanceof SaveGroup(var group, _)) {
            onSave(group, before.group(group.groupId()));
        } else if (command instanceof DeleteOffsets(var group, var topics, _)
                && histories.containsKey(group)) {
            checkEmpty(group, before);
            topics.forEach(topic -> topic.partitions().forEach(histories.get(group)::delete));
        } else if (command instanceof DeleteGroup(var group, _) && histories.containsKey(group)) {
            checkEmpty(group, before);
            histories.get(group).deleteAll();
            histories.get(group).owners.clear();
        } else if (command
                instanceof ExpireOffsets(var group, var topics, var removes, var epoch)) {
            // The checks read only the current offsets, for which an expiry is a deletion.
            onCommandCommitted(
                    removes
                            ? new DeleteGroup(group, epoch)
                            : new DeleteOffsets(group, topics, epoch),
                    outcome,
                    before);
        } else if (command instanceof DeleteTopic(var topic)
                && Scenario.TOPIC.equals(before.topicName(topic))) {
            histories.values().forEach(CommitHistory::deleteAll);
        }
    }

    private void onCommit(CommitOffsets command, ClusterImage image) {
        var history = histories.get(command.group());
        boolean isConsumerGroup =
                image.consumerGroup(command.group()) != null
                        || image.streamsGroup(command.group()) != null;
        for (var topic : command.topics()) {
            if (image.topic(topic.topicId()) == null) {
                continue; // The topic was deleted, so the commit has no effect.
            }
            for (var partition : topic.partitions()) {
                var commit = CommitOrigin.of(partition.metadata());
                var last = history.last[partition.partition()];
                require(
                        last == null || commit.generation() >= last.generation(),
                        "group %s: partition %s has a commit from stale generation %s after %s",
                        command.group(),
                        partition.partition(),
                        commit.generation(),
                        last);
                require(
                        last == null
                                || (commit.generation() > last.generation() && !isConsumerGroup)
                                || partition.offset() >= last.offset(),
                        "group %s: the committed offset of partition %s decreased to %s from %s",
                        command.group(),
                        partition.partition(),
                        partition.offset(),
                        last);
                history.write(partition.partition(), commit, partition.offset());
            }
        }
    }

    private static void onSave(GroupImage group, GroupImage before) {
        require(
                before == null || before.generation() <= group.generation(),
                "group %s: the generation decreased from %s to %s",
                group.groupId(),
                before == null ? 0 : before.generation(),
                group.generation());
    }

    private static void checkEmpty(String group, ClusterImage image) {
        var saved = image.group(group);
        var consumerGroup = image.consumerGroup(group);
        var streamsGroup = image.streamsGroup(group);
        require(
                (saved == null || saved.members().isEmpty())
                        && (consumerGroup == null || consumerGroup.members().isEmpty())
                        && (streamsGroup == null || streamsGroup.members().isEmpty()),
                "group %s: offsets were deleted while the group has members",
                group);
    }

    // ---- responses to clients ----

    /// Called when a coordinator acknowledges an offset commit.
    void onCommitAcknowledged(
            String group, int partition, CommitOrigin commit, boolean isTopicDeleted) {
        acknowledged++;
        var history = histories.get(group);
        require(
                isTopicDeleted || history.orderOf(commit) >= 0,
                "group %s: commit %s of partition %s was acknowledged, but is not in the metadata",
                group,
                commit,
                partition);
        history.acknowledge(partition, commit);
    }

    /// Returns, by partition, the position in the commit order of the latest acknowledged commit. A
    /// later offset fetch must not return an older commit.
    long[] acknowledgedOrders(String group) {
        return histories.get(group).lastAcknowledged.clone();
    }

    /// Called when a coordinator returns a group's committed offsets.
    ///
    /// @param minOrders the result of [#acknowledgedOrders(String)] at the time the request was
    ///   sent
    void onOffsetsFetched(String group, long[] minOrders, CommittedOffsets offsets) {
        var history = histories.get(group);
        for (int partition = 0; partition < minOrders.length; partition++) {
            long minOrder = minOrders[partition];
            if (minOrder < history.deletedBefore[partition]) {
                continue; // There is no acknowledged commit, or it has been deleted.
            }
            var fetched = offsets.get(group, Scenario.TOPIC, partition);
            long order =
                    fetched == null ? -1 : history.orderOf(CommitOrigin.of(fetched.metadata()));
            require(
                    order >= minOrder,
                    "group %s: the offset fetch returned %s for partition %s, but a later commit"
                            + " was acknowledged",
                    group,
                    fetched,
                    partition);
        }
    }

    /// Called when a coordinator sends a member its assignment.
    ///
    /// @param owner the instance ID of a static member, which is stable across member IDs, or else
    ///   the member ID
    void onAssigned(
            SimNode node, int epoch, String group, int generation, String owner, byte[] assigned) {
        var coordinatorPartition =
                CoordinatorPartition.of(group, cluster.latestImage()).orElseThrow();
        if (coordinatorPartition.node() != node.id() || coordinatorPartition.epoch() != epoch) {
            return; // The coordinator has been replaced, so the assignment is stale.
        }
        for (byte partition : assigned) {
            var before =
                    histories.get(group).owners.putIfAbsent(generation * 1000L + partition, owner);
            require(
                    before == null || before.equals(owner),
                    "group %s, generation %s: partition %s is assigned to both %s and %s",
                    group,
                    generation,
                    partition,
                    before,
                    owner);
        }
    }

    void onTakeover(String group, SimNode node, int epoch, GroupImage saved) {
        takeovers++;
        var generation = saved == null ? "none" : Integer.toString(saved.generation());
        Supplier<String> text =
                () ->
                        "node %s coordinates %s in epoch %s, generation %s"
                                .formatted(node.id(), group, epoch, generation);
        cluster.scheduler().recordEvent(20, node.id(), epoch, group.hashCode(), text);
    }

    /// Called when a coordinator rejects a member as unknown or as having an illegal generation. A
    /// new coordinator must not reject a persisted member before a session can have expired, unless
    /// it has received a join or leave request.
    void onMemberRejected(
            EpochState epochState,
            long nowMs,
            long shortestSessionMs,
            String group,
            String member,
            int generation) {
        var saved = cluster.latestImage().group(group);
        boolean isSavedMember =
                saved != null
                        && saved.generation() == generation
                        && saved.members().stream().anyMatch(m -> m.memberId().equals(member));
        boolean tooSoon =
                epochState != null
                        && epochState.membershipUnchanged
                        && nowMs - epochState.sinceMs < shortestSessionMs;
        require(
                !(isSavedMember && tooSoon),
                "group %s: the coordinator of epoch %s rejected member %s of generation %s before"
                        + " its session could expire",
                group,
                epochState == null ? -1 : epochState.epoch,
                member,
                generation);
    }

    /// The last commit of a partition.
    private record LastCommit(int generation, long offset, long serial) {}

    /// The commit history of one group. Commits are numbered from 0 in the order in which they are
    /// applied.
    private static final class CommitHistory {
        final LastCommit[] last;

        /// By partition: the number of the latest acknowledged commit, or a negative value if there
        /// is none.
        final long[] lastAcknowledged;

        /// By partition: commits with a lower number have been deleted.
        final long[] deletedBefore;

        final Map<Long, Long> orderBySerial = new LinkedHashMap<>();
        final Map<Long, String> owners = new LinkedHashMap<>();
        private long count;

        CommitHistory(int partitions) {
            last = new LastCommit[partitions];
            lastAcknowledged = new long[partitions];
            deletedBefore = new long[partitions];
            deleteAll();
        }

        void write(int partition, CommitOrigin commit, long offset) {
            last[partition] = new LastCommit(commit.generation(), offset, commit.serial());
            orderBySerial.put(commit.serial(), count++);
        }

        long orderOf(CommitOrigin commit) {
            return orderBySerial.getOrDefault(commit.serial(), -1L);
        }

        void acknowledge(int partition, CommitOrigin commit) {
            long order = orderOf(commit);
            if (order >= deletedBefore[partition]) {
                lastAcknowledged[partition] = Math.max(lastAcknowledged[partition], order);
            }
        }

        void delete(int partition) {
            last[partition] = null;
            lastAcknowledged[partition] = -1;
            deletedBefore[partition] = count;
        }

        void deleteAll() {
            for (int partition = 0; partition < last.length; partition++) {
                delete(partition);
            }
        }
    }
}
