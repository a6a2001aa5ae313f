package io.moldau.chaos.sim.world;

import io.moldau.broker.replication.ReplicationSettings;
import io.moldau.env.ShardCounts;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The cluster configuration, workload and faults that are drawn from one seed.
///
/// @param flushesBeforeAck whether records are synced before they are acknowledged, in which case
///   any number of machines may lose power. Otherwise topics set `write.caching=true`
/// @param standaloneConsumers the number of consumers without a group
/// @param groups the number of consumer groups, which is also the partition count of the offsets
///   topic
/// @param scrubs whether nodes scrub their logs periodically
/// @param faultPhaseMs the duration of the fault injection phase
/// @param faultIntervalsMs the approximate interval of each enabled fault
public record Scenario(
        long seed,
        int nodes,
        int partitions,
        int replicas,
        int minIsr,
        boolean flushesBeforeAck,
        int producers,
        int standaloneConsumers,
        int groups,
        boolean scrubs,
        long faultPhaseMs,
        ReplicationSettings settings,
        Map<SimFault, Long> faultIntervalsMs) {
    /// The data topic, which clients produce to and consume from.
    public static final String TOPIC = "orders";

    /// The topic of [SimFault#TOPIC_DELETION]. It has one replica, and its records are not checked.
    public static final String SHORT_LIVED_TOPIC = "short-lived";

    /// The topic of [#hasCompaction()]. It has one partition.
    public static final String COMPACTED_TOPIC = "table";

    public static final String OFFSETS_TOPIC = "__consumer_offsets";

    /// The leader epoch of the commits whose offsets are counters. An election lowers the offsets
    /// of earlier epochs to the end of the log.
    public static final int COUNTER_EPOCH = Integer.MAX_VALUE;

    public static final String TRANSACTIONS_TOPIC = "__transaction_state";

    private static final long TICK_MS = 50;
    private static final double SYNCED_PROBABILITY = 0.65;
    private static final double COMPACTION_PROBABILITY = 0.2;
    private static final double TIERING_PROBABILITY = 0.15;
    private static final double BACKUPS_PROBABILITY = 0.06;
    private static final double TIERED_BACKUPS_PROBABILITY = 0.2;
    private static final double TRANSACTIONS_PROBABILITY = 0.55;
    private static final double GROUPS_PROBABILITY = 0.4;
    private static final double POWER_CUTS_PROBABILITY = 0.25;
    private static final double BALANCER_PROBABILITY = 0.15;
    private static final double PARTIAL_FAILURES_PROBABILITY = 0.15;

    /// The faults that require consumer groups.
    private static final Set<SimFault> GROUP_FAULTS =
            EnumSet.of(SimFault.MEMBER_CRASH, SimFault.MEMBER_PAUSE, SimFault.MEMBER_LEAVE);

    /// The faults that leave a node partly working, or that its peers cannot detect directly.
    private static final Set<SimFault> PARTIAL_FAILURES =
            EnumSet.range(SimFault.HUNG_DISK, SimFault.VANISHED_MACHINE);

    /// The faults that require tiered storage or backups.
    private static final Set<SimFault> STORE_FAULTS =
            EnumSet.range(SimFault.STORE_DELAY, SimFault.STORE_CORRUPTION);

    /// The faults that require tiered storage.
    private static final Set<SimFault> TIERING_FAULTS =
            EnumSet.of(SimFault.LOCAL_RETENTION, SimFault.TIERING_DISABLED);

    /// The faults other than a power loss that lose data.
    private static final Set<SimFault> DATA_LOSS_FAULTS =
            EnumSet.of(
                    SimFault.TRUNCATION,
                    SimFault.DISK_LOSS,
                    SimFault.SWAPPED_DISK,
                    SimFault.FAILED_SYNC,
                    SimFault.BIT_ROT);

    /// The faults during which liveness is checked.
    private static final List<SimFault> LASTING_FAULTS =
            Stream.concat(PARTIAL_FAILURES.stream(), Stream.of(SimFault.KILL, SimFault.ISOLATION))
                    .toList();

    /// Draws the scenario of a seed, excluding the given faults.
    public static Scenario of(long seed, Set<SimFault> excludedFaults) {
        var random = new SimRandom(seed, 1);
        int nodes = 3 + (random.chance(0.3) ? random.below(3) : 0);
        int replicas = random.chance(0.9) ? 3 : 2;
        int minIsr = random.chance(0.75) ? 2 : 1;
        boolean flushesBeforeAck = random.chance(SYNCED_PROBABILITY);
        var settings =
                new ReplicationSettings(
                        random.between(150, 1500),
                        random.between(10, 80),
                        random.between(200, 1500),
                        ReplicationSettings.DEFAULT.leadershipWaitMs(),
                        TICK_MS);
        if (hasPartialFailures(seed) && new SimRandom(seed, 4902).chance(0.5)) {
            // The default outlasts the fault, so that the lag time alone does not restore liveness.
            settings = settings.withLagTimeMaxMs(ReplicationSettings.DEFAULT.lagTimeMaxMs());
        }
        var groupRandom = new SimRandom(seed, 11);
        // A hung metadata disk mainly affects coordinators.
        boolean needsGroups =
                hasPartialFailures(seed) && drawLastingFault(seed) == SimFault.HUNG_METADATA_DISK;
        int groups =
                groupRandom.chance(GROUPS_PROBABILITY) || needsGroups
                        ? 1 + groupRandom.below(2)
                        : 0;
        if (hasTiering(seed) && !needsGroups && !drawsShareGroup(seed)) {
            groups = 0; // Other groups fetch no records.
        }
        if (hasSingleReplica(seed) && groups == 0) {
            replicas = 1;
            minIsr = 1;
        }
        // The balancer needs a spare node and more partitions to have a choice.
        var balancerRandom = new SimRandom(seed, 95);
        boolean hasBalancer = hasBalancer(seed);
        return new Scenario(
                seed,
                hasBalancer ? Math.max(nodes, 4 + balancerRandom.below(2)) : nodes,
                1 + random.below(2) + (hasBalancer ? balancerRandom.below(4) : 0),
                replicas,
                minIsr,
                flushesBeforeAck,
                1 + random.below(3),
                new SimRandom(seed, 13).below(3),
                groups,
                new SimRandom(seed, 12).chance(0.5),
                random.between(1500, 5000),
                settings,
                faults(seed, random, replicas, minIsr, flushesBeforeAck, groups, excludedFaults));
    }

    private static Map<SimFault, Long> faults(
            long seed,
            SimRandom random,
            int replicas,
            int minIsr,
            boolean flushesBeforeAck,
            int groups,
            Set<SimFault> excludedFaults) {
        var faultIntervalsMs = new EnumMap<SimFault, Long>(SimFault.class);
        double probability = random.chance(0.2) ? 0.8 : 0.35;
        for (var fault : SimFault.values()) {
            // These faults relax the invariants that the checkers enforce, so they are drawn
            // less often.
            boolean keepsAllInvariants =
                    fault != SimFault.UNCLEAN_ELECTION
                            && fault != SimFault.RECREATION
                            && fault != SimFault.RETENTION
                            && fault != SimFault.TIERING_DISABLED;
            boolean drawn = random.chance(keepsAllInvariants ? probability : probability / 3);
            long interval = random.between(100, 1200);
            boolean toleratesDataLoss =
                    minIsr > 1 || (flushesBeforeAck && fault == SimFault.POWER_LOSS);
            boolean losesData = DATA_LOSS_FAULTS.contains(fault);
            boolean allowed = toleratesDataLoss || !(losesData || fault == SimFault.POWER_LOSS);
            boolean isApplicable = groups > 0 || !GROUP_FAULTS.contains(fault);
            isApplicable &=
                    fault != SimFault.COORDINATOR || groups > 0 || transactionalProducers(seed) > 0;
            isApplicable &= fault != SimFault.RACK_LOSS || hasBalancer(seed);
            isApplicable &= !STORE_FAULTS.contains(fault) || hasTiering(seed) || hasBackups(seed);
            isApplicable &= !TIERING_FAULTS.contains(fault) || hasTiering(seed);
            isApplicable &= fault != SimFault.POWER_CUT;
            if (hasPartialFailures(seed)) {
                drawn |= fault == drawLastingFault(seed);
            } else {
                drawn &= !PARTIAL_FAILURES.contains(fault);
            }
            if (drawn && allowed && isApplicable && !excludedFaults.contains(fault)) {
                faultIntervalsMs.put(fault, interval);
            }
        }
        if (replicas == 1) {
            addLossOfOnlyReplica(seed, faultIntervalsMs, excludedFaults);
        }
        if (replicas > 1 && !excludedFaults.contains(SimFault.POWER_CUT)) {
            addPowerCuts(seed, faultIntervalsMs);
        }
        if (faultIntervalsMs.containsKey(SimFault.POWER_CUT) && !flushesBeforeAck) {
            // All machines may lose records at once, which leaves no tolerance for further data
            // loss.
            faultIntervalsMs.keySet().removeAll(DATA_LOSS_FAULTS);
        }
        if (faultIntervalsMs.containsKey(SimFault.POWER_CUT)
                || (flushesBeforeAck && faultIntervalsMs.containsKey(SimFault.POWER_LOSS))) {
            // When several machines lose power, their disks must keep what they have synced.
            faultIntervalsMs.remove(SimFault.TRUNCATION);
        }
        if (faultIntervalsMs.containsKey(SimFault.UNCLEAN_ELECTION)) {
            // The last remaining copy may be elected, and its corrupt records could then not be
            // repaired.
            faultIntervalsMs.remove(SimFault.BIT_ROT);
            addLaggingReplicas(seed, faultIntervalsMs, excludedFaults);
        }
        return faultIntervalsMs;
    }

    private static void addPowerCuts(long seed, Map<SimFault, Long> faultIntervalsMs) {
        var random = new SimRandom(seed, 10_800);
        if (random.chance(POWER_CUTS_PROBABILITY)) {
            faultIntervalsMs.put(SimFault.POWER_CUT, random.between(400, 1500));
        }
    }

    /// An unclean election removes records only if the in-sync replicas are fenced while another
    /// lags, so half of the seeds make both frequent.
    private static void addLaggingReplicas(
            long seed, Map<SimFault, Long> faultIntervalsMs, Set<SimFault> excludedFaults) {
        var random = new SimRandom(seed, 8001);
        if (random.chance(0.5)) {
            for (var fault :
                    List.of(SimFault.UNCLEAN_ELECTION, SimFault.FENCING, SimFault.PARTITION)) {
                long intervalMs = random.between(80, 250);
                if (!excludedFaults.contains(fault)) {
                    faultIntervalsMs.put(fault, intervalMs);
                }
            }
        }
    }

    /// Lets the only replica lose data in half of the seeds. A tiered one must then continue the
    /// records in the object store.
    private static void addLossOfOnlyReplica(
            long seed, Map<SimFault, Long> faultIntervalsMs, Set<SimFault> excludedFaults) {
        var random = new SimRandom(seed, 5504);
        var losses = List.of(SimFault.POWER_LOSS, SimFault.TRUNCATION, SimFault.DISK_LOSS);
        var loss = losses.get(random.below(losses.size()));
        if (random.chance(0.5)
                && !excludedFaults.contains(loss)
                && !excludedFaults.contains(SimFault.UNCLEAN_ELECTION)) {
            faultIntervalsMs.put(loss, random.between(300, 1200));
            faultIntervalsMs.put(SimFault.UNCLEAN_ELECTION, random.between(100, 300));
        }
    }

    /// Returns whether committed records may be removed from the data topic. Producer state may be
    /// lost with them. A late retry is then appended as a new batch, and the next batch is out of
    /// sequence.
    public boolean mayRemoveRecords() {
        return has(SimFault.DELETION)
                || has(SimFault.RETENTION)
                || has(SimFault.RECREATION)
                || has(SimFault.TIERING_DISABLED)
                || mayLoseCommitted();
    }

    public int transactionalProducers() {
        return transactionalProducers(seed);
    }

    private static int transactionalProducers(long seed) {
        var random = new SimRandom(seed, 14);
        return random.chance(TRANSACTIONS_PROBABILITY) ? 1 + random.below(3) : 0;
    }

    /// Returns whether a transactional producer keeps its epoch from one transaction to the next,
    /// as librdkafka and Java clients before 4.0 do (transaction version 1).
    public boolean keepsEpoch(int transactionalProducer) {
        return new SimRandom(seed, 10_600 + transactionalProducer).chance(0.4);
    }

    public boolean hasProducerThatKeepsEpoch() {
        return IntStream.range(0, transactionalProducers()).anyMatch(this::keepsEpoch);
    }

    /// Returns whether backups are taken and restored; see [BackupScenario].
    public boolean hasBackups() {
        return hasBackups(seed);
    }

    private static boolean hasBackups(long seed) {
        return new SimRandom(seed, 6055)
                .chance(hasTiering(seed) ? TIERED_BACKUPS_PROBABILITY : BACKUPS_PROBABILITY);
    }

    /// Returns the replication factor of `__transaction_state`, or 0 if it does not exist, so that
    /// every node serves every producer. With one replica, it is often leaderless.
    public int transactionsTopicReplicas() {
        var random = new SimRandom(seed, 32);
        if (transactionalProducers() == 0 || (!hasProducerThatKeepsEpoch() && random.chance(0.5))) {
            return 0;
        }
        return random.chance(0.3) ? 1 : replicas;
    }

    /// Returns whether log maintenance runs about once a second. Otherwise it uses the default
    /// interval, which is longer than a run, so that no deadline is met only because of frequent
    /// maintenance.
    public boolean maintainsLogsOften() {
        return transactionalProducers() == 0
                || has(SimFault.RETENTION)
                || has(SimFault.TIERING_DISABLED)
                || new SimRandom(seed, 33).chance(0.3);
    }

    /// Returns whether the group uses the consumer protocol (KIP-848) instead of the classic
    /// protocol.
    public boolean usesConsumerProtocol(int group) {
        return new SimRandom(seed, 17 + group).chance(0.5);
    }

    /// Returns whether members of both protocols join and leave the group. Classic members identify
    /// topics by name, so this excludes topic recreation.
    public boolean migratesProtocol(int group) {
        return new SimRandom(seed, 21 + group).chance(0.3) && !has(SimFault.RECREATION);
    }

    /// Returns whether a streams group (KIP-1071) runs in addition to the consumer groups.
    public boolean hasStreamsGroup() {
        return groups > 0 && !hasTiering() && new SimRandom(seed, 85).chance(0.5);
    }

    /// Returns whether producers compress their batches, which the nodes' workers then decompress.
    public boolean compressesBatches() {
        return new SimRandom(seed, 7810).chance(0.1);
    }

    /// Returns whether the balancer runs. It needs the current feature level from the start.
    public boolean hasBalancer() {
        return hasBalancer(seed);
    }

    /// Returns whether the disks that the balancer sees are small and close to its limit.
    public boolean hasNearlyFullDisks() {
        return hasBalancer() && new SimRandom(seed, 4960).chance(0.5);
    }

    /// Returns a node's rack. Only the first two nodes may share one, and only with the balancer.
    public String rackOf(int nodeId) {
        boolean isShared = nodeId == 2 && hasBalancer() && new SimRandom(seed, 4961).chance(0.5);
        return "rack-" + (isShared ? 1 : nodeId);
    }

    /// Returns the number of a node's shards, and of its coordinator threads.
    public int shardsOf(int nodeId) {
        return ShardCounts.draw(seed, nodeId);
    }

    private static boolean hasBalancer(long seed) {
        return new SimRandom(seed, 98).chance(BALANCER_PROBABILITY);
    }

    /// Returns whether the seed draws from the partial failures, such as hung disks and slow nodes.
    public boolean hasPartialFailures() {
        return hasPartialFailures(seed);
    }

    private static boolean hasPartialFailures(long seed) {
        return new SimRandom(seed, 4900).chance(PARTIAL_FAILURES_PROBABILITY);
    }

    /// Returns the fault that is injected alone after the cluster has recovered, and during which
    /// liveness is checked.
    public Optional<SimFault> lastingFault() {
        return Optional.of(drawLastingFault(seed))
                .filter(fault -> hasPartialFailures() && has(fault));
    }

    private static SimFault drawLastingFault(long seed) {
        var fault = LASTING_FAULTS.get(new SimRandom(seed, 4901).below(LASTING_FAULTS.size()));
        return fault == SimFault.KILL && hasBalancer(seed) ? SimFault.RACK_LOSS : fault;
    }

    /// Returns whether a share group consumes the data topic.
    public boolean hasShareGroup() {
        return groups > 0 && drawsShareGroup(seed);
    }

    private static boolean drawsShareGroup(long seed) {
        return new SimRandom(seed, 75).chance(0.5);
    }

    /// Returns whether the data topic is tiered; see [TieringScenario].
    public boolean hasTiering() {
        return hasTiering(seed);
    }

    private static boolean hasTiering(long seed) {
        return new SimRandom(seed, 5663).chance(TIERING_PROBABILITY);
    }

    private static boolean hasSingleReplica(long seed) {
        return !hasBalancer(seed)
                && !hasPartialFailures(seed)
                && new SimRandom(seed, 5500).chance(hasTiering(seed) ? 0.15 : 0.05);
    }

    /// Returns whether a group's offsets expire soon after its last member has left.
    public boolean expiresOffsets() {
        return groups > 0 && new SimRandom(seed, 12).chance(0.3);
    }

    /// Returns whether producers also write to [#COMPACTED_TOPIC], and the nodes compact it.
    public boolean hasCompaction() {
        return new SimRandom(seed, 4910).chance(COMPACTION_PROBABILITY);
    }

    /// Returns the log index of [#COMPACTED_TOPIC], if the scenario has it.
    public int compactedLog() {
        return partitions + groups;
    }

    /// Returns the number of partitions that have a log index. See [SimLogLayout].
    public int logCount() {
        return partitions + groups + (hasCompaction() ? 1 : 0);
    }

    /// Returns whether the only replica of a partition may lose acknowledged records.
    public boolean mayLoseOnlyReplica() {
        return replicas == 1 && allowsUncleanElections();
    }

    /// Returns whether a node may lose data.
    public boolean mayLoseData() {
        return has(SimFault.POWER_LOSS)
                || has(SimFault.POWER_CUT)
                || DATA_LOSS_FAULTS.stream().anyMatch(this::has);
    }

    /// Returns whether an election may remove committed records.
    public boolean mayLoseCommitted() {
        return allowsUncleanElections() || (has(SimFault.POWER_CUT) && !flushesBeforeAck);
    }

    /// Returns whether the logs sync because that is the default. Other logs that sync have
    /// `flush.messages=1`.
    public boolean syncsByDefault() {
        return flushesBeforeAck && new SimRandom(seed, 12_601).chance(0.8);
    }

    /// Returns whether `write.caching` is switched on and off between the power cuts.
    public boolean switchesCaching() {
        return !flushesBeforeAck
                && has(SimFault.POWER_CUT)
                && new SimRandom(seed, 12_602).chance(0.5);
    }

    /// Returns whether the power is cut once more after the cluster has recovered, and liveness is
    /// checked while a node is missing.
    public boolean endsWithPowerCut() {
        return flushesBeforeAck && has(SimFault.POWER_CUT);
    }

    public boolean allowsUncleanElections() {
        return has(SimFault.UNCLEAN_ELECTION);
    }

    /// Returns whether the topic sets `unclean.leader.election.enable`. Otherwise only an operator
    /// triggers unclean elections.
    public boolean enablesUncleanElectionOnTopic() {
        return allowsUncleanElections() && (seed & 1) == 0;
    }

    /// Returns whether the topic overrides `min.insync.replicas`. Otherwise it uses the
    /// cluster-wide value.
    public boolean setsMinIsrOnTopic() {
        return (seed & 2) == 0;
    }

    public boolean has(SimFault fault) {
        return faultIntervalsMs.containsKey(fault);
    }

    public Set<SimFault> faults() {
        return faultIntervalsMs.isEmpty()
                ? EnumSet.noneOf(SimFault.class)
                : EnumSet.copyOf(faultIntervalsMs.keySet());
    }

    @Override
    public String toString() {
        return ("seed %s: %s nodes with %s shards, %s partitions of %s replicas, min.insync.replicas %s, %s, %s"
                        + " producers, %s standalone consumers, %s groups, %s%s, lag time %s ms, %s ms of"
                        + " %s")
                .formatted(
                        seed,
                        nodes,
                        IntStream.rangeClosed(1, nodes).mapToObj(this::shardsOf).toList(),
                        partitions,
                        replicas,
                        minIsr,
                        flushesBeforeAck ? "synced" : "page cache",
                        producers,
                        standaloneConsumers,
                        groups,
                        scrubs ? "scrubs" : "no scrubs",
                        (transactionalProducers() > 0 ? ", transactions" : "")
                                + (hasProducerThatKeepsEpoch() ? " of version 1" : "")
                                + (hasCompaction() ? ", compaction" : "")
                                + (hasTiering() ? ", tiered" : "")
                                + (hasBackups() ? ", backups" : ""),
                        settings.lagTimeMaxMs(),
                        faultPhaseMs,
                        faultIntervalsMs);
    }
}
