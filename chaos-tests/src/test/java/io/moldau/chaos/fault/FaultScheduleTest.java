package io.moldau.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.chaos.fault.FaultKind.Family;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class FaultScheduleTest {
    private static final Set<FaultKind> ALL = EnumSet.allOf(FaultKind.class);
    private static final long STARTUP_MS = 8_000;

    private static List<FaultEpisode> episodes(long seed, int count) {
        var schedule = FaultSchedule.of(seed, ALL);
        return IntStream.range(0, count).mapToObj(_ -> schedule.next()).toList();
    }

    @Property(tries = 20)
    void sameSeedProducesTheSameSchedule(@ForAll long seed) {
        assertThat(episodes(seed, 100)).isEqualTo(episodes(seed, 100));
    }

    @Test
    void differentSeedsProduceDifferentSchedules() {
        assertThat(episodes(1, 10)).isNotEqualTo(episodes(2, 10));
    }

    /// Otherwise a majority of the replicas could lose acknowledged records.
    @Property(tries = 50)
    void diskFaultNeverOverlapsWithAnotherLossOfReplicas(@ForAll long seed) {
        for (var episode : episodes(seed, 100)) {
            long disks = count(episode, Family.DISK);
            assertThat(disks).isLessThanOrEqualTo(1);
            if (disks == 1) {
                assertThat(episode.faults())
                        .as("%s", episode)
                        .filteredOn(fault -> fault.kind().removesReplicas())
                        .hasSize(1);
                assertThat(episode.faults().getFirst().kind().family()).isEqualTo(Family.DISK);
                var first = episode.faults().getFirst();
                assertThat(first.target())
                        .isIn(
                                first.kind() == FaultKind.POWER_CUT
                                        ? List.of(FaultTarget.ALL)
                                        : List.of(
                                                FaultTarget.ONE,
                                                FaultTarget.LEADER,
                                                FaultTarget.CONTROLLER));
            }
        }
    }

    /// Otherwise liveness would not be checked.
    @Property(tries = 20)
    void availabilityFaultIsTheOnlyOneOfItsEpisodeThatAffectsNodes(@ForAll long seed) {
        for (var episode : episodes(seed, 100)) {
            if (count(episode, Family.AVAILABILITY) > 0) {
                assertThat(episode.faults())
                        .filteredOn(fault -> fault.kind().affectsNodes())
                        .hasSize(1);
            }
        }
    }

    /// Otherwise a replica could be assigned to a node whose disk is about to be deleted.
    @Property(tries = 20)
    void memberChangeOverlapsWithNoOtherChangeOfProcessesOrReplicas(@ForAll long seed) {
        for (var episode : episodes(seed, 100)) {
            if (count(episode, Family.MEMBERS) > 0) {
                assertThat(episode.faults())
                        .extracting(PlannedFault::kind)
                        .filteredOn(kind -> kind.removesReplicas() || kind.changesAssignments())
                        .hasSize(1);
            }
        }
    }

    @Test
    void memberChangesAndPowerCutsRunOnlyOnRequest() {
        assertThat(EnumSet.complementOf(EnumSet.copyOf(FaultKind.defaults())))
                .isEqualTo(FaultKind.of(List.of("members", "power-cut")));
    }

    private static long count(FaultEpisode episode, Family family) {
        return episode.faults().stream().filter(fault -> fault.kind().family() == family).count();
    }

    @Property(tries = 20)
    void everyKindButTheCoordinatorPauseOccursOncePerRound(@ForAll long seed) {
        var counts = new EnumMap<FaultKind, Integer>(FaultKind.class);
        for (var episode : episodes(seed, 200)) {
            episode.faults().forEach(fault -> counts.merge(fault.kind(), 1, Integer::sum));
        }
        assertThat(counts).hasSize(ALL.size());
        counts.remove(FaultKind.COORDINATOR_PAUSE);
        for (boolean major : List.of(true, false)) {
            var categoryStats =
                    counts.entrySet().stream()
                            .filter(count -> count.getKey().removesReplicas() == major)
                            .mapToInt(Map.Entry::getValue)
                            .summaryStatistics();
            assertThat(categoryStats.getMax() - categoryStats.getMin()).isLessThanOrEqualTo(1);
        }
    }

    @Property(tries = 20)
    void manyEpisodesPauseACoordinatorAndNoOtherProcess(@ForAll long seed) {
        assertThat(episodes(seed, 200))
                .filteredOn(episode ->
                        episode.faults().stream()
                                .anyMatch(fault -> fault.kind() == FaultKind.COORDINATOR_PAUSE))
                .hasSizeBetween(50, 100)
                .allMatch(episode -> count(episode, Family.PROCESS) == 1);
    }

    @Property(tries = 20)
    void durationsAreWithinTheBoundsOfTheirKind(@ForAll long seed) {
        for (var episode : episodes(seed, 100)) {
            assertThat(episode.faults()).isNotEmpty().hasSizeLessThanOrEqualTo(6);
            assertThat(episode.faults())
                    .allSatisfy(fault -> {
                        assertThat(fault.durationMs())
                                .isBetween(
                                        fault.kind().durationMsMin(), fault.kind().durationMsMax());
                        assertThat(fault.startDelayMs()).isBetween(0L, 17_500L);
                    });
        }
    }

    /// Expects 360 faults per hour, even on a loaded machine on which a process takes eight seconds
    /// to start and replicas take five seconds to catch up.
    @Test
    void schedulesAtLeastOneFaultPerTenSeconds() {
        long ms = 0;
        int faults = 0;
        for (var episode : episodes(7, 1000)) {
            faults += episode.faults().size();
            ms += durationMs(episode) + 5_000 + episode.quietMs();
        }
        assertThat(faults / (ms / 3_600_000.0)).isGreaterThan(360);
    }

    /// A follower that lags when its leader stops must not be elected. That is tested only if a
    /// network fault sometimes precedes the process fault.
    @Test
    void networkFaultsStartBothBeforeAndAfterProcessFaults() {
        var kinds = EnumSet.of(FaultKind.PARTITION, FaultKind.KILL);
        var schedule = FaultSchedule.of(5, kinds);
        long before =
                IntStream.range(0, 100)
                        .filter(_ ->
                                schedule.next().faults().getFirst().kind().family() == Family.LINK)
                        .count();

        assertThat(before).isBetween(30L, 70L);
    }

    private static int starts(FaultKind kind) {
        return switch (kind) {
            case ROLLING -> 3;
            case STALE_LOG, CLOCK -> 2;
            case PAUSE, COORDINATOR_PAUSE, REASSIGN, VOTERS, DISK_FULL -> 0;
            default -> kind.removesReplicas() ? 1 : 0;
        };
    }

    private static long durationMs(FaultEpisode episode) {
        return episode.faults().stream()
                .mapToLong(fault ->
                        fault.startDelayMs()
                                + fault.durationMs()
                                + STARTUP_MS * starts(fault.kind()))
                .max()
                .orElse(0);
    }

    @Test
    void schedulesIncompatibleKindsInSeparateEpisodes() {
        var schedule = FaultSchedule.of(3, EnumSet.of(FaultKind.DISK_LOSS, FaultKind.KILL));

        for (int i = 0; i < 50; i++) {
            assertThat(schedule.next().faults()).hasSize(1);
        }
    }

    @Test
    void schedulesAMinorFaultThatNoMajorFaultIsCompatibleWith() {
        var schedule = FaultSchedule.of(3, EnumSet.of(FaultKind.DISK_HANG, FaultKind.DELAY));

        assertThat(List.of(schedule.next(), schedule.next()))
                .flatMap(FaultEpisode::faults)
                .extracting(PlannedFault::kind)
                .containsExactly(FaultKind.DISK_HANG, FaultKind.DELAY);
    }

    @Test
    void parsesKindsByNameOrByFamily() {
        assertThat(FaultKind.of(List.of("partition-one-way", "kill")))
                .containsExactlyInAnyOrder(FaultKind.KILL, FaultKind.PARTITION_ONE_WAY);
        assertThat(FaultKind.of(List.of("disks")))
                .contains(FaultKind.FLIP_BITS, FaultKind.DISK_FULL)
                .allMatch(kind -> kind.family() == Family.DISK);
        assertThatThrownBy(() -> FaultKind.of(List.of("earthquake")))
                .hasMessageContaining("unknown fault 'earthquake'")
                .hasMessageContaining("rolling");
    }
}
