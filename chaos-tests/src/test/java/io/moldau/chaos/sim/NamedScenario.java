package io.moldau.chaos.sim;

import static io.moldau.chaos.sim.OptionalWorkload.*;
import static io.moldau.chaos.sim.OptionalWorkload.POWER_CUTS;
import static io.moldau.chaos.sim.world.SimFault.*;
import static io.moldau.chaos.sim.world.SimFault.POWER_CUT;

import io.moldau.chaos.sim.world.Mark;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimFault;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// A cluster with only the workloads and faults that a rare case needs, so that a few seeds reach
/// the case whatever the timing of the product is.
enum NamedScenario {
    TRANSACTIONS_WITH_DELETE_RECORDS(
            shape(3, 2, TRANSACTIONS).faults(100, DELETION).faults(700, KILL),
            Mark.PARTLY_DELETED_ABORT_IS_READ,
            Mark.COMMIT_IS_PARTLY_DELETED),
    TRANSACTIONS_WITH_RETENTION(
            shape(3, 2, TRANSACTIONS).faults(100, RETENTION).faults(700, KILL),
            Mark.COMMIT_IS_PARTLY_DELETED),
    TRANSACTIONS_WITH_UNCLEAN_ELECTIONS(
            shape(2, 1, TRANSACTIONS).faults(100, UNCLEAN_ELECTION).faults(250, FENCING, PARTITION),
            Mark.COMMIT_LOSES_RECORDS,
            Mark.COMMIT_LOSES_MARKER),
    TRANSACTIONS_WITH_RECREATED_TOPIC(
            shape(3, 2, TRANSACTIONS).faults(400, RECREATION),
            Mark.COMMIT_SPANS_RECREATION,
            Mark.TRANSACTIONAL_OFFSET_IS_DELETED),
    TRANSACTIONS_WITH_EXPIRING_OFFSETS(
            shape(3, 2, TRANSACTIONS, GROUPS).where(Scenario::expiresOffsets),
            Mark.TRANSACTIONAL_OFFSET_IS_DELETED),
    TRANSACTIONS_WITH_LOST_COMMANDS(
            shape(3, 2, TRANSACTIONS).faults(300, COMMAND_LOSS, ISOLATION),
            Mark.VERIFICATION_TIMES_OUT),
    TRANSACTIONS_WITH_RESTARTS(
            shape(2, 2, TRANSACTIONS).faults(200, SHUTDOWN, PARTITION),
            Mark.INHERITED_MARKER_IS_READ),
    KEPT_EPOCHS_WITH_PAUSES(
            keepingEpochs(3, 2).faults(400, PAUSE).faults(150, COORDINATOR),
            Mark.FORMER_COORDINATOR_IS_FENCED),
    KEPT_EPOCHS_WITH_DELAYED_REQUESTS(
            keepingEpochs(3, 2).faults(1_000, DUPLICATE),
            Mark.DELAYED_END_REACHES_COORDINATOR,
            Mark.LATE_REQUEST_CLOSES_CONNECTION),
    KEPT_EPOCHS_WITH_UNCLEAN_ELECTIONS(
            keepingEpochs(2, 1).faults(100, UNCLEAN_ELECTION).faults(250, FENCING, PARTITION),
            Mark.KEPT_EPOCH_LOSES_MARKER),
    KEPT_EPOCHS_WITH_POWER_CUTS(
            shape(3, 2, TRANSACTIONS, POWER_CUTS)
                    .faults(500, POWER_CUT)
                    .where(Scenario::hasProducerThatKeepsEpoch),
            Mark.KEPT_EPOCH_LOSES_MARKER),
    GROUPS_WITH_PAUSES(shape(3, 2, GROUPS).faults(400, PAUSE), Mark.ABANDONED_GROUP_REQUEST_RUNS),
    COMPACTION_WITH_HUNG_DISK(
            shape(3, 2, COMPACTION, LASTING_FAULT).faults(700, HUNG_DISK),
            Mark.COMPACTION_DURING_LASTING_FAULT),
    COMPACTION_WITH_UNCLEAN_ELECTIONS(
            shape(2, 1, COMPACTION, TRANSACTIONS)
                    .faults(100, UNCLEAN_ELECTION)
                    .faults(250, FENCING, PARTITION),
            Mark.COMPACTION_AFTER_UNCLEAN_ELECTION),
    COMPACTION_WITH_POWER_CUTS(
            shape(3, 2, COMPACTION, TRANSACTIONS, POWER_CUTS).faults(500, POWER_CUT),
            Mark.MARKER_REPLACES_COMPACTED_RECORD),
    UNCLEAN_ELECTIONS_WITH_DELETE_RECORDS(
            shape(2, 1).faults(100, UNCLEAN_ELECTION, DELETION).faults(250, FENCING, PARTITION),
            Mark.SECOND_UNCLEAN_ELECTION_BELOW_DELETION),
    POWER_CUTS_WITH_DELETE_RECORDS(
            shape(3, 2, POWER_CUTS).faults(200, DELETION).faults(800, POWER_CUT),
            Mark.ELECTION_COMPARES_RECORDS,
            Mark.COMMITTED_OFFSET_IS_BEYOND_LOG,
            Mark.ELECTION_OMITS_ABSENT_REPLICA),
    POWER_CUTS_WITH_SWITCHED_CACHING(
            shape(3, 2, POWER_CUTS).where(Scenario::switchesCaching).faults(800, POWER_CUT),
            Mark.SWITCHED_TOPIC_COUNTS_AS_SYNCED),
    SYNCED_POWER_CUTS_WITH_LOST_DISKS(
            shape(3, 2, POWER_CUTS).flushing().faults(800, POWER_CUT).faults(10_000, DISK_LOSS),
            Mark.POWER_CUT_DESTROYS_DISK,
            Mark.FORMER_LEADER_NEVER_RETURNS),
    SYNCED_POWER_CUTS_WITH_TWO_REPLICAS(
            shape(2, 1, POWER_CUTS)
                    .flushing()
                    .faults(1_500, POWER_CUT)
                    .faults(300, POWER_LOSS, COMMAND_LOSS),
            Mark.FORMER_LEADER_NEVER_RETURNS),
    POWER_LOSSES_WITH_PARTITIONS(
            shape(2, 2).faults(200, POWER_LOSS, PARTITION), Mark.FOLLOWER_RESTARTS_UNNOTICED),
    OFFSETS_PARTITION_WITHOUT_LEADER(
            shape(2, 1, GROUPS).faults(250, FENCING, PARTITION), Mark.OFFSETS_PARTITION_IS_ELECTED),
    DRAIN_OF_OFFLINE_NODES(
            shape(1, 1, GROUPS, BALANCER).faults(200, KILL, RACK_LOSS),
            Mark.OFFSETS_PARTITION_IS_RECREATED),
    STREAMS_GROUP_WITH_LOST_DISKS(
            shape(1, 1, GROUPS, STREAMS_GROUPS)
                    .faults(400, DISK_LOSS)
                    .faults(10_000, UNCLEAN_ELECTION),
            Mark.STREAMS_TOPIC_IS_LEADERLESS),
    STREAMS_GROUP_WITH_MOVES_AND_LOST_DISKS(
            shape(3, 2, GROUPS, STREAMS_GROUPS, BALANCER).faults(200, DISK_LOSS),
            Mark.LOSS_OF_ONLY_LOG_IS_ACCEPTED),
    RETENTION_WITH_DISABLED_TIERING(
            shape(3, 1, TIERING)
                    .faults(50, RETENTION, TIERING_DISABLED)
                    .faults(200, PARTITION, LAG, STORE_OUTAGE),
            Mark.DELETION_AT_COMMIT),
    ONLY_REPLICA_WITH_RESTARTS(shape(1, 1, TIERING).faults(200, KILL), Mark.COMMIT_AT_TAKEOVER),
    ONLY_REPLICA_WITH_FAILED_SYNCS(
            shape(1, 1).flushing().faults(100, DELETION).faults(400, FAILED_SYNC),
            Mark.DELETION_ON_FAILED_LOG,
            Mark.LOG_FAILS_BEFORE_FLUSH),
    ONLY_REPLICA_WITH_LOST_DISKS(
            shape(1, 1, TIERING).faults(100, DISK_LOSS, UNCLEAN_ELECTION, COMMAND_LOSS),
            Mark.LAST_METADATA_DISK_IS_SPARED),
    ONLY_REPLICA_WITH_RETENTION(
            shape(1, 1)
                    .flushing()
                    .faults(100, RETENTION)
                    .faults(200, KILL, COMMAND_LOSS, UNCLEAN_ELECTION, ISOLATION),
            Mark.RETENTION_BEFORE_REGISTRATION),
    BACKUPS_WHILE_TIERING_IS_DISABLED(
            shape(3, 2, TIERING, BACKUPS)
                    .faults(300, TIERING_DISABLED, COMMAND_LOSS, ELECTION, FENCING),
            Mark.PINNED_UPLOAD_TIMES_OUT);

