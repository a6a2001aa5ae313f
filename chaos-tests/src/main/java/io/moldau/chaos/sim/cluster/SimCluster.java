package io.moldau.chaos.sim.cluster;

import io.moldau.broker.config.ReplicationDefaults;
import io.moldau.chaos.sim.controller.SimController;
import io.moldau.chaos.sim.invariant.ReplicaView;
import io.moldau.chaos.sim.invariant.ReplicationChecker;
import io.moldau.chaos.sim.metadata.SimMetadataQuorum;
import io.moldau.chaos.sim.network.SimNetwork;
import io.moldau.chaos.sim.network.SimStream;
import io.moldau.chaos.sim.network.SimStreams;
import io.moldau.chaos.sim.tier.ObjectChecker;
import io.moldau.chaos.sim.tier.SimObjectStore;
import io.moldau.chaos.sim.world.EventScheduler;
import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimContext;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.chaos.sim.world.SimLogLayout;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.chaos.sim.world.StepFaults;
import io.moldau.chaos.sim.world.TieringScenario;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AllocateProducerIds;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.MetadataCommand.SetClusterId;
import io.moldau.metadata.MetadataCommand.UnfenceNode;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.machine.MetadataMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// A simulated cluster: its nodes, network, metadata quorum, controller and replication checker.
public final class SimCluster {
    public static final String MIN_ISR = "min.insync.replicas";
    private static final String CLUSTER_ID = "simulated";
    private static final Uuid FIRST_TOPIC_ID = new Uuid(7, 7);
    private static final Uuid OFFSETS_TOPIC_ID = new Uuid(8, 8);
    private static final Uuid COMPACTED_TOPIC_ID = new Uuid(11, 11);
    private static final Uuid LOCAL_TOPIC_ID = new Uuid(12, 12);
    private static final Uuid TRANSACTIONS_TOPIC_ID = new Uuid(9, 9);

    private final SimContext context;
    private final Scenario scenario;
    private final SimLogLayout layout;
    private final SimNetwork network;
    private final SimStreams streams;
    private final SimMetadataQuorum metadata;
    private final ReplicationChecker replicationChecker;
    private final SimObjectStore store;
    private final StepFaults stepFaults;
    private final @Nullable ObjectChecker objectChecker;
    private final SimController controller;
    private final List<MetadataCommand> bootstrapCommands;
    private final List<SimNode> nodes = new ArrayList<>();

    public SimCluster(Scenario scenario, MutationHooks hooks, boolean tracing) {
        this.scenario = scenario;
        context = new SimContext(scenario, hooks, tracing);
        layout = new SimLogLayout(scenario);
        network = new SimNetwork(scenario, context.faultCounts());
        streams = new SimStreams(context, network);
        bootstrapCommands = bootstrapCommands(scenario, hooks.featureLevel());
        var initialImage = ClusterImage.empty();
        for (var command : bootstrapCommands) {
            initialImage = applyOrThrow(command, initialImage);
        }
        metadata = new SimMetadataQuorum(context, initialImage);
        replicationChecker = new ReplicationChecker(context, layout, initialImage, this::replicaOf);
        store = new SimObjectStore(context);
        stepFaults = new StepFaults(new SimRandom(scenario.seed(), 6060));
        objectChecker =
                scenario.hasTiering()
                        ? new ObjectChecker(context, store, replicationChecker, initialImage)
                        : null;
        metadata.setImageChecker(this::checkImage);
        controller = new SimController(context, network, metadata);
        var environment =
                new NodeEnvironment(
                        context,
                        layout,
                        network,
                        streams,
                        store,
                        stepFaults,
                        metadata,
                        bootstrapCommands,
                        controller,
                        replicationChecker,
                        address -> node(SimNode.idAt(address)));
        for (int id = 1; id <= scenario.nodes(); id++) {
            var node = new SimNode(id, environment);
            nodes.add(node);
            metadata.addFollower(node);
            controller.addNode(node);
        }
        nodes.forEach(SimNode::start);
    }

    private void checkImage(ClusterImage image, MetadataCommand command) {
        replicationChecker.onImage(image, command);
        if (objectChecker != null) {
            objectChecker.onImage(image);
        }
    }

    private @Nullable ReplicaView replicaOf(NodeImage nodeImage, int partition) {
        var node = node(nodeImage.id());
        return node.isAlive() && nodeImage.incarnation().equals(node.incarnationId())
                ? node.replica(partition)
                : null;
    }

