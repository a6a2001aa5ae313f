package io.moldau.chaos.sim.group;

import io.moldau.broker.group.GroupAnswer;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.group.SimCoordinator.Term;
import io.moldau.chaos.sim.world.Luck;
import io.moldau.chaos.sim.world.Mix;
import io.moldau.chaos.sim.world.Rules.Committer;
import io.moldau.chaos.sim.world.Violation;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A simulated group. It has a fixed number of member slots, replaces members that have stopped,
/// and passes offset responses to the checker. Subclasses implement the group protocol.
abstract class SimGroup<M extends SimProcess> {
    final List<M> members = new ArrayList<>();
    private final SimCluster cluster;
    private final GroupJudge judge;
    private final List<SimCoordinator> coordinators;
    private final String name;
    private final Pace pace;
    private final Luck luck;
    private final List<Optional<String>> instances = new ArrayList<>();
    private int processes;
    private long lastSerial;

    /// @param luck the random source of this group
    SimGroup(
            String name,
            int number,
            Pace pace,
            Luck luck,
            GroupJudge judge,
            List<SimCoordinator> coordinators) {
        this.name = name;
        this.pace = pace;
        this.luck = luck;
        this.cluster = judge.cluster();
        this.judge = judge;
        this.coordinators = coordinators;
        lastSerial = number * 1_000_000L;
    }

    /// Starts the initial members and an offset monitor.
    void begin() {
        boolean isStatic = luck.chance(0.3);
        int size = 1 + luck.below(4);
        for (int place = 0; place < size; place++) {
            instances.add(isStatic ? Optional.of(name + "-" + place) : Optional.empty());
            members.add(newProcess(place));
        }
        keep();
        new Onlooker(this, new Luck(cluster.mix().seed(), 60_000 + name.hashCode())).look();
    }

    private M newProcess(int place) {
        var process = "%s-%s.%s".formatted(name, place, ++processes);
        return member(
                instances.get(place),
                process,
                new Luck(cluster.mix().seed(), 50_000 + process.hashCode()));
    }

    /// Replaces stopped members after a random delay.
    private void keep() {
        for (int place = 0; place < members.size(); place++) {
            if (members.get(place).isGone() && luck.chance(0.4)) {
                members.set(place, newProcess(place));
            }
        }
        cluster.timeline().in(luck.between(20, 400), this::keep);
    }

    // ---- protocol-specific behavior ----

    abstract M member(Optional<String> instance, String process, Luck ofProcess);

    /// Returns the member ID and generation that `coordinator` uses to validate a commit.
    abstract Committer committer(SimCoordinator coordinator, String memberId, int generation);

    /// Called when a coordinator receives a classic protocol request.
    void onRequest(SimCoordinator coordinator, Class<? extends GroupAnswer> type) {}

    /// Called when a coordinator responds to a classic protocol request.
    ///
    /// @param term the state of the responding coordinator, or null if the node is not the
    ///     coordinator
    abstract void onAnswer(
            SimCoordinator coordinator,
            @Nullable Term term,
            SimProcess member,
            Asking<?> asking,
            GroupAnswer given);

    /// Called with the error code of a heartbeat or commit response.
    ///
    /// @param term the state of the responding coordinator, or null if the node is not the
    ///     coordinator
    abstract void onTold(
            SimCoordinator coordinator,
            @Nullable Term term,
            String memberId,
            int generation,
            Errors error);

    /// Called before a member sends its leave request.
    void onLeaving(String memberId) {}

    /// Describes an unmet liveness condition, or returns null if all members own their assignments
    /// and have committed since `sinceMs`.
    abstract @Nullable String unfinished(long sinceMs);

    // ---- accessors ----

    Surroundings surroundings() {
        return new Surroundings(name, cluster, pace);
    }

    SimCluster cluster() {
        return cluster;
    }

    GroupJudge judge() {
        return judge;
    }

    String name() {
        return name;
    }

    Pace pace() {
        return pace;
    }

    long nextSerial() {
        return ++lastSerial;
    }

    SimCoordinator coordinator(SimNode node) {
        return coordinators.get(node.id() - 1);
    }

    M anyMember(Luck by) {
        return members.get(by.below(members.size()));
    }

    void resume() {
        members.forEach(SimProcess::resume);
    }

    /// Describes the group on each node that considers itself its coordinator.
    List<String> views() {
        return coordinators.stream().flatMap(each -> each.view(name).stream()).toList();
    }

    Violation unexpected(String process, Errors error) {
        return new Violation("member %s of group %s received the unexpected error %s".formatted(process, name, error));
    }

    // ---- checker callbacks ----

    /// Reports the acknowledged offsets to the checker, and returns the error code for the client.
    Errors onCommitted(CommitOffsets command, Outcome outcome) {
        if (outcome instanceof Outcome.Refused(var error, _)) {
            return error;
        }
        var gone = outcome instanceof Outcome.OffsetsCommitted(var topics) ? topics : List.of();
        for (var topic : command.topics()) {
            for (var partition : topic.partitions()) {
                judge.onCommitted(
                        name,
                        partition.partition(),
                        Commit.of(partition.metadata()),
                        gone.contains(topic.topicId()));
            }
        }
        return gone.isEmpty() ? Errors.NONE : Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    /// Checks the fetched offsets and returns them by partition.
    Map<Integer, Long> read(CommittedOffsets offsets, long[] known) {
        judge.onRead(name, known, offsets);
        var read = new HashMap<Integer, Long>();
        for (int partition = 0; partition < known.length; partition++) {
            var committed = offsets.get(name, Mix.TOPIC, partition);
            if (committed != null) {
                read.put(partition, committed.offset());
            }
        }
        return read;
    }
}
