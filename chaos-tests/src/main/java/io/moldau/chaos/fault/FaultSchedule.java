package io.moldau.chaos.fault;

import io.moldau.chaos.fault.FaultKind.Family;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/// Generates an unbounded sequence of episodes. The same seed and fault kinds produce the same
/// sequence.
///
/// An episode has one or two major faults, which make processes or replicas unavailable, and
/// several minor faults that overlap with them and with the recovery. The kinds in each category
/// are drawn in shuffled rounds, each once per round, so that even a short run covers most of them.
/// Only the pause of a coordinator occurs more often, because each meets only a few of the
/// combinations of client, request and timing. Not thread-safe.
public final class FaultSchedule {
    private static final double TWO_MAJOR_FAULTS_PROBABILITY = 0.4;
    private static final int MINOR_FAULTS_MAX = 4;
    private static final int OTHER_KINDS_PER_COORDINATOR_PAUSE = 2;
    private static final int STAGGER_MS = 3_000;
    private static final int QUIET_MS_MIN = 800;
    private static final int QUIET_MS_MAX = 2_000;
    private static final double ALL_NODES_PROBABILITY = 0.08;

    private final Random random;
    private final Round majorFaults;
    private final Round minorFaults;
    private final boolean alternates;
    private int episodes;

    /// Draws fault kinds in shuffled rounds, so that each kind is used once before any is repeated.
    private final class Round {
        private final List<FaultKind> kinds;
        private final Deque<FaultKind> remaining = new ArrayDeque<>();

        private Round(List<FaultKind> kinds) {
            this.kinds = kinds;
        }

        /// Adds up to `count` of the round's remaining kinds to `selected`, in order. Kinds that
        /// are incompatible with those in `selected` are left for later.
        private void draw(int count, List<FaultKind> selected) {
            for (int i = 0; i < count && !kinds.isEmpty(); i++) {
                if (remaining.isEmpty()) {
                    var all = new ArrayList<>(kinds);
                    Collections.shuffle(all, random);
                    remaining.addAll(all);
                }
                remaining.stream()
                        .filter(kind ->
                                selected.stream().allMatch(other -> areCompatible(kind, other)))
                        .findFirst()
                        .ifPresent(kind -> {
                            remaining.remove(kind);
                            selected.add(kind);
                        });
            }
        }
    }

    private FaultSchedule(long seed, Set<FaultKind> kinds) {
        this.random = new Random(seed);
        var categories =
                EnumSet.copyOf(kinds).stream()
                        .collect(Collectors.partitioningBy(FaultKind::removesReplicas));
        this.majorFaults = new Round(withRepeatedCoordinatorPause(categories.get(true)));
        this.minorFaults = new Round(categories.get(false));
        // Otherwise a minor fault that no major one is compatible with would never occur.
        this.alternates =
                minorFaults.kinds.stream()
                        .anyMatch(minor ->
                                majorFaults.kinds.stream()
                                        .noneMatch(major -> areCompatible(minor, major)));
    }

    private static List<FaultKind> withRepeatedCoordinatorPause(List<FaultKind> kinds) {
        var round = new ArrayList<>(kinds);
        if (round.remove(FaultKind.COORDINATOR_PAUSE)) {
            int count = Math.max(1, round.size() / OTHER_KINDS_PER_COORDINATOR_PAUSE);
            round.addAll(Collections.nCopies(count, FaultKind.COORDINATOR_PAUSE));
        }
        return round;
    }

    /// @param kinds must not be empty
    public static FaultSchedule of(long seed, Set<FaultKind> kinds) {
        return new FaultSchedule(seed, kinds);
    }

    public FaultEpisode next() {
        var selected = new ArrayList<FaultKind>();
        int majorCount = random.nextDouble() < TWO_MAJOR_FAULTS_PROBABILITY ? 2 : 1;
        majorFaults.draw(alternates && episodes % 2 == 1 ? 0 : majorCount, selected);
        minorFaults.draw(1 + random.nextInt(MINOR_FAULTS_MAX), selected);
        // Network faults start before process faults as often as after them, to test that a
        // follower that lags when its leader stops is not elected. Only a fault that needs a
        // healthy cluster always starts first.
        Collections.shuffle(selected, random);
        selected.sort((one, other) ->
                Boolean.compare(other.requiresAllProcesses(), one.requiresAllProcesses()));
        var faults = new ArrayList<PlannedFault>();
        long startDelayMs = 0;
        for (var kind : selected) {
            faults.add(fault(kind, startDelayMs));
            startDelayMs += 500 + random.nextInt(STAGGER_MS);
        }
        long quietMs = (long) QUIET_MS_MIN + random.nextInt(QUIET_MS_MAX - QUIET_MS_MIN);
        return new FaultEpisode(++episodes, faults, quietMs);
    }

