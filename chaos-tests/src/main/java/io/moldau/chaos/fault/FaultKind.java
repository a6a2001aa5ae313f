package io.moldau.chaos.fault;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/// The kinds of faults that a run can inject.
public enum FaultKind {
    /// Sends SIGKILL and restarts the node a few seconds later.
    KILL(Family.PROCESS, 1_000, 8_000),
    /// Sends SIGKILL and restarts the node immediately.
    FAST_RESTART(Family.PROCESS, 0, 0),
    /// Sends SIGTERM and restarts the node later.
    TERM(Family.PROCESS, 200, 5_000),
    /// Performs a rolling restart with SIGTERM. Each node is restarted after the previous one is
    /// back in sync.
    ROLLING(Family.PROCESS, 0, 0),
    /// Sends SIGSTOP, and SIGCONT later. The longest pauses outlast every client's request timeout.
    PAUSE(Family.PROCESS, 500, 14_000),
    /// Pauses a coordinator just as requests arrive, until their clients have continued elsewhere.
    COORDINATOR_PAUSE(Family.PROCESS, 4_000, 6_000),
    /// Skews the clock of a node by seconds to minutes.
    CLOCK(Family.PROCESS, 3_000, 8_000),

    /// Blocks the traffic from one node to another, but not in the opposite direction.
    PARTITION_ONE_WAY(Family.LINK, 1_000, 10_000),
    /// Partitions two nodes from each other.
    PARTITION(Family.LINK, 1_000, 10_000),
    /// Partitions a group of nodes from all other nodes, but not from the clients.
    ISOLATE(Family.LINK, 1_000, 10_000),
    /// Adds latency between nodes.
    DELAY(Family.LINK, 3_000, 10_000),
    /// Limits the bandwidth between nodes.
    THROTTLE(Family.LINK, 3_000, 10_000),
    /// Accepts connections between nodes but discards all data (a black hole).
    BLACKHOLE(Family.LINK, 1_000, 8_000),
    /// Resets the connections between nodes repeatedly.
    RESET(Family.LINK, 500, 5_000),

    /// Removes a voter from the metadata quorum and adds it back.
    VOTERS(Family.ADMIN, 1_000, 5_000),
    /// Reassigns partitions to other nodes, or removes one of their replicas temporarily.
    REASSIGN(Family.ADMIN, 1_000, 5_000),
    /// Moves partition leadership to other nodes.
    ELECT(Family.ADMIN, 0, 0),
    /// Lets the balancer remove one replica of each partition of a topic and add it again.
    BALANCE(Family.ADMIN, 1_500, 5_000),

    /// Crashes a client without a clean shutdown.
    CLIENT_CRASH(Family.CLIENT, 0, 0),
    /// Delays requests of producers that keep their epoch until their later transactions.
    LATE_REQUEST(Family.CLIENT, 1_000, 4_000),

    /// Truncates log segments of a stopped node.
    TRUNCATE(Family.DISK, 0, 1_500),
    /// Flips bits in log segments of a stopped node.
    FLIP_BITS(Family.DISK, 0, 1_500),
    /// Replaces logs of a stopped node with a stale copy.
    STALE_LOG(Family.DISK, 1_500, 3_000),
    /// Deletes log indexes of a stopped node.
    DELETE_INDEX(Family.DISK, 0, 1_500),
    /// Simulates a power failure of one node, which may lose any record beyond its last checkpoint.
    POWER_LOSS(Family.DISK, 0, 1_500),
    /// Restarts a node with an empty disk.
    DISK_LOSS(Family.DISK, 0, 1_500),
    /// Fills the disk of a node.
    DISK_FULL(Family.DISK, 3_000, 8_000),

    /// Blocks the writes to the only directory of a node, which holds its logs and its metadata.
    DISK_HANG(Family.AVAILABILITY, 8_000, 16_000),

    /// Blocks the writes to one of the two log directories of a node.
    LOG_DIR_HANG(Family.AVAILABILITY, 8_000, 16_000),

    /// Blocks the writes to the separate metadata directory of a node.
    METADATA_HANG(Family.AVAILABILITY, 8_000, 16_000),

    /// Delays the writes and syncs in one directory of a node.
    DISK_SLOW(Family.AVAILABILITY, 8_000, 16_000),

    /// Leaves a log directory so little free space that it rejects producers but still replicates.
    DISK_NEARLY_FULL(Family.AVAILABILITY, 6_000, 10_000),

    /// Kills a node while all disks are above the balancer's limit.
    FULL_RESTORE(Family.AVAILABILITY, 6_000, 10_000),

    /// Unmounts the only directory of a running node, and mounts it again before the next start.
    DISK_SWAP(Family.AVAILABILITY, 6_000, 12_000),

    /// Unmounts one of the two log directories of a running node, and mounts it again before the
    /// next start.
    LOG_DIR_SWAP(Family.AVAILABILITY, 8_000, 16_000),

    /// Restarts a node with an earlier copy of a log directory.
    LOG_DIR_ROLLBACK(Family.AVAILABILITY, 3_000, 8_000),

    /// Lets a node run only a tenth of the time.
    SLOW_NODE(Family.AVAILABILITY, 10_000, 20_000),

    /// Makes a node disappear without closing its connections.
    VANISH(Family.AVAILABILITY, 6_000, 12_000),

    /// Makes all nodes of a rack disappear.
    RACK_LOSS(Family.AVAILABILITY, 6_000, 12_000),

    /// Kills the S3 server of a tiered run, and starts it again later.
    STORE_STOP(Family.STORE, 1_000, 12_000),

