package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.NodeQueries;
import io.moldau.broker.admin.cluster.NodeQueries.LocalTier;
import io.moldau.broker.admin.cluster.NodeQueries.NodeReport;
import io.moldau.broker.admin.cluster.NodeQueries.PartitionName;
import io.moldau.broker.admin.cluster.NodeQueries.StoreReport;
import io.moldau.broker.admin.cluster.NodeQueries.TiersReport;
import io.moldau.broker.admin.cluster.NodeResults;
import io.moldau.broker.admin.model.Page;
import io.moldau.broker.admin.model.PageQuery;
import io.moldau.broker.admin.model.ProblemKind;
import io.moldau.broker.admin.model.ProblemList;
import io.moldau.broker.admin.model.TopicModel.PartitionTiers;
import io.moldau.broker.admin.model.TopicModel.StoreRequests;
import io.moldau.broker.admin.model.TopicModel.TopicListRequest;
import io.moldau.broker.admin.model.TopicModel.TopicRequest;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.admin.route.NameFilter;
import io.moldau.broker.metrics.RemoteStats;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.tiering.TieredLog;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The partitions of tiered topics, the requests to the object store, and their problems.
final class TieringResource {
    private TieringResource() {}

    static void register(ApiHandlers handlers) {
        handlers.on(ApiRoutes.TIERS, TieringResource::tiers);
        handlers.on(ApiRoutes.STORE_REQUESTS, TieringResource::requests);
    }

    /// Returns null unless the topic is tiered.
    static @Nullable Long remoteBytes(ClusterImage image, TopicImage topic) {
        var tiered = image.tieredLogs().topics().get(topic.id());
        return tiered == null
                ? null
                : tiered.logs().values().stream().mapToLong(TieredLogs::sizeBytes).sum();
    }

    private static Page<PartitionTiers> tiers(ApiCall call, TopicListRequest request) {
        var topic = call.topic(request.topic());
        var tiered = call.image().tieredLogs().topics().get(topic.id());
        var leaders =
                tiered == null ? Set.<Integer>of() : ReplicaSizes.nodesOf(List.of(topic), false);
        var reports =
                call.cluster().queryAll(leaders, NodeQueries.TIERS, new TopicRequest(topic.name()));
        var local = new HashMap<Integer, LocalTier>();
        reports.concat(TiersReport::partitions).forEach(tier -> local.put(tier.partition(), tier));
        var items =
                IntStream.range(0, tiered == null ? 0 : topic.partitions().size())
                        .mapToObj(index -> tiersOf(tiered.log(index), local.get(index), call))
                        .toList();
        return Pages.of(
                PartitionTiers.class,
                items,
                request.page(),
                Comparator.comparingInt(PartitionTiers::partition),
                reports.unavailable());
    }

    private static PartitionTiers tiersOf(
            TieredLog log, @Nullable LocalTier local, NameFilter names) {
        long bytes = TieredLogs.sizeBytes(log);
        long segments = TieredLogs.segmentCount(log);
        if (local == null) {
            var problem =
                    log.getAdopting()
                            ? "not compared with the object store since the recovery"
                            : "no leader with an object store has reported it";
            return new PartitionTiers(
                    log.getPartition(),
                    null,
                    null,
                    log.getEndOffset(),
                    null,
                    bytes,
                    segments,
                    null,
                    null,
                    problem);
        }
        return new PartitionTiers(
                log.getPartition(),
                local.startOffset(),
                local.localStartOffset(),
                log.getEndOffset(),
                local.localBytes(),
                bytes,
                segments,
                local.lagSegments(),
                local.lagBytes(),
                local.problem() == null ? skipped(log) : names.visibleReason(local.problem()));
    }

    private static @Nullable String skipped(TieredLog log) {
        var skipped = log.getSkipped();
        return log.hasSkipped()
                ? "%s from %s to %s %s lost: the only replica was corrupt when it was uploaded"
                        .formatted(
                                skipped.getCount() == 1
                                        ? "1 offset"
                                        : skipped.getCount() + " offsets",
                                skipped.getStartOffset(),
                                skipped.getEndOffset() - 1,
                                skipped.getCount() == 1 ? "is" : "are")
                : null;
    }

    private static Page<StoreRequests> requests(ApiCall call, PageQuery page) {
        var reports = call.queryAll(NodeQueries.NODE);
        var items =
                reports.concat(node ->
                        node.store() == null ? List.<StoreRequests>of() : node.store().requests());
        return Pages.of(
                StoreRequests.class,
                items,
                page,
                Comparator.comparingInt(StoreRequests::node)
                        .thenComparing(StoreRequests::operation),
                reports.unavailable());
    }

    static void findProblems(
            ClusterImage image, NodeResults<NodeReport> reports, ProblemList problems) {
        reports.byNode()
                .forEach((id, report) -> {
                    if (report.store() != null) {
                        checkStore(id, report.store(), problems);
                    } else if (image.node(id).isBroker()
                            && !image.tieredLogs().topics().isEmpty()) {
                        problems.addBrokerWithoutStore(id);
                    }
                });
        for (var tiered : image.tieredLogs().topics().values()) {
            var topic = image.topic(tiered.id());
            for (int i = 0; topic != null && i < topic.partitions().size(); i++) {
                if (tiered.log(i).getAdopting()) {
                    problems.addAdopting(new TopicPartition(topic.name(), i));
                }
            }
        }
    }

    private static void checkStore(int node, StoreReport store, ProblemList problems) {
        for (var failure : store.failures()) {
            var kind =
                    switch (failure.activity()) {
                        case RemoteStats.READING -> ProblemKind.REMOTE_UNREADABLE;
                        case RemoteStats.FINDING -> ProblemKind.STORE_MISMATCH;
                        case RemoteStats.OWNING -> ProblemKind.STORE_CONTESTED;
                        default -> ProblemKind.STORE_FAILING;
                    };
            problems.addStoreFailure(
                    kind,
                    node,
                    failure.activity(),
                    failure.reason(),
                    failure.partitions().stream().map(TieringResource::partitionOf).toList());
        }
        store.behind().forEach(name -> problems.addUploadsBehind(partitionOf(name)));
    }

    private static TopicPartition partitionOf(PartitionName name) {
        return new TopicPartition(name.topic(), name.partition());
    }
}
