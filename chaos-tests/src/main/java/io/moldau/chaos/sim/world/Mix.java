package io.moldau.chaos.sim.world;

import io.moldau.broker.replication.ReplicationSettings;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/// The cluster configuration, workload and faults that are drawn from one seed.
///
/// @param flushes whether records are synced before they are acknowledged, in which case any number
///     of machines may lose power
/// @param readers the number of consumers without a group
/// @param groups the number of consumer groups, which is also the partition count of the offsets
///     topic
/// @param scrubs whether nodes scrub their logs periodically
/// @param chaosMs the duration of the fault injection phase
/// @param everyMs the approximate interval of each enabled fault
public record Mix(
        long seed,
        int nodes,
        int partitions,
        int replicas,
        int minIsr,
        boolean flushes,
        int producers,
        int readers,
        int groups,
        boolean scrubs,
        long chaosMs,
        ReplicationSettings settings,
        Map<Fault, Long> everyMs) {
    /// The data topic, which clients produce to and consume from.
    public static final String TOPIC = "orders";

    /// The topic of [Fault#TOPIC_DELETION]. It has one replica, and its records are not checked.
    public static final String SHORT_LIVED_TOPIC = "short-lived";

    public static final String GROUPS_TOPIC = "__consumer_offsets";

    private static final long TICK_MS = 50;
    private static final double WITH_GROUPS = 0.4;

    /// The faults that require consumer groups.
    private static final Set<Fault> OF_GROUPS =
            EnumSet.of(
                    Fault.MEMBER_CRASH, Fault.MEMBER_PAUSE, Fault.MEMBER_LEAVE, Fault.COORDINATOR);

    /// Draws the scenario of a seed, excluding the given faults.
    public static Mix of(long seed, Set<Fault> without) {
        var luck = new Luck(seed, 1);
        int nodes = 3 + (luck.chance(0.3) ? luck.below(3) : 0);
        int replicas = luck.chance(0.9) ? 3 : 2;
        int minIsr = luck.chance(0.75) ? 2 : 1;
        boolean flushes = luck.chance(0.25);
        var settings =
                new ReplicationSettings(
                        luck.between(150, 1500),
                        luck.between(10, 80),
                        luck.between(200, 1500),
                        ReplicationSettings.DEFAULT.earlyWaitMs(),
                        TICK_MS);
        var ofGroups = new Luck(seed, 11);
        int groups = ofGroups.chance(WITH_GROUPS) ? 1 + ofGroups.below(2) : 0;
        return new Mix(
                seed,
                nodes,
                1 + luck.below(2),
                replicas,
                minIsr,
                flushes,
                1 + luck.below(3),
                new Luck(seed, 13).below(3),
                groups,
                new Luck(seed, 12).chance(0.5),
                luck.between(1500, 5000),
                settings,
                faults(luck, minIsr, flushes, groups, without));
    }

    private static Map<Fault, Long> faults(
            Luck luck, int minIsr, boolean flushes, int groups, Set<Fault> without) {
        var everyMs = new EnumMap<Fault, Long>(Fault.class);
        double share = luck.chance(0.2) ? 0.8 : 0.35;
        for (var fault : Fault.values()) {
            // These three faults relax the invariants that the checkers enforce, so they are drawn
            // less often.
            boolean isMild =
                    fault != Fault.UNCLEAN_ELECTION
                            && fault != Fault.RECREATION
                            && fault != Fault.RETENTION;
            boolean drawn = luck.chance(isMild ? share : share / 3);
            long interval = luck.between(100, 1200);
            boolean promised = minIsr > 1 || (flushes && fault == Fault.POWER_LOSS);
            boolean loses =
                    fault == Fault.DAMAGE
                            || fault == Fault.DISK_LOSS
                            || fault == Fault.FAILED_SYNC
                            || fault == Fault.BIT_ROT;
            boolean allowed = promised || !(loses || fault == Fault.POWER_LOSS);
            boolean meets = groups > 0 || !OF_GROUPS.contains(fault);
            if (drawn && allowed && meets && !without.contains(fault)) {
                everyMs.put(fault, interval);
            }
        }
        if (flushes && everyMs.containsKey(Fault.POWER_LOSS)) {
            // All machines may lose power at once, which leaves no tolerance for further data loss.
            everyMs.remove(Fault.DAMAGE);
            everyMs.remove(Fault.DISK_LOSS);
            everyMs.remove(Fault.FAILED_SYNC);
            everyMs.remove(Fault.BIT_ROT);
        }
        if (everyMs.containsKey(Fault.UNCLEAN_ELECTION)) {
            // The last remaining copy may be elected, and its corrupt records could then not be
            // repaired.
            everyMs.remove(Fault.BIT_ROT);
        }
        return everyMs;
    }

    /// Returns whether producer state may be lost together with records. A late retry is then
    /// appended as a new batch, and the next batch is out of sequence.
    public boolean forgetsProducers() {
        return has(Fault.DELETION)
                || has(Fault.RETENTION)
                || has(Fault.RECREATION)
                || allowsUncleanElections();
    }

    /// Returns the number of transactional producers. It is 0 in scenarios that delete records,
    /// because a partly deleted transaction would appear to violate atomicity.
    public int transactors() {
        var luck = new Luck(seed, 14);
        return forgetsProducers() || luck.chance(0.2) ? 0 : 1 + luck.below(3);
    }

    /// Returns whether the nodes first register as the release of feature level 4. Each node
    /// restarts with the current level, and the cluster upgrades once all nodes have restarted.
    public boolean startsAtLevel4() {
        return transactors() > 0 && new Luck(seed, 31).chance(0.25);
    }

    /// Returns whether `__transaction_state` exists. It has one replica, so it is sometimes
    /// leaderless.
    public boolean hasTransactionsTopic() {
        return transactors() > 0 && new Luck(seed, 32).chance(0.5);
    }

    /// Returns whether log maintenance runs about once a second. Otherwise it uses the default
    /// interval, which is longer than a run, so that no deadline is met only because of frequent
    /// maintenance.
    public boolean maintainsLogsOften() {
        return transactors() == 0 || new Luck(seed, 33).chance(0.3);
    }

    /// Returns whether the group uses the consumer protocol (KIP-848) instead of the classic
    /// protocol.
    public boolean isOfConsumers(int group) {
        return new Luck(seed, 17 + group).chance(0.5);
    }

    /// Returns whether members of both protocols join and leave the group. Classic members identify
    /// topics by name, so this excludes topic recreation.
    public boolean isMoving(int group) {
        return new Luck(seed, 21 + group).chance(0.3) && !has(Fault.RECREATION);
    }

    /// Returns whether a group's offsets expire soon after its last member has left.
    public boolean expiresOffsets() {
        return groups > 0 && new Luck(seed, 12).chance(0.3);
    }

    /// Returns the number of partitions of the data topic and the offsets topic together. See
    /// [Layout].
    public int logs() {
        return partitions + groups;
    }

    /// Returns whether a node may lose data.
    public boolean mayLose() {
        return has(Fault.DISK_LOSS)
                || has(Fault.DAMAGE)
                || has(Fault.POWER_LOSS)
                || has(Fault.FAILED_SYNC)
                || has(Fault.BIT_ROT);
    }

    public boolean allowsUncleanElections() {
        return has(Fault.UNCLEAN_ELECTION);
    }

    /// Returns whether the topic sets `unclean.leader.election.enable`. Otherwise only an operator
    /// triggers unclean elections.
    public boolean electsUncleanlyByItself() {
        return allowsUncleanElections() && (seed & 1) == 0;
    }

    /// Returns whether the topic overrides `min.insync.replicas`. Otherwise it uses the
    /// cluster-wide value.
    public boolean setsMinIsrByTopic() {
        return (seed & 2) == 0;
    }

    public boolean has(Fault fault) {
        return everyMs.containsKey(fault);
    }

    public Set<Fault> faults() {
        return everyMs.isEmpty() ? EnumSet.noneOf(Fault.class) : EnumSet.copyOf(everyMs.keySet());
    }

    @Override
    public String toString() {
        return ("seed %s: %s nodes, %s partitions of %s replicas, min.insync.replicas %s, %s, %s producers, %s standalone consumers, %s groups, %s, lag time %s ms, %s ms of %s")
                .formatted(
                        seed,
                        nodes,
                        partitions,
                        replicas,
                        minIsr,
                        flushes ? "synced" : "page cache",
                        producers,
                        readers,
                        groups,
                        scrubs ? "scrubs" : "no scrubs",
                        settings.lagTimeMaxMs(),
                        chaosMs,
                        everyMs);
    }
}
