package io.moldau.chaos.fault;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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
    /// Sends SIGSTOP, and SIGCONT later.
    PAUSE(Family.PROCESS, 500, 8_000),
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

    /// Truncates log segments of a stopped node.
    TRUNCATE(Family.DISK, 0, 1_500),
    /// Flips bits in log segments of a stopped node.
    FLIP_BITS(Family.DISK, 0, 1_500),
    /// Replaces logs of a stopped node with a stale copy.
    STALE_LOG(Family.DISK, 1_500, 3_000),
    /// Deletes log indexes of a stopped node.
    DELETE_INDEX(Family.DISK, 0, 1_500),
    /// Simulates a power failure, in which any part of the unsynced data may be lost.
    POWER_LOSS(Family.DISK, 0, 1_500),
    /// Restarts a node with an empty disk.
    DISK_LOSS(Family.DISK, 0, 1_500),
    /// Fills the disk of a node.
    DISK_FULL(Family.DISK, 3_000, 8_000);

    private static final Map<String, String> LEGACY_LABELS =
            Map.of(
                    "partition-one-way",
                    "cut-one-way",
                    "partition",
                    "cut",
                    "blackhole",
                    "swallow",
                    "stale-log",
                    "old-piece");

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
        DISK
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
        return family == Family.DISK || this == ROLLING;
    }

    /// Returns true if the fault makes processes or replicas unavailable.
    boolean removesReplicas() {
        return family == Family.PROCESS
                || family == Family.DISK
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
        return switch (this) {
            case KILL, FAST_RESTART, TERM, ROLLING, PAUSE, REASSIGN, ELECT, CLIENT_CRASH -> true;
            case CLOCK,
                    PARTITION_ONE_WAY,
                    PARTITION,
                    ISOLATE,
                    DELAY,
                    THROTTLE,
                    BLACKHOLE,
                    RESET,
                    VOTERS,
                    BALANCE,
                    TRUNCATE,
                    FLIP_BITS,
                    STALE_LOG,
                    DELETE_INDEX,
                    POWER_LOSS,
                    DISK_LOSS,
                    DISK_FULL ->
                    false;
        };
    }

    /// Returns the name that is used on the command line.
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Returns the name that earlier releases used for a label. It is still accepted on the command
    /// line, and history files and the JSON field `faults` still contain it.
    public static String legacyLabel(String label) {
        return LEGACY_LABELS.getOrDefault(label, label);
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
                                            || legacyLabel(kind.label()).equals(label)
                                            || familyLabel(kind).equals(label))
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
        };
    }

    private static String labels() {
        return Arrays.stream(values()).map(FaultKind::label).collect(Collectors.joining(", "));
    }
}