    /// Returns the commands that register the first incarnation of each node and create the topics.
    private static List<MetadataCommand> bootstrapCommands(Scenario scenario, int featureLevel) {
        var commands = new ArrayList<MetadataCommand>();
        var random = new SimRandom(scenario.seed(), 4);
        commands.add(new SetClusterId(CLUSTER_ID));
        for (int id = 1; id <= scenario.nodes(); id++) {
            var register =
                    new RegisterNode(
                            id,
                            new Uuid(id, 1001),
                            new Uuid(id, 1),
                            List.of(),
                            SimNode.addressOf(id),
                            scenario.rackOf(id),
                            featureLevel,
                            -1,
                            true);
            commands.add(register);
            commands.add(new UnfenceNode(id, id));
        }
        var allNodes = new ConfigResource(ConfigResource.Type.BROKER, "");
        var minIsr = List.of(ConfigChange.set(MIN_ISR, Integer.toString(scenario.minIsr())));
        commands.add(
                new AlterConfigs(
                        allNodes,
                        ReplicationDefaults.withMarks(allNodes, minIsr, ClusterImage.empty()),
                        false));
        commands.add(new RaiseFeatureLevel(CLUSTER_ID, featureLevel));
        // Reserves the IDs that non-transactional producers choose for themselves.
        commands.add(new AllocateProducerIds(1, 1));
        var assignment = randomAssignment(scenario, scenario.partitions(), random);
        commands.add(dataTopicCommand(scenario, FIRST_TOPIC_ID, assignment));
        if (scenario.groups() > 0) {
            commands.add(offsetsTopicCommand(scenario));
        }
        if (scenario.hasCompaction()) {
            commands.add(compactedTopicCommand(scenario));
        }
        if (scenario.transactionsTopicReplicas() > 0) {
            var replicas =
                    randomReplicas(scenario, random)
                            .subList(0, scenario.transactionsTopicReplicas());
            commands.add(
                    topicCommand(
                            Scenario.TRANSACTIONS_TOPIC,
                            TRANSACTIONS_TOPIC_ID,
                            List.of(replicas),
                            Map.of(MIN_ISR, "1")));
        }
        return commands;
    }

    private static List<List<Integer>> randomAssignment(
            Scenario scenario, int count, SimRandom random) {
        return Stream.generate(() -> randomReplicas(scenario, random)).limit(count).toList();
    }

    private static CreateTopic topicCommand(
            String name, Uuid id, List<List<Integer>> assignment, Map<String, String> configs) {
        return new CreateTopic(name, id, -1, (short) -1, assignment, configs, 1);
    }

    private static CreateTopic singleReplicaTopicCommand(String name, Uuid id, int nodeId) {
        return topicCommand(name, id, List.of(List.of(nodeId)), Map.of(MIN_ISR, "1"));
    }

    /// Deletes [Scenario#SHORT_LIVED_TOPIC] and creates it on the given node.
    public void recreateShortLivedTopic(int nodeId) {
        if (scenario.transactionalProducers() > 0) {
            deleteShortLivedTopic();
            metadata.commit(
                    singleReplicaTopicCommand(
                            Scenario.SHORT_LIVED_TOPIC,
                            new Uuid(10, metadata.latestIndex()),
                            nodeId));
        }
    }

    public void deleteShortLivedTopic() {
        var topic = metadata.latestImage().topic(Scenario.SHORT_LIVED_TOPIC);
        if (topic != null) {
            metadata.commit(new DeleteTopic(topic.id()));
        }
    }

    /// Returns the command that creates the offsets topic, whose leaders are the group
    /// coordinators. It has the same replication settings as the data topic; otherwise a lost disk
    /// could leave it without a leader.
    private static CreateTopic offsetsTopicCommand(Scenario scenario) {
        var random = new SimRandom(scenario.seed(), 6);
        var assignment = randomAssignment(scenario, scenario.groups(), random);
        var configs = Map.of(MIN_ISR, Integer.toString(scenario.minIsr()));
        return topicCommand(Scenario.OFFSETS_TOPIC, OFFSETS_TOPIC_ID, assignment, configs);
    }

    /// Returns the command that creates a compacted topic whose tombstones expire during most
    /// faults.
    private static CreateTopic compactedTopicCommand(Scenario scenario) {
        var random = new SimRandom(scenario.seed(), 4911);
        var configs = new TreeMap<String, String>();
        configs.put(MIN_ISR, Integer.toString(scenario.minIsr()));
        configs.put("cleanup.policy", "compact");
        configs.put("delete.retention.ms", Integer.toString(random.below(30)));
        var assignment = List.of(randomReplicas(scenario, random));
        return topicCommand(Scenario.COMPACTED_TOPIC, COMPACTED_TOPIC_ID, assignment, configs);
    }