    static boolean areCompatible(FaultKind one, FaultKind other) {
        if (one == other) {
            return false;
        }
        if (excludes(one, other) || excludes(other, one)) {
            return false;
        }
        // A manual assignment from an outdated sample would keep the lower replication factor.
        if ((one == FaultKind.BALANCE || other == FaultKind.BALANCE)
                && one.changesAssignments()
                && other.changesAssignments()) {
            return false;
        }
        return !(one.requiresAllProcesses() && other.removesReplicas())
                && !(other.requiresAllProcesses() && one.removesReplicas());
    }

    private static boolean excludes(FaultKind one, FaultKind other) {
        return (one.family() == Family.AVAILABILITY && other.affectsNodes())
                || (one == FaultKind.COORDINATOR_PAUSE && other.family() == Family.PROCESS)
                || (one == FaultKind.LATE_REQUEST
                        && (other == FaultKind.COORDINATOR_PAUSE
                                || other.family() == Family.AVAILABILITY))
                || (one.family() == Family.STORE && other.family() == Family.STORE)
                || (one.family() == Family.MEMBERS && other.changesAssignments())
                || (one == FaultKind.FULL_RESTORE && other.changesAssignments());
    }

    private PlannedFault fault(FaultKind kind, long startDelayMs) {
        long spread = kind.durationMsMax() - kind.durationMsMin();
        long durationMs = kind.durationMsMin() + (spread == 0 ? 0 : random.nextLong(spread));
        return new PlannedFault(
                kind, chooseTarget(kind), startDelayMs, durationMs, random.nextLong());
    }

    private FaultTarget chooseTarget(FaultKind kind) {
        var targets =
                switch (kind) {
                    case KILL, FAST_RESTART, TERM, PAUSE ->
                            List.of(
                                    FaultTarget.ONE,
                                    FaultTarget.MINORITY,
                                    FaultTarget.MAJORITY,
                                    FaultTarget.LEADER,
                                    FaultTarget.LEADER,
                                    FaultTarget.CONTROLLER,
                                    FaultTarget.CONTROLLER);
                    case ISOLATE, DELAY, THROTTLE, BLACKHOLE, RESET ->
                            List.of(
                                    FaultTarget.ONE,
                                    FaultTarget.MINORITY,
                                    FaultTarget.MAJORITY,
                                    FaultTarget.LEADER,
                                    FaultTarget.CONTROLLER);
                    case PARTITION_ONE_WAY,
                            PARTITION,
                            CLOCK,
                            VOTERS,
                            TRUNCATE,
                            FLIP_BITS,
                            STALE_LOG,
                            DELETE_INDEX,
                            POWER_LOSS,
                            DISK_LOSS ->
                            List.of(FaultTarget.ONE, FaultTarget.LEADER, FaultTarget.CONTROLLER);
                    case DISK_HANG,
                            METADATA_HANG,
                            DISK_SLOW,
                            SLOW_NODE,
                            VANISH,
                            RACK_LOSS,
                            FULL_RESTORE ->
                            List.of(FaultTarget.CONTROLLER, FaultTarget.FOLLOWER);
                    case SHRINK, REPLACE_NODE, REPLACE_DISK, SWAP_VOTER, VOTER_LOSS ->
                            List.of(FaultTarget.ONE, FaultTarget.CONTROLLER);
                    case ROLLING, POWER_CUT -> List.of(FaultTarget.ALL);
                    case COORDINATOR_PAUSE,
                            REASSIGN,
                            ELECT,
                            BALANCE,
                            CLIENT_CRASH,
                            LATE_REQUEST,
                            DISK_FULL,
                            LOG_DIR_HANG,
                            DISK_NEARLY_FULL,
                            DISK_SWAP,
                            LOG_DIR_SWAP,
                            LOG_DIR_ROLLBACK,
                            STORE_STOP,
                            STORE_PAUSE,
                            GROW ->
                            List.of(FaultTarget.ONE);
                };
        boolean allNodes =
                kind.family() == Family.PROCESS
                        && targets.contains(FaultTarget.MAJORITY)
                        && random.nextDouble() < ALL_NODES_PROBABILITY;
        return allNodes ? FaultTarget.ALL : targets.get(random.nextInt(targets.size()));
    }
}