    private static final long FAULT_PHASE_MS = 3_000;

    private record Shape(
            int replicas,
            int minIsr,
            boolean flushes,
            Set<OptionalWorkload> workloads,
            Map<SimFault, Long> intervalsMs,
            Predicate<Scenario> filter) {
        Shape faults(long intervalMs, SimFault... faults) {
            var all = new EnumMap<SimFault, Long>(SimFault.class);
            all.putAll(intervalsMs);
            List.of(faults).forEach(fault -> all.put(fault, intervalMs));
            return new Shape(replicas, minIsr, flushes, workloads, all, filter);
        }

        Shape flushing() {
            return new Shape(replicas, minIsr, true, workloads, intervalsMs, filter);
        }

        Shape where(Predicate<Scenario> condition) {
            return new Shape(replicas, minIsr, flushes, workloads, intervalsMs, condition);
        }

        Scenario scenario(long seed) {
            return new Scenario(
                    seed,
                    workloads.contains(BALANCER) ? 4 : 3,
                    2,
                    replicas,
                    minIsr,
                    flushes,
                    1,
                    0,
                    workloads.contains(GROUPS) ? 1 : 0,
                    false,
                    FAULT_PHASE_MS,
                    Scenario.of(seed, Set.of()).settings(),
                    intervalsMs);
        }

        /// The seed selects most workloads. Removals follow from the faults.
        boolean matches(Scenario scenario) {
            return EnumSet.complementOf(EnumSet.of(RECORD_REMOVAL)).stream()
                            .allMatch(workload ->
                                    workload.isIn(scenario) == workloads.contains(workload))
                    && scenario.hasPartialFailures() == workloads.contains(LASTING_FAULT)
                    && filter.test(scenario);
        }
    }

    @SuppressWarnings("ImmutableEnumChecker") // Never changed.
    private final Shape shape;

    @SuppressWarnings("ImmutableEnumChecker") // Unmodifiable.
    private final Set<Mark> marks;

    NamedScenario(Shape shape, Mark... marks) {
        this.shape = shape;
        this.marks = Set.of(marks);
    }

    private static Shape shape(int replicas, int minIsr, OptionalWorkload... workloads) {
        return new Shape(replicas, minIsr, false, Set.of(workloads), Map.of(), _ -> true);
    }

    private static Shape keepingEpochs(int replicas, int minIsr) {
        return shape(replicas, minIsr, TRANSACTIONS).where(NamedScenario::hasMovingCoordinator);
    }

    private static boolean hasMovingCoordinator(Scenario scenario) {
        return scenario.hasProducerThatKeepsEpoch() && scenario.transactionsTopicReplicas() > 1;
    }

    /// Returns the cases that the scenario must reach.
    Set<Mark> marks() {
        return marks;
    }

    /// Returns the scenario with one seed after the other, without end.
    Stream<Scenario> runs() {
        return LongStream.iterate(1, seed -> seed + 1)
                .mapToObj(shape::scenario)
                .filter(shape::matches);
    }
}