    private static CreateTopic dataTopicCommand(
            Scenario scenario, Uuid id, List<List<Integer>> assignment) {
        var configs = new TreeMap<String, String>();
        configs.put(
                "unclean.leader.election.enable",
                Boolean.toString(scenario.enablesUncleanElectionOnTopic()));
        if (scenario.setsMinIsrOnTopic()) {
            configs.put(MIN_ISR, Integer.toString(scenario.minIsr()));
        }
        if (scenario.hasTiering()) {
            configs.putAll(TieringScenario.topicConfigs(scenario.seed()));
        }
        return topicCommand(Scenario.TOPIC, id, assignment, configs);
    }

    /// Deletes the data topic. Clients and checkers expect one, so it is replaced with a topic that
    /// is not tiered.
    public void replaceWithLocalTopic() {
        var old = metadata.latestImage().topic(Scenario.TOPIC);
        var assignment = old.partitions().stream().map(PartitionImage::replicas).toList();
        metadata.commit(new DeleteTopic(old.id()));
        metadata.commit(topicCommand(Scenario.TOPIC, LOCAL_TOPIC_ID, assignment, Map.of()));
    }

    /// Deletes the topic and creates a new one with the same name.
    public void recreateTopic(SimRandom random) {
        var oldTopicId = metadata.latestImage().topic(Scenario.TOPIC).id();
        var assignment = randomAssignment(scenario, scenario.partitions(), random);
        var id = new Uuid(7, oldTopicId.getLeastSignificantBits() + 1);
        metadata.commitAllOrNone(
                List.of(new DeleteTopic(oldTopicId), dataTopicCommand(scenario, id, assignment)));
    }

    private static ClusterImage applyOrThrow(MetadataCommand command, ClusterImage image) {
        var decision = MetadataMachine.decide(command, image);
        if (decision.outcome() instanceof Outcome.Rejected rejected) {
            throw new IllegalStateException(command + " was rejected: " + rejected);
        }
        return decision.image();
    }

    public static List<Integer> randomReplicas(Scenario scenario, SimRandom random) {
        var all = new ArrayList<Integer>();
        for (int id = 1; id <= scenario.nodes(); id++) {
            all.add(random.below(all.size() + 1), id);
        }
        return List.copyOf(all.subList(0, scenario.replicas()));
    }

    /// Returns the commands that created the initial metadata.
    public List<MetadataCommand> bootstrapCommands() {
        return bootstrapCommands;
    }

    /// Counts an injected fault.
    public void onFaultInjected(SimFault fault) {
        context.faultCounts().increment(fault);
    }

    /// Returns how many times each fault was injected.
    public Map<SimFault, Long> faultCounts() {
        return context.faultCounts().counts();
    }

    public SimContext context() {
        return context;
    }

    public StepFaults stepFaults() {
        return stepFaults;
    }

    public Scenario scenario() {
        return scenario;
    }

    public MutationHooks hooks() {
        return context.hooks();
    }

    public EventScheduler scheduler() {
        return context.scheduler();
    }

    public void schedule(long delayMs, Runnable action) {
        scheduler().schedule(delayMs, action);
    }

    /// Delivers a client's request or a response to it after a delay, unless the network drops it.
    public void transmit(Runnable onArrival) {
        if (!network.shouldInject(SimFault.DROP, 0.03)) {
            schedule(network.delayMs(), onArrival);
        }
    }

    public ClusterImage latestImage() {
        return metadata.latestImage();
    }

    public SimNetwork network() {
        return network;
    }

    public SimMetadataQuorum metadata() {
        return metadata;
    }

    public SimObjectStore store() {
        return store;
    }

    /// Returns null unless the scenario has tiered storage.
    public @Nullable ObjectChecker objectChecker() {
        return objectChecker;
    }

    public SimController controller() {
        return controller;
    }

    public ReplicationChecker replicationChecker() {
        return replicationChecker;
    }

    public List<SimNode> nodes() {
        return nodes;
    }

    public SimNode node(int id) {
        return nodes.get(id - 1);
    }

    public SimNode randomNode(SimRandom random) {
        return nodes.get(random.below(nodes.size()));
    }

    /// Returns the leader's replica of a partition that has a leader.
    public ReplicaView leaderOf(int logIndex) {
        return node(partition(logIndex).leader()).replica(logIndex);
    }

    /// Returns the topic of the given log index.
    public String topicOf(int logIndex) {
        return layout.topicOf(logIndex);
    }

    public int partitionOf(int logIndex) {
        return layout.partitionOf(logIndex);
    }

    public PartitionImage partition(int logIndex) {
        return layout.partition(metadata.latestImage(), logIndex);
    }

    /// Returns the gRPC calls between nodes, which may include calls that have ended.
    public List<SimStream> streams() {
        return streams.all();
    }
}
