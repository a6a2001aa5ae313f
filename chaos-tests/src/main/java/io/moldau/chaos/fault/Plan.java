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
/// Not thread-safe.
public final class Plan {
    private static final double TWO_TAKE = 0.4;
    private static final int DISTURB_MAX = 4;
    private static final int STAGGER_MS = 3_000;
    private static final int CALM_MS_MIN = 800;
    private static final int CALM_MS_MAX = 2_000;
    private static final double EVERYBODY = 0.08;

    private final Random luck;
    private final Round taking;
    private final Round disturbing;
    private int episodes;

    /// Draws fault kinds in shuffled rounds, so that each kind is used once before any is repeated.
    private final class Round {
        private final List<FaultKind> kinds;
        private final Deque<FaultKind> toCome = new ArrayDeque<>();

        private Round(List<FaultKind> kinds) {
            this.kinds = kinds;
        }

        /// Adds up to `count` of the round's remaining kinds to `together`, in order. Kinds that
        /// are incompatible with those in `together` are left for later.
        private void draw(int count, List<FaultKind> together) {
            for (int i = 0; i < count && !kinds.isEmpty(); i++) {
                if (toCome.isEmpty()) {
                    var all = new ArrayList<>(kinds);
                    Collections.shuffle(all, luck);
                    toCome.addAll(all);
                }
                toCome.stream()
                        .filter(kind ->
                                together.stream().allMatch(other -> goTogether(kind, other)))
                        .findFirst()
                        .ifPresent(kind -> {
                            toCome.remove(kind);
                            together.add(kind);
                        });
            }
        }
    }

    private Plan(long seed, Set<FaultKind> kinds) {
        this.luck = new Random(seed);
        var sorts =
                EnumSet.copyOf(kinds).stream()
                        .collect(Collectors.partitioningBy(FaultKind::takesReplicas));
        this.taking = new Round(sorts.get(true));
        this.disturbing = new Round(sorts.get(false));
    }

    /// @param kinds must not be empty
    public static Plan of(long seed, Set<FaultKind> kinds) {
        return new Plan(seed, kinds);
    }

    public Episode next() {
        var together = new ArrayList<FaultKind>();
        taking.draw(luck.nextDouble() < TWO_TAKE ? 2 : 1, together);
        disturbing.draw(1 + luck.nextInt(DISTURB_MAX), together);
        // Network faults start before process faults as often as after them, to test that a
        // follower that lags when its leader stops is not elected. Only a fault that needs a
        // healthy cluster always starts first.
        Collections.shuffle(together, luck);
        together.sort((one, other) ->
                Boolean.compare(other.wantsAllProcesses(), one.wantsAllProcesses()));
        var faults = new ArrayList<PlannedFault>();
        long afterMs = 0;
        for (var kind : together) {
            faults.add(fault(kind, afterMs));
            afterMs += 500 + luck.nextInt(STAGGER_MS);
        }
        long calmMs = (long) CALM_MS_MIN + luck.nextInt(CALM_MS_MAX - CALM_MS_MIN);
        return new Episode(++episodes, faults, calmMs);
    }

    static boolean goTogether(FaultKind one, FaultKind other) {
        if (one == other) {
            return false;
        }
        return !(one.wantsAllProcesses() && other.takesReplicas())
                && !(other.wantsAllProcesses() && one.takesReplicas());
    }

    private PlannedFault fault(FaultKind kind, long afterMs) {
        long spread = kind.lastsMsMax() - kind.lastsMsMin();
        long lastsMs = kind.lastsMsMin() + (spread == 0 ? 0 : luck.nextLong(spread));
        return new PlannedFault(kind, aim(kind), afterMs, lastsMs, luck.nextLong());
    }

    private Aim aim(FaultKind kind) {
        var aims =
                switch (kind) {
                    case KILL, FAST_RESTART, TERM, PAUSE ->
                            List.of(
                                    Aim.ONE,
                                    Aim.MINORITY,
                                    Aim.MAJORITY,
                                    Aim.LEADER,
                                    Aim.LEADER,
                                    Aim.CONTROLLER,
                                    Aim.CONTROLLER);
                    case ISOLATE, DELAY, THROTTLE, SWALLOW, RESET ->
                            List.of(
                                    Aim.ONE,
                                    Aim.MINORITY,
                                    Aim.MAJORITY,
                                    Aim.LEADER,
                                    Aim.CONTROLLER);
                    case CUT_ONE_WAY,
                            CUT,
                            CLOCK,
                            VOTERS,
                            TRUNCATE,
                            FLIP_BITS,
                            OLD_PIECE,
                            DELETE_INDEX,
                            POWER_LOSS,
                            DISK_LOSS ->
                            List.of(Aim.ONE, Aim.LEADER, Aim.CONTROLLER);
                    case ROLLING -> List.of(Aim.ALL);
                    case REASSIGN, ELECT, CLIENT_CRASH, DISK_FULL -> List.of(Aim.ONE);
                };
        boolean everybody =
                kind.family() == Family.PROCESS
                        && aims.contains(Aim.MAJORITY)
                        && luck.nextDouble() < EVERYBODY;
        return everybody ? Aim.ALL : aims.get(luck.nextInt(aims.size()));
    }
}
