package io.moldau.chaos.sim.cluster;

import io.moldau.chaos.sim.controller.SimController;
import io.moldau.chaos.sim.judge.Oracle;
import io.moldau.chaos.sim.judge.ReplicaView;
import io.moldau.chaos.sim.metadata.SimMetadata;
import io.moldau.chaos.sim.network.SimCall;
import io.moldau.chaos.sim.network.SimCalls;
import io.moldau.chaos.sim.network.SimNetwork;
import io.moldau.chaos.sim.world.Fault;
import io.moldau.chaos.sim.world.Layout;
import io.moldau.chaos.sim.world.Luck;
import io.moldau.chaos.sim.world.Mix;
import io.moldau.chaos.sim.world.Rules;
import io.moldau.chaos.sim.world.Timeline;
import io.moldau.chaos.sim.world.World;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AllocateProducerIds;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.NameCluster;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.MetadataCommand.UnfenceNode;
import io.moldau.metadata.MetadataMachine;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/// A simulated cluster: its nodes, network, metadata quorum, controller and replication checker.
public final class SimCluster {
    public static final String MIN_ISR = "min.insync.replicas";
    private static final Uuid FIRST_TOPIC_ID = new Uuid(7, 7);
    private static final Uuid GROUPS_TOPIC_ID = new Uuid(8, 8);
    private static final Uuid TRANSACTIONS_TOPIC_ID = new Uuid(9, 9);

    private final World world;
    private final Mix mix;
    private final Layout layout;
    private final SimNetwork network;
    private final SimCalls calls;
    private final SimMetadata metadata;
    private final Oracle oracle;
    private final SimController controller;
    private final List<MetadataCommand> firstCommands;
    private final List<SimNode> nodes = new ArrayList<>();

    public SimCluster(Mix mix, Rules rules, boolean tracing) {
        this.mix = mix;
        world = new World(mix, rules, tracing);
        layout = new Layout(mix);
        network = new SimNetwork(mix, world.strikes());
        calls = new SimCalls(world.timeline(), network);
        firstCommands = firstCommands(mix);
        var first = ClusterImage.empty();
        for (var command : firstCommands) {
            first = accepted(command, first);
        }
        metadata = new SimMetadata(world, first);
        oracle = new Oracle(world, layout, first, this::replicaOf);
        metadata.judgedBy(oracle::onImage);
        controller = new SimController(world, network, metadata);
        var around =
                new Surroundings(
                        world,
                        layout,
                        network,
                        calls,
                        metadata,
                        firstCommands,
                        controller,
                        oracle,
                        address -> node(SimNode.idAt(address)));
        for (int id = 1; id <= mix.nodes(); id++) {
            var node = new SimNode(id, around);
            nodes.add(node);
            metadata.join(node);
            controller.join(node);
        }
        nodes.forEach(SimNode::start);
    }

    private @Nullable ReplicaView replicaOf(NodeImage known, int partition) {
        var node = node(known.id());
        return node.isAlive() && known.incarnation().equals(node.incarnation())
                ? node.replica(partition)
                : null;
    }

    /// Returns the commands that register the first incarnation of each node and create the topics.
    private static List<MetadataCommand> firstCommands(Mix mix) {
        var commands = new ArrayList<MetadataCommand>();
        var luck = new Luck(mix.seed(), 4);
        commands.add(new NameCluster("simulated"));
        for (int id = 1; id <= mix.nodes(); id++) {
            var register =
                    new RegisterNode(
                            id,
                            new Uuid(id, 1001),
                            new Uuid(id, 1),
                            List.of(),
                            SimNode.addressOf(id),
                            SimNode.rackOf(id),
                            mix.startsAtLevel4() ? 4 : ClusterImage.FEATURE_LEVEL,
                            -1,
                            true);
            commands.add(register);
            commands.add(new UnfenceNode(id, id));
        }
        // Reserves the IDs that non-transactional producers choose for themselves.
        commands.add(new AllocateProducerIds(1, 1));
        var forAll = ConfigChange.set(MIN_ISR, Integer.toString(mix.minIsr()));
        commands.add(
                new AlterConfigs(
                        new ConfigResource(ConfigResource.Type.BROKER, ""),
                        List.of(forAll),
                        false));
        var assignment = new ArrayList<List<Integer>>();
        for (int partition = 0; partition < mix.partitions(); partition++) {
            assignment.add(replicas(mix, luck));
        }
        commands.add(creation(mix, FIRST_TOPIC_ID, assignment));
        if (mix.groups() > 0) {
            commands.add(groupsCreation(mix));
        }
        if (mix.hasTransactionsTopic()) {
            commands.add(
                    withOneReplica(
                            Topic.TRANSACTION_STATE_TOPIC_NAME,
                            TRANSACTIONS_TOPIC_ID,
                            1 + luck.below(mix.nodes())));
        }
        return commands;
    }

