package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofInt;
import static io.moldau.broker.config.definition.Setting.ofLong;
import static io.moldau.broker.config.definition.Setting.withoutDefault;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;

/// Defines the settings of the balancer.
public final class BalancerSettingDefinitions {

    public static final Setting ENABLE =
            withoutDefault(
                            "balancer.enable",
                            ConfigDef.Type.BOOLEAN,
                            "Whether replicas and leaders are moved automatically. If not set, it is true for a cluster that was bootstrapped by a version with the balancer, and false for an upgraded or imported one. Drains and changes of the replication factor do not depend on it.")
                    .clusterWide();
    public static final Setting RESTORE_AFTER =
            ofLong(
                            "balancer.restore.after.ms",
                            900_000,
                            "How long a node or a log directory may be offline before its replicas are restored elsewhere. The period restarts when the controller changes.")
                    .withValidator(Range.atLeast(0))
                    .clusterWide();
    public static final Setting INTERVAL =
            ofLong(
                            "balancer.interval.ms",
                            30_000,
                            "The interval between the balancer's checks, and how long it waits after a node has joined, left or restarted before it evens out the load.")
                    .withValidator(Range.between(100, 86_400_000))
                    .clusterWide();
    public static final Setting MOVES_PER_NODE =
            ofInt(
                            "balancer.max.moves.per.node",
                            2,
                            "The maximum number of the balancer's moves that one node sends or receives at a time. Sixteen partitions of up to 1 MiB count as one.")
                    .withValidator(Range.between(1, 1000))
                    .clusterWide();
    public static final Setting TOLERANCE_PERCENT =
            ofInt(
                            "balancer.tolerance.percent",
                            10,
                            "How far a node's bytes, replicas or leaders may be from the mean. Beyond it, the balancer moves them until the deviation is half as large.")
                    .withValidator(Range.between(1, 100))
                    .clusterWide();
    public static final Setting TOLERANCE_BYTES =
            ofLong(
                            "balancer.tolerance.bytes",
                            64L << 20,
                            "A deviation from the mean bytes per node or log directory that the balancer always accepts.")
                    .withValidator(Range.atLeast(0))
                    .clusterWide();
    public static final Setting DISK_LIMIT =
            ofInt(
                            "balancer.disk.limit.percent",
                            85,
                            "The disk usage above which the balancer moves replicas off a node. No move of the balancer takes a disk over it: restores, drains and changes of the replication factor fill a disk to one percentage point below this value, and other moves to five. The space of disk.min.free.bytes counts as used.")
                    .withValidator(Range.between(10, 100))
                    .clusterWide();
    public static final Setting THROTTLE =
            ofLong(
                            "balancer.throttle.bytes.per.second",
                            32L << 20,
                            "The limit on the bytes per second that this node sends to the replicas that the balancer is adding, in addition to the records that producers append meanwhile. It does not apply to manual reassignments, to replicas in leader.replication.throttled.replicas, or to a partition below min.insync.replicas.")
                    .withValidator(Range.atLeast(1))
                    .clusterWide();

    public static final List<Setting> ALL =
            List.of(
                    ENABLE,
                    RESTORE_AFTER,
                    INTERVAL,
                    MOVES_PER_NODE,
                    TOLERANCE_PERCENT,
                    TOLERANCE_BYTES,
                    DISK_LIMIT,
                    THROTTLE);

    /// The settings that the controller reads. They have one value for the whole cluster.
    public static final List<String> CONTROLLER_NAMES =
            Stream.of(
                            ENABLE,
                            RESTORE_AFTER,
                            INTERVAL,
                            MOVES_PER_NODE,
                            TOLERANCE_PERCENT,
                            TOLERANCE_BYTES,
                            DISK_LIMIT)
                    .map(Setting::name)
                    .toList();

    private BalancerSettingDefinitions() {}
}
