package io.moldau.broker.jmx;

import io.moldau.broker.config.definition.TransactionSettings;
import io.moldau.broker.partition.Partition;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// The local replicas, individually and in total. The state of the ISR comes from the metadata, so
/// it remains readable while a disk hangs.
final class ReplicaBeans {
    private static final String MANAGER = "kafka.server:type=ReplicaManager,name=";
    private static final String FETCHER =
            "kafka.server:type=ReplicaFetcherManager,name=%s,clientId=Replica";
    private static final String PARTITION = "kafka.cluster:type=Partition,name=";
    private static final String LAG =
            "kafka.server:type=FetcherLagMetrics,name=ConsumerLag,clientId=ReplicaFetcherThread-0-";
    private static final String LOG = "kafka.log:type=Log,name=";

    /// A transaction is late if it exceeds the longest timeout by this much (KIP-664).
    private static final long LATE_MARGIN_MS = 300_000;

    private final MonitoredNode node;
    private final int nodeId;
    private final Cached<Map<Partition, LogState>> logs;

    ReplicaBeans(MonitoredNode node) {
        this.node = node;
        this.nodeId = node.id();
        this.logs = new Cached<>(() -> LogState.read(node.replicas().all(), node.quorum().image()));
    }

    void define(MetricScope scope) {
        scope.gauge(MANAGER + "PartitionCount", count(_ -> true));
        scope.gauge(MANAGER + "LeaderCount", count(this::leads));
        scope.gauge(MANAGER + "UnderReplicatedPartitions", count(this::isUnderReplicated));
        scope.gauge(MANAGER + "UnderMinIsrPartitionCount", count(this::isUnderMinIsr));
        scope.gauge(MANAGER + "AtMinIsrPartitionCount", count(this::isAtMinIsr));
        scope.gauge(MANAGER + "OfflineReplicaCount", count(Partition::isOffline));
        scope.gauge(
                MANAGER + "ReassigningPartitions",
                count(p -> leads(p) && p.leadership().reassigning()));
        scope.gauge(
                MANAGER + "PartitionsWithLateTransactionsCount", count(this::hasLateTransaction));
        scope.meter(MANAGER + "IsrShrinksPerSec", "shrinks", node.changes()::isrShrinks);
        scope.meter(MANAGER + "IsrExpandsPerSec", "expands", node.changes()::isrExpands);
        scope.gauge(
                FETCHER.formatted("MaxLag"),
                () ->
                        logs.get().values().stream()
                                .mapToLong(LogState::followerLag)
                                .max()
                                .orElse(0));
        scope.gauge(
                FETCHER.formatted("FailedPartitionsCount"), count(p -> !leads(p) && p.isOffline()));
        scope.forEach("partitions", () -> new HashSet<>(node.replicas().all()), this::partition);
        scope.forEach("followers", this::followers, this::follower);
    }

    private record Follower(Partition partition, int leader) {}

    private Set<Follower> followers() {
        return node.replicas().all().stream()
                .map(partition -> new Follower(partition, partition.leadership().leader()))
                .filter(follower -> follower.leader() >= 0 && follower.leader() != nodeId)
                .collect(Collectors.toSet());
    }

    private void follower(MetricScope scope, Follower follower) {
        scope.gauge(
                LAG + follower.leader() + tags(follower.partition()),
                ofLog(follower.partition(), LogState::followerLag));
    }

    private static String tags(Partition partition) {
        return ",topic=" + partition.name().topic() + ",partition=" + partition.name().partition();
    }

    private void partition(MetricScope scope, Partition partition) {
        var tags = tags(partition);
        scope.flag(PARTITION + "UnderReplicated" + tags, () -> isUnderReplicated(partition));
        scope.flag(PARTITION + "UnderMinIsr" + tags, () -> isUnderMinIsr(partition));
        scope.flag(PARTITION + "AtMinIsr" + tags, () -> isAtMinIsr(partition));
        scope.gauge(
                PARTITION + "InSyncReplicasCount" + tags,
                () -> leads(partition) ? partition.leadership().isr().size() : 0);
        scope.gauge(
                PARTITION + "ReplicasCount" + tags,
                () -> leads(partition) ? partition.leadership().originalReplicaCount() : 0);
        scope.gauge(
                PARTITION + "LastStableOffsetLag" + tags,
                ofLog(partition, LogState::stableOffsetLag));
        scope.gauge(LOG + "LogStartOffset" + tags, ofLog(partition, LogState::startOffset));
        scope.gauge(LOG + "LogEndOffset" + tags, ofLog(partition, LogState::endOffset));
        scope.gauge(LOG + "Size" + tags, ofLog(partition, LogState::sizeBytes));
        scope.gauge(LOG + "NumLogSegments" + tags, ofLog(partition, LogState::segments));
    }

    private Supplier<?> ofLog(Partition partition, Function<LogState, ?> value) {
        return () -> Optional.ofNullable(logs.get().get(partition)).map(value).orElse(null);
    }

    private Supplier<Integer> count(Predicate<Partition> condition) {
        return () -> (int) node.replicas().all().stream().filter(condition).count();
    }

    private boolean leads(Partition partition) {
        return partition.leadership().leader() == nodeId;
    }

    private boolean isUnderReplicated(Partition partition) {
        return leads(partition) && partition.leadership().isUnderReplicated();
    }

    private boolean isUnderMinIsr(Partition partition) {
        return leads(partition) && spareReplicas(partition) < 0;
    }

    private boolean isAtMinIsr(Partition partition) {
        return leads(partition) && spareReplicas(partition) == 0;
    }

    private static int spareReplicas(Partition partition) {
        var view = partition.replica().view();
        return view.image().isr().size() - view.effectiveMinIsr();
    }

    private boolean hasLateTransaction(Partition partition) {
        var log = logs.get().get(partition);
        return log != null
                && leads(partition)
                && node.clock().wallMs() - log.oldestTransactionMs()
                        > node.config().getInt(TransactionSettings.MAX_TIMEOUT_MS) + LATE_MARGIN_MS;
    }
}
