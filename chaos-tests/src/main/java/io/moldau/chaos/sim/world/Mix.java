package io.moldau.chaos.sim.world;

import io.moldau.broker.replication.ReplicationSettings;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/// What one seed is made of.
///
/// @param flushes whether a record is promised only once it is synced: then any number of machines
///   may go down
/// @param readers consumers without a group
/// @param groups how many consumer groups there are, and partitions of the topic whose leaders
///   coordinate them
/// @param scrubs whether nodes read what they have from time to time
/// @param everyMs how often each fault comes, on average; absent when it does not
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
    /// The topic that is written, read and moved about.
    public static final String TOPIC = "orders";

    /// The topic of [Fault#TOPIC_DELETION]. It has one replica, and its records are not checked.
    public static final String SHORT_LIVED_TOPIC = "short-lived";

    public static final String GROUPS_TOPIC = "__consumer_offsets";

    private static final long TICK_MS = 50;
    private static final double WITH_GROUPS = 0.4;

    /// These need groups.
    private static final Set<Fault> OF_GROUPS =
            EnumSet.of(
                    Fault.MEMBER_CRASH, Fault.MEMBER_PAUSE, Fault.MEMBER_LEAVE, Fault.COORDINATOR);

    /// Draws the mix of a seed, leaving out some faults.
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
            // These forgive what the others are judged by.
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
            // Every machine may go down at once, and then nobody is left who may lose more.
            everyMs.remove(Fault.DAMAGE);
            everyMs.remove(Fault.DISK_LOSS);
            everyMs.remove(Fault.FAILED_SYNC);
            everyMs.remove(Fault.BIT_ROT);
        }
        if (everyMs.containsKey(Fault.UNCLEAN_ELECTION)) {
            // The last copy may be elected, and then nobody can send again what has rotted in it.
            everyMs.remove(Fault.BIT_ROT);
        }
        return everyMs;
    }

    /// Who produced what goes with the records: then a late retry is new, and what comes after it
    /// does not follow.
    public boolean forgetsProducers() {
        return has(Fault.DELETION)
                || has(Fault.RETENTION)
                || has(Fault.RECREATION)
                || allowsUncleanElections();
    }

    /// Transactional producers: where no record goes but by a fault, for a transaction of which
    /// some was deleted is torn.
    public int transactors() {
        var luck = new Luck(seed, 14);
        return forgetsProducers() || luck.chance(0.2) ? 0 : 1 + luck.below(3);
    }

    /// Whether the nodes first register as the release of feature level 4. Each restarts with
    /// today's level, and the cluster follows once all have.
    public boolean startsAtLevel4() {
        return transactors() > 0 && new Luck(seed, 31).chance(0.25);
    }

    /// Whether `__transaction_state` exists. It has one replica, so it is sometimes without a
    /// leader.
    public boolean hasTransactionsTopic() {
        return transactors() > 0 && new Luck(seed, 32).chance(0.5);
    }

    /// Whether log maintenance runs about once a second. Otherwise it has its default interval,
    /// which is longer than a seed, so that no deadline is met only because of it.
    public boolean maintainsLogsOften() {
        return transactors() == 0 || new Luck(seed, 33).chance(0.3);
    }

    /// Whether the members of that group speak the protocol of KIP-848, and not the classic one.
    public boolean isOfConsumers(int group) {
        return new Luck(seed, 17 + group).chance(0.5);
    }

    /// Whether members of either protocol come and go in that group. Classic ones know topics by
    /// their names, so none is made again meanwhile.
    public boolean isMoving(int group) {
        return new Luck(seed, 21 + group).chance(0.3) && !has(Fault.RECREATION);
    }

    /// What a group has committed goes soon after its last member.
    public boolean expiresOffsets() {
        return groups > 0 && new Luck(seed, 12).chance(0.3);
    }

    /// Replicas of one node: each partition has one on some of the nodes.
    public int logs() {
        return partitions + groups;
    }

    /// Nodes may come back with less than they had.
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

    /// As the topic may ask for, or else an operator has to.
    public boolean electsUncleanlyByItself() {
        return allowsUncleanElections() && (seed & 1) == 0;
    }

    /// The topic has `min.insync.replicas` of its own, or else the cluster's.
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
        return ("seed %s: %s nodes, %s partitions of %s replicas, min.insync.replicas %s, %s, "
                        + "%s producers, %s readers, %s groups, %s, lag time %s ms, %s ms of %s")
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
