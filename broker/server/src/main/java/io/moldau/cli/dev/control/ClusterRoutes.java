package io.moldau.cli.dev.control;

import io.moldau.cli.common.CliException;
import io.moldau.cli.dev.cluster.Deadline;
import io.moldau.cli.dev.cluster.Parameters;
import io.moldau.cli.dev.cluster.TestCluster;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntConsumer;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;

/// The routes of one test cluster.
public final class ClusterRoutes {
    private static final List<String> NODE = List.of("node");

    private final TestCluster cluster;

    private ClusterRoutes(TestCluster cluster) {
        this.cluster = cluster;
    }

    public static List<Route> of(TestCluster cluster) {
        var routes = new ArrayList<>(new ClusterRoutes(cluster).routes());
        routes.addAll(new RequestFaultRoutes(cluster).routes());
        return routes;
    }

    private List<Route> routes() {
        return List.of(
                new Route("GET /status", List.of(), (_, _) -> status()),
                new Route(
                        "POST /topics",
                        List.of("topic", "partitions", "replicationFactor", "config"),
                        this::createTopics),
                nodeRoute("stop", cluster::stop),
                nodeRoute("kill", cluster::kill),
                nodeRoute("pause", cluster::pause),
                nodeRoute("resume", cluster::resume),
                new Route(
                        "POST /nodes/start",
                        NODE,
                        (request, deadline) -> start(nodes(request), deadline)),
                new Route("POST /nodes/restart", NODE, this::restart),
                new Route("POST /reset", List.of(), (_, deadline) -> reset(deadline)),
                new Route("GET /leader", List.of("topic", "partition"), this::leader),
                new Route("POST /leader", List.of("topic", "partition", "node"), this::moveLeader),
                new Route("GET /coordinator", List.of("group", "transactionalId"), this::leader),
                new Route(
                        "POST /coordinator",
                        List.of("group", "transactionalId", "node"),
                        this::moveLeader),
                new Route("GET /wait/stable", List.of("group", "members"), this::awaitStable),
                new Route("GET /wait/no-lag", List.of("group"), this::awaitNoLag),
                new Route("GET /wait/in-sync", List.of(), (_, deadline) -> awaitInSync(deadline)));
    }

    private Map<String, ?> status() {
        var nodes = new ArrayList<Map<String, ?>>();
        for (int id : cluster.nodeIds()) {
            var node = new LinkedHashMap<String, Object>();
            node.put("node", id);
            node.put("address", cluster.address(id));
            node.put("state", cluster.state(id).name().toLowerCase(Locale.ROOT));
            nodes.add(node);
        }
        var status = new LinkedHashMap<String, Object>();
        status.put("bootstrapServers", cluster.bootstrapServers());
        status.put("nodes", nodes);
        status.put("failure", cluster.failure().orElse(null));
        return status;
    }

    private Map<String, ?> createTopics(Parameters request, Deadline deadline) throws Exception {
        if (request.all("topic").isEmpty()) {
            throw CliException.usage("The parameter topic is missing.");
        }
        var partitions = request.findNumber("partitions", 1);
        var replicas =
                request.findNumber("replicationFactor", 1)
                        .map(count -> (short) Math.min(count, Short.MAX_VALUE));
        var configs = request.pairs("config");
        var topics =
                request.all("topic").stream()
                        .map(name -> new NewTopic(name, partitions, replicas).configs(configs));
        deadline.get(cluster.admin().createTopics(topics.toList()).all());
        cluster.awaitPropagation(deadline);
        return Map.of();
    }

    private Route nodeRoute(String name, IntConsumer action) {
        return new Route(
                "POST /nodes/" + name,
                NODE,
                (request, _) -> {
                    nodes(request).forEach(action::accept);
                    return status();
                });
    }

    /// Validates all ids first, so that an invalid request changes nothing.
    private List<Integer> nodes(Parameters request) {
        var ids = request.numbers("node", 0);
        if (ids.isEmpty()) {
            throw CliException.usage("The parameter node is missing.");
        }
        ids.forEach(cluster::state);
        return ids;
    }

    private Map<String, ?> start(List<Integer> ids, Deadline deadline) throws InterruptedException {
        cluster.start(ids, deadline);
        return status();
    }

    private Map<String, ?> restart(Parameters request, Deadline deadline)
            throws InterruptedException {
        var ids = nodes(request);
        ids.forEach(cluster::stop);
        return start(ids, deadline);
    }

    private Map<String, ?> reset(Deadline deadline) throws InterruptedException {
        cluster.rules().cancelAll();
        cluster.nodeIds().forEach(cluster::resume);
        cluster.start(cluster.nodeIds(), deadline);
        return awaitInSync(deadline);
    }

    private Map<String, ?> leader(Parameters request, Deadline deadline) throws Exception {
        var leaders = new Leaders(cluster, deadline);
        return Map.of("node", leaders.leader(partition(request, leaders)));
    }

    private Map<String, ?> moveLeader(Parameters request, Deadline deadline) throws Exception {
        var leaders = new Leaders(cluster, deadline);
        int node = request.number("node", 0);
        leaders.move(partition(request, leaders), node);
        return Map.of("node", node);
    }

    private static TopicPartition partition(Parameters request, Leaders leaders) throws Exception {
        var topic = request.find("topic");
        var group = request.find("group");
        var transactionalId = request.find("transactionalId");
        if (topic.isPresent()) {
            return new TopicPartition(topic.get(), request.findNumber("partition", 0).orElse(0));
        }
        if (group.isPresent() == transactionalId.isPresent()) {
            throw CliException.usage(
                    "A leader needs the parameter topic, and a coordinator either group or transactionalId.");
        }
        return group.isPresent()
                ? leaders.groupPartition(group.get())
                : leaders.transactionPartition(transactionalId.get());
    }

    private Map<String, ?> awaitStable(Parameters request, Deadline deadline)
            throws InterruptedException {
        new GroupWaits(cluster, request.text("group"), deadline)
                .awaitStable(request.findNumber("members", 1));
        return Map.of();
    }

    private Map<String, ?> awaitNoLag(Parameters request, Deadline deadline)
            throws InterruptedException {
        new GroupWaits(cluster, request.text("group"), deadline).awaitNoLag();
        return Map.of();
    }

    private Map<String, ?> awaitInSync(Deadline deadline) throws InterruptedException {
        new Leaders(cluster, deadline).awaitInSync();
        return Map.of();
    }
}
