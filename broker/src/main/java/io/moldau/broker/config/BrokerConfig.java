package io.moldau.broker.config;

import io.moldau.log.LogConfig;
import io.moldau.metadata.ClusterImage;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/// One node's settings at one moment: immutable, and asked by name.
///
/// Four layers lie over each other: what was changed while running for this node, what was changed
/// for every node, what the node was started with, and the defaults. [#with] gives the snapshot
/// after a change.
public final class BrokerConfig {
    private final Layers layers;
    private final StartSettings start;
    private final List<ListenerSpec> listeners;
    private final Map<String, Object> values;
    private final LogConfig topicDefaults;
    private volatile List<ConfigEntry> plainTopic = List.of();

    private BrokerConfig(Layers layers, StartSettings start, List<ListenerSpec> listeners) {
        this.layers = layers;
        this.start = start;
        this.listeners = listeners;
        this.values = ReadSettings.valuesIn(layers);
        this.topicDefaults = ReadSettings.topicDefaultsIn(layers);
    }

    /// Reads and checks everything that the node is started with.
    ///
    /// @throws InvalidSettingException one sentence about the first setting that cannot be followed
    public static BrokerConfig load(Sources sources) {
        StartSettings start = StartSettings.read(sources);
        Layers layers = new Layers(Map.of(), Map.of(), start.settings());
        BrokerConfig config = new BrokerConfig(layers, start, List.of());
        List<ListenerSpec> listeners =
                Listeners.read(
                        config.getList("listeners"),
                        config.getList("advertised.listeners"),
                        config.getString("listener.security.protocol.map"),
                        config.getList("controller.listener.names"),
                        NodeRole.of(config.getList(NodeRole.SETTING)));
        BrokerConfig complete = new BrokerConfig(layers, start, listeners);
        complete.checkTogether();
        return complete;
    }

    /// What no single setting can know to be wrong.
    private void checkTogether() {
        interBrokerListener();
        cluster();
        if (getInt("group.min.session.timeout.ms") > getInt("group.max.session.timeout.ms")) {
            throw new InvalidSettingException(
                    "group.min.session.timeout.ms=%s is above group.max.session.timeout.ms=%s."
                            .formatted(
                                    getInt("group.min.session.timeout.ms"),
                                    getInt("group.max.session.timeout.ms")));
        }
        if (getInt("group.consumer.heartbeat.interval.ms")
                >= getInt("group.consumer.session.timeout.ms")) {
            throw new InvalidSettingException(
                    "group.consumer.heartbeat.interval.ms=%s has to be below group.consumer.session.timeout.ms=%s."
                            .formatted(
                                    getInt("group.consumer.heartbeat.interval.ms"),
                                    getInt("group.consumer.session.timeout.ms")));
        }
        if (logDirs().isEmpty()) {
            throw new InvalidSettingException("log.dirs is empty; name at least one directory.");
        }
    }

    /// These settings as they hold for this node in the cluster of `image`. Asked of those that the
    /// node was started with.
    ///
    /// @param known is given back where it still holds: all settings are read again otherwise
    BrokerConfig in(ClusterImage image, BrokerConfig known) {
        var agreed = CommonSettings.agreed(nodeId(), layers.startedWith(), image);
        var clusterDefault = image.configs(CommonSettings.ALL_NODES);
        var own = start.dynamicSecrets().apply(CommonSettings.changedFor(nodeId(), image));
        var now = new Layers(own, Map.copyOf(clusterDefault), agreed);
        return known.layers.equals(now) ? known : new BrokerConfig(now, start, listeners);
    }

    /// These settings with the cluster's changes laid over them; the changes that were laid over
    /// them before go.
    ///
    /// @param clusterDefault what was changed for every node
    /// @param own what was changed for this node
    BrokerConfig with(Map<String, String> clusterDefault, Map<String, String> own) {
        return new BrokerConfig(
                new Layers(Map.copyOf(own), Map.copyOf(clusterDefault), layers.startedWith()),
                start,
                listeners);
    }

    /// These settings after the cluster gave this node its number.
    public BrokerConfig withNodeId(int nodeId) {
        Map<String, String> settings = new HashMap<>(layers.startedWith());
        settings.put("node.id", Integer.toString(nodeId));
        settings.put("broker.id", Integer.toString(nodeId));
        return new BrokerConfig(
                new Layers(layers.own(), layers.clusterDefault(), Map.copyOf(settings)),
                start,
                listeners);
    }

