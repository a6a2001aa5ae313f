package io.moldau.chaos.sim.group;

import com.google.errorprone.annotations.FormatMethod;
import io.moldau.broker.coordinator.CoordinatorSeat;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.metadata.SimMetadata.DecisionListener;
import io.moldau.chaos.sim.world.Mix;
import io.moldau.chaos.sim.world.Violation;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.DeleteOffsets;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.metadata.Outcome;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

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
final class GroupJudge implements DecisionListener {
    private final SimCluster cluster;
    private final Map<String, Ledger> ledgers = new LinkedHashMap<>();
    private long acknowledged;
    private long takeovers;

    GroupJudge(SimCluster cluster, List<String> groups) {
        this.cluster = cluster;
        groups.forEach(group -> ledgers.put(group, new Ledger(cluster.mix().partitions())));
    }

    SimCluster cluster() {
        return cluster;
    }

    Set<String> groups() {
        return ledgers.keySet();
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
    public void onDecided(MetadataCommand command, Outcome outcome, ClusterImage before) {
        if (outcome instanceof Outcome.Refused) {
            return;
        }
        if (command instanceof CommitOffsets commit) {
            onCommit(commit, before);
        } else if (command instanceof SaveGroup(var group, _)) {
            onSave(group, before.group(group.groupId()));
        } else if (command instanceof DeleteOffsets(var group, var topics, _)
                && ledgers.containsKey(group)) {
            checkEmpty(group, before);
            topics.forEach(topic -> topic.partitions().forEach(ledgers.get(group)::forget));
        } else if (command instanceof DeleteGroup(var group, _) && ledgers.containsKey(group)) {
            checkEmpty(group, before);
            ledgers.get(group).forgetAll();
            ledgers.get(group).owners.clear();
        } else if (command instanceof DeleteTopic(var topic)
                && Mix.TOPIC.equals(before.topicName(topic))) {
            ledgers.values().forEach(Ledger::forgetAll);
        }
    }

    private void onCommit(CommitOffsets command, ClusterImage image) {
        var ledger = ledgers.get(command.group());
        boolean isOfConsumers = image.consumerGroup(command.group()) != null;
        for (var topic : command.topics()) {
            if (image.topic(topic.topicId()) == null) {
                continue; // The topic was deleted, so the commit has no effect.
            }
            for (var partition : topic.partitions()) {
                var commit = Commit.of(partition.metadata());
                var last = ledger.last[partition.partition()];
                check(
                        last == null || commit.generation() >= last.generation(),
                        "group %s: partition %s has a commit from stale generation %s after %s",
                        command.group(),
                        partition.partition(),
                        commit.generation(),
                        last);
                check(
                        last == null
                                || (commit.generation() > last.generation() && !isOfConsumers)
                                || partition.offset() >= last.offset(),
                        "group %s: the committed offset of partition %s decreased to %s from %s",
                        command.group(),
                        partition.partition(),
                        partition.offset(),
                        last);
                ledger.write(partition.partition(), commit, partition.offset());
            }
        }
    }

    private static void onSave(GroupImage group, GroupImage before) {
        check(
                before == null || before.generation() <= group.generation(),
                "group %s: the generation decreased from %s to %s",
                group.groupId(),
                before == null ? 0 : before.generation(),
                group.generation());
    }

    private static void checkEmpty(String group, ClusterImage image) {
        var saved = image.group(group);
        var consumers = image.consumerGroup(group);
        check(
                (saved == null || saved.members().isEmpty())
                        && (consumers == null || consumers.members().isEmpty()),
                "group %s: offsets were deleted while the group has members",
                group);
    }

    // ---- responses to clients ----

    /// Called when a coordinator acknowledges an offset commit.
    void onCommitted(String group, int partition, Commit commit, boolean topicIsGone) {
        acknowledged++;
        var ledger = ledgers.get(group);
        check(
                topicIsGone || ledger.orderOf(commit) >= 0,
                "group %s: commit %s of partition %s was acknowledged, but is not in the metadata",
                group,
                commit,
                partition);
        ledger.answered(partition, commit);
    }

    /// Returns, by partition, the position in the commit order of the latest acknowledged commit. A
    /// later offset fetch must not return an older commit.
    long[] known(String group) {
        return ledgers.get(group).answered.clone();
    }

    /// Called when a coordinator returns a group's committed offsets.
    ///
    /// @param known the result of [#known(String)] at the time the request was sent
    void onRead(String group, long[] known, CommittedOffsets offsets) {
        var ledger = ledgers.get(group);
        for (int partition = 0; partition < known.length; partition++) {
            long least = known[partition];
            if (least < ledger.forgotten[partition]) {
                continue; // There is no acknowledged commit, or it has been deleted.
            }
            var read = offsets.get(group, Mix.TOPIC, partition);
            long order = read == null ? -1 : ledger.orderOf(Commit.of(read.metadata()));
            check(
                    order >= least,
                    "group %s: the offset fetch returned %s for partition %s, but a later commit was acknowledged",
                    group,
                    read,
                    partition);
        }
    }

    /// Called when a coordinator sends a member its assignment.
    ///
    /// @param owner the instance ID of a static member, which is stable across member IDs, or else
    ///     the member ID
    void onAssigned(
            SimNode node, int epoch, String group, int generation, String owner, byte[] assigned) {
        var seat = CoordinatorSeat.of(group, cluster.metadata().newest()).orElseThrow();
        if (seat.node() != node.id() || seat.epoch() != epoch) {
            return; // The coordinator has been replaced, so the assignment is stale.
        }
        for (byte partition : assigned) {
            var before =
                    ledgers.get(group).owners.putIfAbsent(generation * 1000L + partition, owner);
            check(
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
        cluster.timeline()
                .note(
                        20,
                        node.id(),
                        epoch,
                        group.hashCode(),
                        () ->
                                "node %s coordinates %s in epoch %s, generation %s"
                                        .formatted(
                                                node.id(),
                                                group,
                                                epoch,
                                                saved == null ? "none" : saved.generation()));
    }

    /// Called when a coordinator rejects a member as unknown or as having an illegal generation. A
    /// new coordinator must not reject a persisted member before a session can have expired, unless
    /// it has received a join or leave request.
    void onSentAway(
            SimCoordinator.Term term,
            long nowMs,
            long shortestSessionMs,
            String group,
            String member,
            int generation) {
        var saved = cluster.metadata().newest().group(group);
        boolean wasThere =
                saved != null
                        && saved.generation() == generation
                        && saved.members().stream().anyMatch(m -> m.memberId().equals(member));
        boolean tooSoon = term != null && term.quiet && nowMs - term.sinceMs < shortestSessionMs;
        check(
                !(wasThere && tooSoon),
                "group %s: the coordinator of epoch %s rejected member %s of generation %s before its session could expire",
                group,
                term == null ? -1 : term.epoch,
                member,
                generation);
    }

    @FormatMethod
    private static void check(boolean holds, String message, Object... facts) {
        if (!holds) {
            throw new Violation(String.format(Locale.ROOT, message, facts));
        }
    }

    /// The last commit of a partition.
    private record Written(int generation, long offset, long serial) {}

    /// The commit history of one group. Commits are numbered from 0 in the order in which they are
    /// applied.
    private static final class Ledger {
        final Written[] last;

        /// By partition: the number of the latest acknowledged commit, or a negative value if there
        /// is none.
        final long[] answered;

        /// By partition: commits with a lower number have been deleted.
        final long[] forgotten;

        final Map<Long, Long> orders = new LinkedHashMap<>();
        final Map<Long, String> owners = new LinkedHashMap<>();
        private long count;

        Ledger(int partitions) {
            last = new Written[partitions];
            answered = new long[partitions];
            forgotten = new long[partitions];
            forgetAll();
        }

        void write(int partition, Commit commit, long offset) {
            last[partition] = new Written(commit.generation(), offset, commit.serial());
            orders.put(commit.serial(), count++);
        }

        long orderOf(Commit commit) {
            return orders.getOrDefault(commit.serial(), -1L);
        }

        void answered(int partition, Commit commit) {
            long order = orderOf(commit);
            if (order >= forgotten[partition]) {
                answered[partition] = Math.max(answered[partition], order);
            }
        }

        void forget(int partition) {
            last[partition] = null;
            answered[partition] = -1;
            forgotten[partition] = count;
        }

        void forgetAll() {
            for (int partition = 0; partition < last.length; partition++) {
                forget(partition);
            }
        }
    }
}