    private static CreateTopic withOneReplica(String name, Uuid id, int nodeId) {
        return new CreateTopic(
                name, id, -1, (short) -1, List.of(List.of(nodeId)), Map.of(MIN_ISR, "1"), 1);
    }

    /// Deletes [Mix#SHORT_LIVED_TOPIC] and creates it on the given node.
    public void recreateShortLivedTopic(int nodeId) {
        if (mix.transactors() > 0) {
            deleteShortLivedTopic();
            metadata.decide(
                    withOneReplica(
                            Mix.SHORT_LIVED_TOPIC, new Uuid(10, metadata.newestIndex()), nodeId));
        }
    }

    public void deleteShortLivedTopic() {
        var topic = metadata.newest().topic(Mix.SHORT_LIVED_TOPIC);
        if (topic != null) {
            metadata.decide(new DeleteTopic(topic.id()));
        }
    }

    /// Returns the command that creates the offsets topic, whose leaders are the group
    /// coordinators. It has the same replication settings as the data topic; otherwise a lost disk
    /// could leave it without a leader.
    private static CreateTopic groupsCreation(Mix mix) {
        var luck = new Luck(mix.seed(), 6);
        var assignment = new ArrayList<List<Integer>>();
        for (int partition = mix.partitions(); partition < mix.logs(); partition++) {
            assignment.add(replicas(mix, luck));
        }
        var configs = Map.of(MIN_ISR, Integer.toString(mix.minIsr()));
        return new CreateTopic(
                Mix.GROUPS_TOPIC, GROUPS_TOPIC_ID, -1, (short) -1, assignment, configs, 1);
    }

    private static CreateTopic creation(Mix mix, Uuid id, List<List<Integer>> assignment) {
        var configs = new TreeMap<String, String>();
        configs.put(
                "unclean.leader.election.enable", Boolean.toString(mix.electsUncleanlyByItself()));
        if (mix.setsMinIsrByTopic()) {
            configs.put(MIN_ISR, Integer.toString(mix.minIsr()));
        }
        return new CreateTopic(Mix.TOPIC, id, -1, (short) -1, assignment, configs, 1);
    }

    /// Deletes the topic and creates a new one with the same name.
    public void recreateTopic(Luck luck) {
        var former = metadata.newest().topic(Mix.TOPIC).id();
        var assignment = new ArrayList<List<Integer>>();
        for (int partition = 0; partition < mix.partitions(); partition++) {
            assignment.add(replicas(mix, luck));
        }
        var id = new Uuid(7, former.getLeastSignificantBits() + 1);
        metadata.decideNow(List.of(new DeleteTopic(former), creation(mix, id, assignment)));
    }

    private static ClusterImage accepted(MetadataCommand command, ClusterImage image) {
        var decision = MetadataMachine.decide(command, image);
        if (decision.outcome() instanceof Outcome.Refused refused) {
            throw new IllegalStateException(command + " was rejected: " + refused);
        }
        return decision.image();
    }

    public static List<Integer> replicas(Mix mix, Luck luck) {
        var all = new ArrayList<Integer>();
        for (int id = 1; id <= mix.nodes(); id++) {
            all.add(luck.below(all.size() + 1), id);
        }
        return List.copyOf(all.subList(0, mix.replicas()));
    }

    /// Returns the commands that created the initial metadata.
    public List<MetadataCommand> firstCommands() {
        return firstCommands;
    }

    /// Counts an injected fault.
    public void onStruck(Fault fault) {
        world.strikes().count(fault);
    }

    /// Returns how many times each fault was injected.
    public Map<Fault, Long> struck() {
        return world.strikes().counts();
    }

    public Mix mix() {
        return mix;
    }

    public Rules rules() {
        return world.rules();
    }

    public Timeline timeline() {
        return world.timeline();
    }

    public SimNetwork network() {
        return network;
    }

    public SimMetadata metadata() {
        return metadata;
    }

    public SimController controller() {
        return controller;
    }

    public Oracle oracle() {
        return oracle;
    }

    public List<SimNode> nodes() {
        return nodes;
    }

    public SimNode node(int id) {
        return nodes.get(id - 1);
    }

    /// Returns the topic of the given log index.
    public String topicOf(int partition) {
        return layout.topicOf(partition);
    }

    public int numberOf(int partition) {
        return layout.numberOf(partition);
    }

    public PartitionImage partition(int number) {
        return layout.partition(metadata.newest(), number);
    }

    /// Returns the gRPC calls between nodes, which may include calls that have ended.
    public List<SimCall<?, ?>> calls() {
        return calls.all();
    }
}
