package io.moldau.cli.admin;

import io.moldau.broker.admin.model.ClusterModel.Problem;
import io.moldau.broker.admin.model.ProblemKind;
import io.moldau.broker.admin.model.ProblemList;
import io.moldau.broker.admin.route.PageFormats;
import io.moldau.cli.balance.BalancerClient;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.Lookups;
import io.moldau.cli.endpoint.ListenerPages;
import io.moldau.env.HostPort;
import io.moldau.metadata.FeatureLevel;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeMetadataQuorumOptions;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/// Reads the cluster's problems from a node, through its Kafka listener. If the node has no list,
/// as with Kafka and earlier releases, it fills a [ProblemList] with what the Kafka protocol shows.
///
/// @param settings those of `admin`
public record ProblemReader(Admin admin, Properties settings) {
    private static final int TIMEOUT_MS = 5_000;
    private static final long RETRY_BACKOFF_MS = 500;

    /// @param omission says what was not checked and why; empty if there is nothing to say
    public record Result(List<Problem> problems, String omission) {
        /// Returns one problem for each cause.
        public List<Problem> causes() {
            return problems.stream().filter(problem -> !problem.isConsequence()).toList();
        }
    }

    public Result read() throws Exception {
        int controller = findController();
        if (controller < 0) {
            var problems = new ProblemList();
            problems.addNoController();
            return new Result(problems.build(all -> all), "");
        }
        try {
            return new Result(fromNode(controller), "");
        } catch (CliException unavailable) {
            return new Result(
                    fromProtocol(),
                    "Certificates, links, lag, load, free space, the object store, backups and the audit log were not checked. "
                            + unavailable.getMessage());
        }
    }

    /// Without a controller, the brokers still describe the partitions as they last knew them.
    private int findController() throws Exception {
        var options = new DescribeMetadataQuorumOptions().timeoutMs(TIMEOUT_MS);
        var quorum = admin.describeMetadataQuorum(options).quorumInfo();
        return Lookups.find(quorum, RetriableException.class).map(QuorumInfo::leaderId).orElse(-1);
    }

    /// Prefers the controller, which has just responded and has the latest metadata.
    private List<Problem> fromNode(int controller) throws Exception {
        var features = admin.describeFeatures().featureMetadata().get().supportedFeatures();
        var levels = features.get(FeatureLevel.FEATURE_NAME);
        if (levels == null) {
            throw CliException.failure("The cluster runs Kafka.");
        }
        var brokers =
                admin.describeCluster().nodes().get().stream()
                        .collect(
                                Collectors.toMap(
                                        Node::id,
                                        Function.identity(),
                                        (first, _) -> first,
                                        LinkedHashMap::new));
        int node =
                brokers.isEmpty() || brokers.containsKey(controller)
                        ? controller
                        : brokers.firstEntry().getKey();
        var page = new ListenerPages(admin, settings).read(node, PageFormats.PROBLEMS_PATH);
        return withUnreachable(brokers, PageFormats.PROBLEMS.read(page.lines().toList()));
    }

    /// Adds the brokers whose Kafka listener does not respond to this client, which no node can
    /// know.
    private List<Problem> withUnreachable(Map<Integer, Node> brokers, List<Problem> reported)
            throws InterruptedException {
        var unchecked = new HashSet<>(brokers.keySet());
        reported.stream()
                .filter(problem -> ProblemKind.healthOf(problem) != ProblemKind.Health.HEALTHY)
                .forEach(problem -> unchecked.remove(problem.node()));
        var unreachable = new ProblemList();
        DiskStates.describe(admin, unchecked)
                .forEach((id, state) -> {
                    if (state.equals(DiskStates.NO_RESPONSE)) {
                        addUnreachable(brokers.get(id), unreachable);
                    }
                });
        return Stream.concat(reported.stream(), unreachable.build(all -> all).stream()).toList();
    }

    /// Returns the problems that the Kafka protocol shows.
    public List<Problem> fromProtocol() throws Exception {
        while (true) {
            try (var balancer = new BalancerClient(settings)) {
                var cluster = ClusterState.describe(admin);
                var problems = new ProblemList();
                checkNodes(cluster, balancer, problems);
                checkPartitions(AddingReplicas.removeFrom(cluster.topics(), admin), problems);
                problems.checkRestores(balancer::blockedMoves);
                return problems.build(all -> all);
            } catch (ExecutionException failure) {
                if (!(failure.getCause() instanceof UnknownTopicOrPartitionException)) {
                    throw failure;
                }
                Thread.sleep(RETRY_BACKOFF_MS); // A topic was deleted after it had been listed.
            }
        }
    }

    private void checkNodes(ClusterState cluster, BalancerClient balancer, ProblemList problems)
            throws InterruptedException {
        var live = new HashSet<Integer>();
        for (var node : cluster.allNodes()) {
            if (node.isFenced()) {
                problems.addFenced(node.id());
            } else if (cluster.isBroker(node.id())) {
                live.add(node.id());
            }
        }
        for (var impairment : balancer.impairments()) {
            problems.add(ProblemKind.NODE_IMPAIRED, impairment.getNodeId(), impairment.getText());
            live.remove(impairment.getNodeId()); // It may not respond.
        }
        DiskStates.describe(admin, live)
                .forEach((id, state) -> {
                    if (state.equals(DiskStates.NO_RESPONSE)) {
                        cluster.allNodes().stream()
                                .filter(node -> node.id() == id)
                                .forEach(node -> addUnreachable(node, problems));
                    } else {
                        DiskStates.check(id, state, problems);
                    }
                });
    }

    /// The cluster considers the node online, so the fault may be that of this client's network.
    private static void addUnreachable(Node node, ProblemList problems) {
        problems.add(
                ProblemKind.NODE_UNAVAILABLE,
                node.id(),
                "Node %s is online, but does not respond to this client at its advertised address %s. Use a listener whose addresses this machine reaches, or check the node's log and load."
                        .formatted(node.id(), new HostPort(node.host(), node.port())));
    }

    private void checkPartitions(Collection<TopicDescription> topics, ProblemList problems)
            throws Exception {
        var degraded =
                topics.stream()
                        .filter(topic ->
                                topic.partitions().stream()
                                        .anyMatch(ClusterState::isUnderReplicated))
                        .map(ProblemReader::resourceOf)
                        .toList();
        var configs = admin.describeConfigs(degraded).all().get();
        for (var topic : topics) {
            for (var partition : topic.partitions()) {
                var name = new TopicPartition(topic.name(), partition.partition());
                if (partition.leader() == null || partition.leader().id() < 0) {
                    problems.addOffline(name);
                } else if (ClusterState.isUnderReplicated(partition)) {
                    var minIsr =
                            configs.get(resourceOf(topic))
                                    .get(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG);
                    problems.addUnderReplicated(
                            name,
                            idsOf(partition.replicas()),
                            idsOf(partition.isr()),
                            Integer.parseInt(minIsr.value()));
                }
            }
        }
    }

    private static List<Integer> idsOf(List<Node> nodes) {
        return nodes.stream().map(Node::id).toList();
    }

    private static ConfigResource resourceOf(TopicDescription topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
    }
}