    /// These settings without `controller.quorum.voters` and `controller.quorum.bootstrap.servers`.
    public BrokerConfig withoutControllerAddresses() {
        Map<String, String> settings = new HashMap<>(layers.startedWith());
        settings.remove(ControllerAddresses.VOTERS);
        settings.remove(ControllerAddresses.BOOTSTRAP_SERVERS);
        return new BrokerConfig(
                new Layers(layers.own(), layers.clusterDefault(), Map.copyOf(settings)),
                start,
                listeners);
    }

    /// The role that the node runs in. A node with a client listener is always a broker: earlier
    /// releases ran such a node with partitions even under `process.roles=controller`.
    public NodeRole role() {
        NodeRole role = NodeRole.of(getList(NodeRole.SETTING));
        return role == NodeRole.CONTROLLER && !listeners.isEmpty() ? NodeRole.COMBINED : role;
    }

    /// One sentence for each setting that was given and has no effect, or not the one it had.
    public List<String> warnings() {
        return start.warnings();
    }

    /// Every setting that is set, as text, including the keys that only a plug-in knows. This is
    /// the map that a plug-in's `configure` receives.
    public Map<String, String> originals() {
        Map<String, String> originals = new HashMap<>(start.originals());
        layers.names().forEach(name -> originals.put(name, layers.text(name)));
        return Map.copyOf(originals);
    }

    /// The SCRAM users that the environment names for a new cluster.
    public List<InitialUser> initialUsers() {
        return start.initialUsers();
    }

    /// The loader of the classes that settings name.
    public Plugins plugins() {
        return Plugins.of(getList(Plugins.PATH));
    }

    /// The listeners for clients; controller listeners are not among them. Empty on a
    /// controller-only node.
    public List<ListenerSpec> listeners() {
        return listeners;
    }

    /// The entries of `listeners` that `controller.listener.names` names, in that order.
    public List<ListenerSpec> controllerListeners() {
        return Listeners.readControllers(
                getList("listeners"),
                getList("advertised.listeners"),
                getString("listener.security.protocol.map"),
                getList("controller.listener.names"));
    }

    /// What holds for the certificates and users of one listener: typed, by Kafka's names, without
    /// what is not set.
    ///
    /// @throws InvalidSettingException one that is meant for this listener alone cannot be read
    public Map<String, Object> securityOf(ListenerSpec listener) {
        return ListenerSettings.of(listener, layers);
    }

    /// How many new connections one listener accepts in a second, beside what the node does.
    public int connectionRateOf(ListenerSpec listener) {
        return ListenerSettings.connectionRate(listener, layers);
    }

    /// These settings, if this were changed for this node.
    ///
    /// @param own all that is changed for it then
    public BrokerConfig changedHere(Map<String, String> own) {
        return with(layers.clusterDefault(), start.dynamicSecrets().validate(own));
    }

    /// The listener that Kafka would use between brokers: `inter.broker.listener.name`, otherwise
    /// the one for `security.inter.broker.protocol`. A controller-only node has only its controller
    /// listener.
    ///
    /// @throws InvalidSettingException the setting matches no listener
    public ListenerSpec interBrokerListener() {
        if (listeners.isEmpty() || find("inter.broker.listener.name").isPresent()) {
            return addressListener();
        }
        String setting = "security.inter.broker.protocol";
        String protocol = getString(setting);
        var named = listeners.stream().filter(spec -> spec.name().equals(protocol)).findFirst();
        if (!layers.startedWith().containsKey(setting)) {
            return named.orElseGet(listeners::getFirst);
        }
        return named.or(() ->
                        listeners.stream()
                                .filter(spec -> spec.securityProtocol().name.equals(protocol))
                                .findFirst())
                .orElseThrow(() ->
                        new InvalidSettingException(
                                ("%s cannot be %s: no listener uses that protocol; add one to"
                                                + " listeners, or set inter.broker.listener.name.")
                                        .formatted(setting, protocol)));
    }

    /// The listener whose host is the default for the port between nodes. It does not follow
    /// `security.inter.broker.protocol`, so that an upgrade keeps the node's address.
    ListenerSpec addressListener() {
        if (listeners.isEmpty()) {
            return controllerListeners().getFirst();
        }
        Optional<String> name = find("inter.broker.listener.name");
        return listeners.stream()
                .filter(spec -> name.isEmpty() || spec.name().equalsIgnoreCase(name.get()))
                .findFirst()
                .orElseThrow(() ->
                        new InvalidSettingException(
                                "inter.broker.listener.name cannot be "
                                        + name.orElse("")
                                        + ": listeners has no such name."));
    }

    /// This node among the others.
    public ClusterConfig cluster() {
        return ClusterConfig.of(this);
    }

