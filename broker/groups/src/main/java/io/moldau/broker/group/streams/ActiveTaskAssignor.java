package io.moldau.broker.group.streams;

import io.moldau.metadata.streams.MemberTasks;
import io.moldau.metadata.streams.TaskId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Computes the target owner of each active task.
///
/// The numbers of stateful tasks of any two members differ by one at most, and so do the numbers of
/// all their tasks. Within these quotas a task stays with its owner. A task that has to move goes
/// to a member that has its state, or else to the member with the fewest tasks of its subtopology.
final class ActiveTaskAssignor {
    /// The tasks of one member.
    private static final class Load {
        final StreamsMember member;

        /// The member's position within its process. Ties are broken by it, which spreads tasks
        /// across processes.
        final int thread;

        /// The number of tasks from the previous round.
        int settled;

        /// The member's tasks in this round, and the number that it must end with.
        final SortedSet<TaskId> tasks = new TreeSet<>();

        int quota;

        /// The number of tasks without an owner for which the member has state.
        int candidacies;

        Load(StreamsMember member, int thread) {
            this.member = member;
            this.thread = thread;
        }

        int room() {
            return quota - tasks.size();
        }
    }

    private final List<Load> loads = new ArrayList<>();
    private final Map<TaskId, Load> previousOwners = new HashMap<>();
    private final Map<TaskId, List<Load>> withState = new HashMap<>();
    private final SortedMap<TaskId, StreamsMember> result = new TreeMap<>();

    private ActiveTaskAssignor(Collection<StreamsMember> members) {
        var threads = new HashMap<String, Integer>();
        members.forEach(member ->
                loads.add(new Load(member, threads.merge(member.processId(), 1, Integer::sum))));
        loads.sort(Comparator.comparingInt(load -> load.thread));
        for (var load : loads) {
            // A task whose target owner has left returns to the member that still runs it.
            load.member.planned.active().forEach(task -> previousOwners.putIfAbsent(task, load));
            load.member.target.active().forEach(task -> previousOwners.put(task, load));
            var tasks = load.member.assigned.all();
            tasks.addAll(load.member.progress.offsets().keySet());
            tasks.forEach(
                    task -> withState.computeIfAbsent(task, _ -> new ArrayList<>()).add(load));
        }
    }

    /// @param members not empty
    static SortedMap<TaskId, StreamsMember> assign(
            Collection<StreamsMember> members, ResolvedTopology topology) {
        var assignor = new ActiveTaskAssignor(members);
        assignor.distribute(topology.tasks(true));
        assignor.distribute(topology.tasks(false));
        return assignor.result;
    }

    private void distribute(List<TaskId> tasks) {
        var unowned = new TreeSet<TaskId>();
        for (var task : tasks) {
            var owner = previousOwners.get(task);
            if (owner == null) {
                unowned.add(task);
                withState.getOrDefault(task, List.of()).forEach(load -> load.candidacies++);
            } else {
                owner.tasks.add(task);
            }
        }
        setQuotas(result.size() + tasks.size());
        unowned.removeIf(this::giveToMemberWithState);
        loads.forEach(load -> releaseSurplus(load, unowned));
        MemberTasks.bySubtopology(unowned).forEach(this::spread);
        for (var load : loads) {
            load.tasks.forEach(task -> result.put(task, load.member));
            load.settled += load.tasks.size();
            load.tasks.clear();
            load.candidacies = 0;
        }
    }

    /// The remainder of the division goes to the members for which it avoids a restoration.
    private void setQuotas(int total) {
        int share = total / loads.size();
        var ranked = new ArrayList<>(loads);
        ranked.sort(
                Comparator.<Load, Boolean>comparing(load -> load.settled <= share)
                        .thenComparing(load -> load.settled + load.tasks.size() <= share)
                        .thenComparing(load ->
                                load.settled
                                                + load.tasks.stream()
                                                        .filter(load.member::holds)
                                                        .count()
                                        <= share)
                        .thenComparing(load ->
                                load.settled + load.tasks.size() + load.candidacies <= share));
        for (int i = 0; i < ranked.size(); i++) {
            var load = ranked.get(i);
            load.quota = share + (i < total % loads.size() ? 1 : 0) - load.settled;
        }
    }

    /// Returns false if no member with state for the task has room for it.
    private boolean giveToMemberWithState(TaskId task) {
        var best =
                withState.getOrDefault(task, List.of()).stream()
                        .filter(load -> load.room() > 0)
                        .max(
                                Comparator.<Load, Boolean>comparing(
                                                load -> load.member.holdsActive(task))
                                        .thenComparing(load -> load.member.holds(task))
                                        .thenComparingLong(
                                                load -> load.member.progress.offset(task)));
        best.ifPresent(load -> load.tasks.add(task));
        return best.isPresent();
    }

    /// Releases first the tasks for which another member has state, then those that the member has
    /// not started, then those of the subtopologies of which it has the most.
    private void releaseSurplus(Load load, Set<TaskId> unowned) {
        if (load.room() >= 0) {
            return;
        }
        var ranks = new HashMap<TaskId, Integer>();
        var counts = new HashMap<String, Integer>();
        load.tasks.forEach(
                task -> ranks.put(task, counts.merge(task.subtopology(), 1, Integer::sum)));
        var candidates = new ArrayList<>(load.tasks);
        candidates.sort(
                Comparator.<TaskId, Boolean>comparing(load.member::holds)
                        .thenComparingInt(task -> -ranks.get(task)));
        for (var task : candidates) {
            if (load.room() < 0 && giveToMemberWithState(task)) {
                load.tasks.remove(task);
            }
        }
        for (var task : candidates) {
            if (load.room() < 0 && load.tasks.remove(task)) {
                unowned.add(task);
            }
        }
    }

    private void spread(String subtopology, List<Integer> partitions) {
        record Candidate(Load load, int sameSubtopology, int room, int order) {}
        var queue =
                new PriorityQueue<>(
                        Comparator.comparingInt(Candidate::sameSubtopology)
                                .thenComparingInt(candidate -> -candidate.room())
                                .thenComparingInt(Candidate::order));
        var first = new TaskId(subtopology, 0);
        var last = new TaskId(subtopology, Integer.MAX_VALUE);
        for (var load : loads) {
            if (load.room() > 0) {
                queue.add(
                        new Candidate(
                                load,
                                load.tasks.subSet(first, last).size(),
                                load.room(),
                                queue.size()));
            }
        }
        for (int partition : partitions) {
            var next = queue.remove();
            next.load().tasks.add(new TaskId(subtopology, partition));
            if (next.room() > 1) {
                queue.add(
                        new Candidate(
                                next.load(),
                                next.sameSubtopology() + 1,
                                next.room() - 1,
                                next.order()));
            }
        }
    }
}