    /// Pauses the S3 server of a tiered run, so that its requests get no response.
    STORE_PAUSE(Family.STORE, 1_000, 15_000),

    /// Adds two nodes, and later drains and removes them.
    GROW(Family.MEMBERS, 1_000, 4_000),

    /// Drains and removes a node, which later joins again with an empty disk.
    SHRINK(Family.MEMBERS, 0, 2_000),

    /// Kills a node and replaces it with a new one.
    REPLACE_NODE(Family.MEMBERS, 0, 2_000),

    /// Kills a node and starts it with an empty disk, as a new member.
    REPLACE_DISK(Family.MEMBERS, 0, 0),

    /// Promotes an observer and demotes a voter.
    SWAP_VOTER(Family.MEMBERS, 0, 2_000),

    /// Kills a voter until the controller has replaced it, and then starts it with its data.
    VOTER_LOSS(Family.MEMBERS, 0, 2_000),
    /// Cuts the power of all nodes. Earlier releases lose records then, so only its name selects
    /// it.
    POWER_CUT(Family.DISK, 0, 1_500);

    private final Family family;
    private final long durationMsMin;
    private final long durationMsMax;

    /// The part of the system that a fault affects.
    public enum Family {
        PROCESS,
        LINK,
        ADMIN,
        CLIENT,
        /// The data of one node. No other fault may stop a process until that data is repaired.
        DISK,

        /// One disk, machine or rack of an otherwise healthy cluster, which must remain available.
        /// No other fault may affect a node meanwhile, so that the [LivenessCheck] applies.
        AVAILABILITY,

        /// The S3 server of a tiered run.
        STORE,

        /// The members of the cluster, during network partitions. No other fault may stop a process
        /// or move a replica meanwhile.
        MEMBERS
    }

    FaultKind(Family family, long durationMsMin, long durationMsMax) {
        this.family = family;
        this.durationMsMin = durationMsMin;
        this.durationMsMax = durationMsMax;
    }

    public Family family() {
        return family;
    }

    long durationMsMin() {
        return durationMsMin;
    }

    long durationMsMax() {
        return durationMsMax;
    }

    /// Returns true if the fault needs a healthy cluster, so that no process may be down for
    /// another reason.
    boolean requiresAllProcesses() {
        return family == Family.DISK
                || family == Family.AVAILABILITY
                || family == Family.MEMBERS
                || this == ROLLING;
    }

    /// Returns true if the fault makes processes or replicas unavailable.
    boolean removesReplicas() {
        return family == Family.PROCESS
                || family == Family.DISK
                || family == Family.AVAILABILITY
                || family == Family.MEMBERS
                || this == REASSIGN
                || this == BALANCE
                || this == VOTERS;
    }

    /// Returns true if the fault changes the replicas of partitions, or their order.
    boolean changesAssignments() {
        return this == REASSIGN || this == ELECT || this == BALANCE;
    }

    /// Returns true if the fault can be injected into an external cluster, using only its address
    /// and control commands.
    public boolean supportsExternalCluster() {
        return EnumSet.of(
                        KILL,
                        FAST_RESTART,
                        TERM,
                        ROLLING,
                        PAUSE,
                        COORDINATOR_PAUSE,
                        REASSIGN,
                        ELECT,
                        CLIENT_CRASH,
                        LATE_REQUEST)
                .contains(this);
    }

    /// Returns true if the fault stops and resumes processes.
    public boolean isPause() {
        return this == PAUSE || this == COORDINATOR_PAUSE;
    }

    /// Returns true if the fault loads an agent into nodes.
    public boolean needsDiskAgent() {
        return EnumSet.of(
                        DISK_HANG,
                        LOG_DIR_HANG,
                        METADATA_HANG,
                        DISK_SLOW,
                        DISK_NEARLY_FULL,
                        FULL_RESTORE)
                .contains(this);
    }

    /// Returns false if every node keeps all its functions during the fault.
    boolean affectsNodes() {
        return this != ELECT && family != Family.CLIENT && family != Family.STORE;
    }

    /// Returns the name that is used on the command line.
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Returns the kinds of a run that names none. The member faults take up to a minute each, and
    /// would leave little time for the others.
    public static Set<FaultKind> defaults() {
        var kinds = EnumSet.allOf(FaultKind.class);
        kinds.removeIf(kind -> kind.family == Family.MEMBERS || kind == POWER_CUT);
        return kinds;
    }

    /// @param labels the names of fault kinds, or of families such as `links` and `disks`
    /// @throws IllegalArgumentException if a name is unknown; the message lists the valid names
    public static Set<FaultKind> of(List<String> labels) {
        var kinds = EnumSet.noneOf(FaultKind.class);
        for (var label : labels) {
            var found =
                    Arrays.stream(values())
                            .filter(kind ->
                                    kind.label().equals(label)
                                            || (familyLabel(kind).equals(label)
                                                    && kind != POWER_CUT))
                            .toList();
            if (found.isEmpty()) {
                throw new IllegalArgumentException(
                        "unknown fault '%s'; valid faults are %s".formatted(label, labels()));
            }
            kinds.addAll(found);
        }
        return kinds;
    }

    private static String familyLabel(FaultKind kind) {
        return switch (kind.family) {
            case PROCESS -> "processes";
            case LINK -> "links";
            case ADMIN -> "admin";
            case CLIENT -> "clients";
            case DISK -> "disks";
            case AVAILABILITY -> "availability";
            case STORE -> "store";
            case MEMBERS -> "members";
        };
    }

    private static String labels() {
        return Arrays.stream(values()).map(FaultKind::label).collect(Collectors.joining(", "));
    }
}
