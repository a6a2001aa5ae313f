package io.moldau.broker.group.streams;

import io.moldau.metadata.streams.MemberTasks;
import io.moldau.metadata.streams.TaskId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Computes the next step from the members' planned tasks toward their targets.
///
/// A stateful task stays active on its owner until the process of its target owner has a replica
/// that has caught up. Meanwhile the target owner has a warm-up task, as soon as the group's limit
/// allows one. If the owner has left, the member with the most recent state stands in for it.
final class WarmupPlanner {
    /// A task that stays active on `owner` until `destination` has caught up.
    private record Move(TaskId task, StreamsMember owner, StreamsMember destination) {}

    private final StreamsMembers members;
    private final ResolvedTopology topology;
    private final StreamsGroupSettings.Replicas settings;
    private final Map<StreamsMember, TasksBuilder> plan = new LinkedHashMap<>();
    private final Map<TaskId, StreamsMember> plannedOwners = new HashMap<>();
    private final Map<TaskId, List<StreamsMember>> plannedReplicas = new HashMap<>();
    private final Map<TaskId, List<StreamsMember>> targetStandbys = new HashMap<>();

    private WarmupPlanner(
            StreamsMembers members,
            ResolvedTopology topology,
            StreamsGroupSettings.Replicas settings) {
        this.members = members;
        this.topology = topology;
        this.settings = settings;
        for (var member : members.all()) {
            plan.put(member, TasksBuilder.of(member.target));
            member.planned.active().forEach(task -> plannedOwners.put(task, member));
            member.planned
                    .replicas()
                    .forEach(task ->
                            plannedReplicas
                                    .computeIfAbsent(task, _ -> new ArrayList<>())
                                    .add(member));
            member.target
                    .standby()
                    .forEach(task ->
                            targetStandbys
                                    .computeIfAbsent(task, _ -> new ArrayList<>())
                                    .add(member));
        }
    }

    /// Returns the planned tasks of every member.
    static Map<StreamsMember, MemberTasks> plan(
            StreamsMembers members,
            ResolvedTopology topology,
            StreamsGroupSettings.Replicas settings) {
        return new WarmupPlanner(members, topology, settings).build();
    }

    private Map<StreamsMember, MemberTasks> build() {
        var moves = new ArrayList<Move>();
        for (var destination : members.all()) {
            for (var task : destination.target.active()) {
                var owner = interimOwner(task, destination);
                if (owner != null) {
                    moves.add(new Move(task, owner, destination));
                }
            }
        }
        // A warm-up in progress continues, and one that starts from a standby task is short.
        moves.sort(
                Comparator.<Move, Boolean>comparing(
                                move -> !move.destination().planned.warmup().contains(move.task()))
                        .thenComparing(move -> !move.destination().holds(move.task()))
                        .thenComparing(Move::task));
        for (int i = 0; i < moves.size(); i++) {
            defer(moves.get(i), i < settings.warmups());
        }
        var result = new LinkedHashMap<StreamsMember, MemberTasks>();
        plan.forEach((member, tasks) -> result.put(member, tasks.build()));
        return result;
    }

    /// Returns the member that runs the task until `destination` has caught up, or null if
    /// `destination` takes it now.
    private @Nullable StreamsMember interimOwner(TaskId task, StreamsMember destination) {
        var owner = plannedOwners.get(task);
        if (destination.equals(owner)
                || settings.warmups() == 0
                || !topology.isStateful(task)
                || !destination.metadata.reportsTaskOffsets()) {
            return null;
        }
        var holders = members.holders(task);
        if (holders.stream()
                .anyMatch(holder ->
                        holder.sharesProcessWith(destination)
                                && holder.hasCaughtUp(task, settings.acceptableLag()))) {
            return null;
        }
        if (owner == null) {
            owner = substitute(task, destination);
        }
        return owner == null || owner.sharesProcessWith(destination) ? null : owner;
    }

    /// Returns the member with the most recent state of a task that has no owner, or null if the
    /// local state of `destination` is about as recent.
    private @Nullable StreamsMember substitute(TaskId task, StreamsMember destination) {
        var best =
                members.holders(task).stream()
                        .filter(holder -> !holder.hasLeftTemporarily())
                        .max(
                                Comparator.<StreamsMember, Boolean>comparing(
                                                holder -> holder.holdsActive(task))
                                        .thenComparing(holder ->
                                                holder.hasCaughtUp(task, settings.acceptableLag()))
                                        .thenComparingLong(holder -> holder.progress.offset(task))
                                        .thenComparing(destination::sharesProcessWith))
                        .orElse(null);
        if (best == null || best.holdsActive(task)) {
            return best;
        }
        long local = destination.progress.offset(task);
        return local >= 0
                        && best.progress.offset(task) - local <= settings.acceptableLag()
                        && !best.hasCaughtUp(task, settings.acceptableLag())
                ? null
                : best;
    }

    /// Keeps the task on its interim owner, with as many standby tasks as the target has.
    private void defer(Move move, boolean warmsUp) {
        var task = move.task();
        var standbys = targetStandbys.getOrDefault(task, List.of());
        standbys.forEach(member -> plan.get(member).remove(task));
        plan.get(move.destination()).remove(task);
        plan.get(move.owner()).active.add(task);
        var processes = new HashSet<>(Set.of(move.owner().processId()));
        if (warmsUp) {
            plan.get(move.destination()).warmup.add(task);
            processes.add(move.destination().processId());
        }
        var candidates = new ArrayList<>(standbys);
        candidates.addAll(plannedReplicas.getOrDefault(task, List.of()));
        candidates.add(move.destination());
        int missing = standbys.size();
        for (var member : candidates) {
            if (missing > 0 && processes.add(member.processId())) {
                plan.get(member).standby.add(task);
                missing--;
            }
        }
    }
}