    /// This node's number; -1 when the cluster is to choose.
    public int nodeId() {
        return getInt("node.id");
    }

    public Optional<String> rack() {
        return find("broker.rack");
    }

    /// The cluster that the operator named; empty when any will do.
    public Optional<String> clusterId() {
        return find("moldau.cluster.id");
    }

    public List<Path> logDirs() {
        List<String> dirs = getList("log.dirs");
        return (dirs.isEmpty() ? getList("log.dir") : dirs).stream().map(Path::of).toList();
    }

    public Path metadataDir() {
        return find("metadata.log.dir").map(Path::of).orElseGet(() -> logDirs().getFirst());
    }

    /// What the logs of a topic without settings of its own follow.
    public LogConfig topicDefaults() {
        return topicDefaults;
    }

    /// What the logs of a topic with these settings of its own follow.
    public LogConfig topic(Map<String, String> overrides) {
        LogConfig config = topicDefaults;
        for (Map.Entry<String, String> override : overrides.entrySet()) {
            boolean readable =
                    SettingTable.topic(override.getKey())
                            .flatMap(topic -> topic.setting().read(override.getValue()))
                            .isPresent();
            if (readable) {
                config = config.with(override.getKey(), override.getValue().strip());
            }
        }
        return config;
    }

    /// The value of one topic setting, whether it is the topic's own or the broker's.
    ///
    /// @param name a topic-level name, such as `min.insync.replicas`
    public String topicValue(String name, Map<String, String> overrides) {
        TopicSetting topic =
                SettingTable.topic(name)
                        .orElseThrow(
                                () -> new IllegalArgumentException("no topic setting " + name));
        String own = overrides.get(name);
        return topic.setting().read(own).isPresent() ? own.strip() : topic.fallback(layers);
    }

    /// What DescribeConfigs tells of this node.
    public List<ConfigEntry> describeBroker() {
        return Describe.broker(layers);
    }

    /// What DescribeConfigs tells of the default that all nodes share.
    public List<ConfigEntry> describeClusterDefault() {
        return Describe.clusterDefault(layers.clusterDefault());
    }

    /// What DescribeConfigs tells of a topic with these settings of its own.
    public List<ConfigEntry> describeTopic(Map<String, String> overrides) {
        return Describe.topic(plainTopic(), layers, overrides);
    }

    /// A topic that sets nothing for itself. Described once: all topics share it but for what they
    /// set.
    private List<ConfigEntry> plainTopic() {
        if (plainTopic.isEmpty()) {
            plainTopic = Describe.plainTopic(layers);
        }
        return plainTopic;
    }

    /// What the node was started with, by name: file, environment and command line.
    Map<String, String> startedWith() {
        return layers.startedWith();
    }

    Layers layers() {
        return layers;
    }

    /// A whole number, whatever width Kafka gives it.
    public int getInt(String name) {
        return Math.toIntExact(getLong(name));
    }

    public short getShort(String name) {
        return (Short) value(name);
    }

    /// Also for settings whose type is narrower.
    public long getLong(String name) {
        return ((Number) value(name)).longValue();
    }

    public double getDouble(String name) {
        return (Double) value(name);
    }

    public boolean getBoolean(String name) {
        return (Boolean) value(name);
    }

    public String getString(String name) {
        return (String) value(name);
    }

    /// @return empty for a list that is not set
    public List<String> getList(String name) {
        Object value = known(name);
        if (value == null) {
            return List.of();
        }
        return ((List<?>) value).stream().map(String.class::cast).toList();
    }

    /// The text of a setting that need not be set.
    public Optional<String> find(String name) {
        return Optional.ofNullable((String) known(name)).filter(text -> !text.isEmpty());
    }

    /// The text of a password that need not be set.
    public Optional<String> findPassword(String name) {
        return Optional.ofNullable((Password) known(name))
                .map(Password::value)
                .filter(text -> !text.isEmpty());
    }

    /// Connections that single addresses may hold, by address or host name.
    public Map<String, Integer> connectionsPerIpOverrides() {
        String name = "max.connections.per.ip.overrides";
        return Checks.connectionsPerHost(name, getString(name));
    }

    private Object value(String name) {
        return Objects.requireNonNull(known(name), () -> name + " is not set");
    }

    private @Nullable Object known(String name) {
        Object value = values.getOrDefault(name, ReadSettings.defaultOf(name));
        if (value == null && SettingTable.broker(name).isEmpty()) {
            throw new IllegalArgumentException("there is no setting " + name);
        }
        return value;
    }
}
