package io.moldau.broker.group.streams;

import io.moldau.metadata.streams.TaskId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Computes the target members of the standby tasks.
///
/// The copies of a task are in different processes, so a group with few processes has fewer standby
/// tasks than configured. A standby task stays where its state is. It moves only if that spreads
/// the task over more values of the configured tags, or balances the stateful tasks.
final class StandbyTaskAssignor {
    /// Bounds the search for better members. Only a group with thousands of tasks, in which few
    /// members differ in their tags or processes, reaches it.
    private static final long CANDIDATES_MAX = 5_000_000;

    private static final int NO_VALUE = -1;

    /// A member whose process id and tag values are replaced with numbers, which compare faster.
    private static final class Candidate {
        final StreamsMember member;
        final int process;
        final int[] tagValues;

        /// The number of stateful tasks, active and standby.
        int load;

        Candidate(StreamsMember member, int process, int[] tagValues) {
            this.member = member;
            this.process = process;
            this.tagValues = tagValues;
        }
    }

    private final Map<StreamsMember, Candidate> candidates = new HashMap<>();
    private final TreeSet<Candidate> byLoad =
            new TreeSet<>(
                    Comparator.<Candidate>comparingInt(candidate -> candidate.load)
                            .thenComparing(candidate -> candidate.member.id));

    /// The owner of each stateful task, followed by the members of its standby tasks.
    private final SortedMap<TaskId, List<Candidate>> copies = new TreeMap<>();

    /// The numbers of the values of each tag.
    private final List<Map<String, Integer>> tagValues = new ArrayList<>();

    private long candidatesLeft = CANDIDATES_MAX;

    private StandbyTaskAssignor(Collection<StreamsMember> members, List<String> tags) {
        var processes = new HashMap<String, Integer>();
        tags.forEach(_ -> tagValues.add(new HashMap<>()));
        for (var member : members) {
            int[] values = new int[tags.size()];
            Arrays.setAll(
                    values,
                    tag -> numberOf(member.metadata.tags().get(tags.get(tag)), tagValues.get(tag)));
            candidates.put(
                    member, new Candidate(member, numberOf(member.processId(), processes), values));
        }
        byLoad.addAll(candidates.values());
    }

    private static int numberOf(@Nullable String value, Map<String, Integer> numbers) {
        return value == null ? NO_VALUE : numbers.computeIfAbsent(value, _ -> numbers.size());
    }

    /// @param active the result of [ActiveTaskAssignor]
    static Map<TaskId, List<StreamsMember>> assign(
            Collection<StreamsMember> members,
            SortedMap<TaskId, StreamsMember> active,
            ResolvedTopology topology,
            StreamsGroupSettings.Replicas settings) {
        long processes = members.stream().map(StreamsMember::processId).distinct().count();
        int count = (int) Math.min(settings.standbys(), processes - 1);
        if (count == 0) {
            return Map.of();
        }
        var assignor = new StandbyTaskAssignor(members, settings.tags());
        for (var task : topology.tasks(true)) {
            var holders = new ArrayList<Candidate>();
            assignor.copies.put(task, holders);
            assignor.add(holders, assignor.candidates.get(active.get(task)));
        }
        members.forEach(member -> assignor.keep(member, member.target.standby(), count));
        members.forEach(member -> assignor.keep(member, member.assigned.all(), count));
        assignor.fill(count);
        assignor.improve();
        var standbys = new TreeMap<TaskId, List<StreamsMember>>();
        assignor.copies.forEach((task, holders) ->
                standbys.put(task, holders.stream().skip(1).map(holder -> holder.member).toList()));
        return standbys;
    }

    private void addLoad(Candidate candidate, int change) {
        byLoad.remove(candidate);
        candidate.load += change;
        byLoad.add(candidate);
    }

    private void add(List<Candidate> holders, Candidate candidate) {
        holders.add(candidate);
        addLoad(candidate, 1);
    }

    private void keep(StreamsMember member, Set<TaskId> tasks, int count) {
        var candidate = candidates.get(member);
        for (var task : tasks) {
            var holders = copies.get(task);
            if (holders != null
                    && holders.size() <= count
                    && isInAnotherProcess(candidate, holders)) {
                add(holders, candidate);
            }
        }
    }

    private void fill(int count) {
        for (var holders : copies.values()) {
            while (holders.size() <= count) {
                add(holders, best(holders));
            }
        }
    }

    /// Each move increases the number of distinct tag values, or keeps it and reduces the
    /// imbalance, so the loop ends. Its result is unchanged by the next assignment.
    private void improve() {
        boolean hasMoved;
        do {
            hasMoved = false;
            for (var holders : copies.values()) {
                for (var standby : List.copyOf(holders.subList(1, holders.size()))) {
                    hasMoved |= candidatesLeft > 0 && moveIfBetter(holders, standby);
                }
            }
        } while (hasMoved);
    }

    private boolean moveIfBetter(List<Candidate> holders, Candidate current) {
        var others = new ArrayList<>(holders);
        others.remove(current);
        var best = best(others);
        int gain = newTagValues(best, others) - newTagValues(current, others);
        if (gain < 0 || (gain == 0 && best.load + 1 >= current.load)) {
            return false;
        }
        holders.remove(current);
        addLoad(current, -1);
        add(holders, best);
        return true;
    }

    /// Returns the least loaded of the members that add the most tag values to `holders`.
    private Candidate best(List<Candidate> holders) {
        int attainable = tagsWithUnusedValues(holders);
        Candidate best = null;
        int bestValues = -1;
        for (var candidate : byLoad) {
            int values =
                    isInAnotherProcess(candidate, holders) ? newTagValues(candidate, holders) : -1;
            if (values > bestValues) {
                best = candidate;
                bestValues = values;
            }
            candidatesLeft--;
            if (bestValues == attainable || (best != null && candidatesLeft <= 0)) {
                break;
            }
        }
        return Objects.requireNonNull(best);
    }

    private int tagsWithUnusedValues(List<Candidate> holders) {
        int count = 0;
        for (int tag = 0; tag < tagValues.size(); tag++) {
            int used = 0;
            for (int i = 0; i < holders.size(); i++) {
                used += hasNewValue(holders.get(i), tag, holders.subList(0, i)) ? 1 : 0;
            }
            count += used < tagValues.get(tag).size() ? 1 : 0;
        }
        return count;
    }

    private static boolean isInAnotherProcess(Candidate candidate, List<Candidate> holders) {
        for (int i = 0; i < holders.size(); i++) {
            if (holders.get(i).process == candidate.process) {
                return false;
            }
        }
        return true;
    }

    /// Counts the tags for which the candidate has a value that none of `holders` has.
    private static int newTagValues(Candidate candidate, List<Candidate> holders) {
        int count = 0;
        for (int tag = 0; tag < candidate.tagValues.length; tag++) {
            count += hasNewValue(candidate, tag, holders) ? 1 : 0;
        }
        return count;
    }

    private static boolean hasNewValue(Candidate candidate, int tag, List<Candidate> holders) {
        int value = candidate.tagValues[tag];
        boolean isNew = value != NO_VALUE;
        for (int i = 0; isNew && i < holders.size(); i++) {
            isNew = value != holders.get(i).tagValues[tag];
        }
        return isNew;
    }
}
