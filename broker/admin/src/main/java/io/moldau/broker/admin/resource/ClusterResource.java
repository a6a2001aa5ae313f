package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.NodeQueries;
import io.moldau.broker.admin.cluster.NodeQueries.ClientUsageReport;
import io.moldau.broker.admin.cluster.NodeQueries.ClientsReport;
import io.moldau.broker.admin.cluster.NodeQueries.NodeReport;
import io.moldau.broker.admin.model.ClusterModel.Client;
import io.moldau.broker.admin.model.ClusterModel.ClientUsage;
import io.moldau.broker.admin.model.ClusterModel.ClientUsageRequest;
import io.moldau.broker.admin.model.ClusterModel.Move;
import io.moldau.broker.admin.model.ClusterModel.NodeState;
import io.moldau.broker.admin.model.ClusterModel.NodeSummary;
import io.moldau.broker.admin.model.ClusterModel.Overview;
import io.moldau.broker.admin.model.Empty;
import io.moldau.broker.admin.model.Page;
import io.moldau.broker.admin.model.PageQuery;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.admin.route.Download;
import io.moldau.env.Clock;
import io.moldau.env.HostPort;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.PartitionImage;
import io.moldau.quorum.QuorumStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The overview, the metrics, the clients and the running moves.
record ClusterResource(
        Supplier<QuorumStatus> quorum, GroupSummaries groups, ProblemFinder problems, Clock clock) {
    void register(ApiHandlers handlers) {
        handlers.on(ApiRoutes.OVERVIEW, (call, _) -> overview(call));
        handlers.on(
                ApiRoutes.NODE_METRICS,
                (call, request) ->
                        new Download(
                                "text/plain; version=0.0.4; charset=utf-8",
                                call.query(request.node(), NodeQueries.METRICS, new Empty()).text(),
                                Map.of()));
        handlers.on(ApiRoutes.CLIENTS, ClusterResource::clients);
        handlers.on(ApiRoutes.CLIENT_USAGE, ClusterResource::clientUsage);
        handlers.on(ApiRoutes.MOVES, ClusterResource::moves);
    }

    private Overview overview(ApiCall call) {
        var image = call.image();
        var reports = call.queryAll(NodeQueries.NODE);
        var voters = quorum.get().voters().stream().map(QuorumStatus.Replica::id).toList();
        var partitions =
                image.topics().stream().flatMap(topic -> topic.partitions().stream()).toList();
        var replicas = new HashMap<Integer, Integer>();
        var leaders = new HashMap<Integer, Integer>();
        for (var partition : partitions) {
            partition.replicas().forEach(id -> replicas.merge(id, 1, Integer::sum));
            leaders.merge(partition.leader(), 1, Integer::sum);
        }
        var nodes = new ArrayList<NodeSummary>();
        for (var node : new TreeMap<>(image.nodes()).values()) {
            int held = replicas.getOrDefault(node.id(), 0);
            int led = leaders.getOrDefault(node.id(), 0);
            var report = reports.byNode().get(node.id());
            nodes.add(summary(node, voters.contains(node.id()), held, led, report));
        }
        var allGroups = groups.list(call, null).items();
        var userTopics = image.topics().stream().filter(topic -> !topic.internal()).toList();
        var backups = image.backups().complete();
        return new Overview(
                image.clusterId(),
                call.cluster().localNodeId(),
                ProblemFinder.hasController(image, quorum.get()) ? image.controllerId() : null,
                image.featureLevel(),
                clock.wallMs(),
                userTopics.size(),
                userTopics.stream().mapToInt(topic -> topic.partitions().size()).sum(),
                allGroups.size(),
                problems.find(call, quorum.get(), reports, allGroups),
                nodes,
                reports.unavailable(),
                backups.isEmpty() ? null : backups.getLast().getBegunMs());
    }

    private static NodeSummary summary(
            NodeImage node,
            boolean isVoter,
            int replicas,
            int leaders,
            @Nullable NodeReport report) {
        var state = node.shuttingDown() ? NodeState.SHUTTING_DOWN : NodeState.ACTIVE;
        var peerHost = node.clusterAddress() == null ? "" : node.clusterAddress().host();
        var listeners = new ArrayList<String>();
        if (node.isBroker()) {
            for (var endpoint : node.endpoints()) {
                var host = endpoint.host().isEmpty() ? peerHost : endpoint.host();
                listeners.add(endpoint.listener() + "://" + new HostPort(host, endpoint.port()));
            }
        }
        return new NodeSummary(
                node.id(),
                node.fenced() ? NodeState.FENCED : state,
                node.isBroker(),
                isVoter,
                node.rack(),
                listeners,
                replicas,
                leaders,
                report == null ? null : report.connections(),
                report == null ? List.of() : report.disks(),
                report == null ? null : report.traffic());
    }

    private static Page<Client> clients(ApiCall call, PageQuery query) {
        var reports = call.queryAll(NodeQueries.CLIENTS);
        return Pages.of(
                Client.class,
                reports.concat(ClientsReport::clients),
                query,
                Comparator.comparingInt(Client::node).thenComparing(Client::address),
                reports.unavailable());
    }

    private static Page<ClientUsage> clientUsage(ApiCall call, ClientUsageRequest request) {
        var nodes = request.node() == null ? call.image().nodes().keySet() : Set.of(request.node());
        var reports = call.cluster().queryAll(nodes, NodeQueries.CLIENT_USAGE, new Empty());
        return Pages.of(
                ClientUsage.class,
                reports.concat(ClientUsageReport::clients),
                request.page(),
                Comparator.comparing(
                                ClientUsage::threadPercent,
                                Comparator.nullsLast(Comparator.<Double>reverseOrder()))
                        .thenComparing(ClientUsage::memoryBytes, Comparator.reverseOrder())
                        .thenComparing(ClientUsage::clientId),
                reports.unavailable());
    }

    private static Page<Move> moves(ApiCall call, PageQuery query) {
        var topics =
                call.image().topics().stream()
                        .filter(topic ->
                                topic.partitions().stream().anyMatch(PartitionImage::reassigning))
                        .toList();
        var sizes = ReplicaSizes.of(call, topics);
        var moves = new ArrayList<Move>();
        for (var topic : topics) {
            for (int index = 0; index < topic.partitions().size(); index++) {
                var partition = topic.partitions().get(index);
                var name = new TopicPartition(topic.name(), index);
                if (partition.reassigning()) {
                    var copiedBytes =
                            partition.addingReplicas().stream()
                                    .map(id -> Objects.requireNonNullElse(sizes.find(id, name), 0L))
                                    .min(Long::compare)
                                    .orElse(null);
                    moves.add(
                            new Move(
                                    topic.name(),
                                    index,
                                    partition.replicas(),
                                    partition.addingReplicas(),
                                    partition.removingReplicas(),
                                    sizes.find(partition.leader(), name),
                                    copiedBytes));
                }
            }
        }
        return Pages.of(
                Move.class,
                moves,
                query,
                Comparator.comparing(Move::topic).thenComparingInt(Move::partition),
                sizes.unavailable());
    }
}
