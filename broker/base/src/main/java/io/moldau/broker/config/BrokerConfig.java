package io.moldau.broker.config;

import io.moldau.broker.config.definition.AccessSettings;
import io.moldau.broker.config.definition.ClusterSettings;
import io.moldau.broker.config.definition.GroupSettings;
import io.moldau.broker.config.definition.LogSettings;
import io.moldau.broker.config.definition.NetworkSettings;
import io.moldau.broker.config.definition.NodeSettings;
import io.moldau.broker.config.definition.SettingTable;
import io.moldau.broker.config.definition.SettingValidators;
import io.moldau.broker.config.definition.TopicSetting;
import io.moldau.broker.setting.Authorizers;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.broker.setting.Plugins;
import io.moldau.env.HostPort;
import io.moldau.log.LogConfig;
import io.moldau.metadata.ClusterImage;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;

/// An immutable snapshot of one node's settings.
///
/// In order of precedence, a value comes from the dynamic config of this node, the dynamic
/// cluster-wide default, the static config or the built-in default. [#withDynamicConfigs] returns
/// the snapshot after a dynamic change.
public final class BrokerConfig extends SettingValues {

    private final ConfigLayers layers;
    private final StaticSettings staticSettings;
    private final ConfiguredNode node;
    private final LogConfig topicDefaults;
    private volatile List<ConfigEntry> defaultTopicEntries = List.of();

    private BrokerConfig(
            ConfigLayers layers, StaticSettings staticSettings, List<ListenerSpec> listeners) {
        super(layers);
        this.layers = layers;
        this.staticSettings = staticSettings;
        this.node = new ConfiguredNode(this, listeners);
        this.topicDefaults = TypedSettings.topicDefaultsIn(layers);
    }

    /// Reads and validates the static config.
    ///
    /// @throws InvalidSettingException if a setting is invalid or refused
    public static BrokerConfig load(SettingSources sources) {
        StaticSettings staticSettings = StaticSettings.read(sources);
        ConfigLayers layers = new ConfigLayers(Map.of(), Map.of(), staticSettings.settings());
        List<ListenerSpec> listeners = ListenerParser.read(new SettingValues(layers));
        BrokerConfig config = new BrokerConfig(layers, staticSettings, listeners);
        if (!staticSettings.setsListeners()) {
            config =
                    config.withListeners(
                            DefaultListeners.needNetwork(config, sources.environment())
                                    ? DefaultListeners.onAllInterfaces(config)
                                    : DefaultListeners.onLoopback(config));
        }
        config.validateCombinations();
        return config;
    }

    /// Whether the listeners are on loopback only because nothing says otherwise.
    public boolean isOnLoopbackByDefault() {
        return !staticSettings.setsListeners()
                && !listeners().isEmpty()
                && listeners().stream().allMatch(spec -> HostPort.isLoopback(spec.host()));
    }

    /// Returns a copy whose listeners bind all interfaces.
    public BrokerConfig onAllInterfaces() {
        return withListeners(DefaultListeners.onAllInterfaces(this));
    }

    private BrokerConfig withListeners(String text) {
        if (text.equals(String.join(",", getList(NetworkSettings.LISTENERS)))) {
            return this;
        }
        Map<String, String> settings = new HashMap<>(layers.staticConfig());
        settings.put(NetworkSettings.LISTENERS.name(), text);
        var changed = withStaticConfig(settings);
        return new BrokerConfig(changed.layers, staticSettings, ListenerParser.read(changed));
    }

    /// Returns the effect of each setting and environment variable, even if one of them is refused.
    ///
    /// @throws InvalidSettingException if a file or a config provider that they need fails
    public static List<ClassifiedSetting> classify(SettingSources sources) {
        return StaticSettings.inspect(sources).validated();
    }

    /// Validates each value alone, so the sources may be a part of a node's settings.
    ///
    /// @throws InvalidSettingException if one is invalid
    public static void validateValues(SettingSources sources) {
        StaticSettings.inspect(sources).validateValues();
    }

    /// A port that is open only by default is not checked, because the node starts without it.
    private void validatePorts() {
        var ports = new PortConflicts();
        for (var listener : listeners()) { // ListenerParser has compared these with each other.
            var _ =
                    ports.register(
                            "the listener " + listener.name(),
                            new HostPort(listener.host(), listener.port()));
        }
        var cluster = cluster();
        if (find(ClusterSettings.LISTEN).isPresent()) {
            ports.add(ClusterSettings.LISTEN.name(), cluster.listen());
        } else if (cluster.listenRequired()) {
            var _ = ports.register("the port between nodes", cluster.listen());
        }
        if (cluster.adminRequired()) {
            cluster.admin()
                    .ifPresent(admin -> ports.add(ClusterSettings.ADMIN_LISTEN.name(), admin));
        }
        for (var service : HttpEndpoint.Service.values()) {
            service.addressIn(this)
                    .ifPresent(address -> ports.add(service.listenSetting(), address));
        }
    }

    /// Validates the constraints that involve several settings.
    private void validateCombinations() {
        interBrokerListener();
        validatePorts();
        // Not a validator of the setting, which would also reject what an earlier version reported.
        int factor = getInt(LogSettings.DEFAULT_REPLICATION_FACTOR);
        if (factor < 1 || factor > Short.MAX_VALUE) {
            throw new InvalidSettingException(
                    "default.replication.factor=%s must be between 1 and %s."
                            .formatted(factor, Short.MAX_VALUE));
        }
        int minTimeoutMs = getInt(GroupSettings.MIN_SESSION_TIMEOUT_MS);
        int maxTimeoutMs = getInt(GroupSettings.MAX_SESSION_TIMEOUT_MS);
        if (minTimeoutMs > maxTimeoutMs) {
            throw new InvalidSettingException(
                    "group.min.session.timeout.ms=%s must not exceed group.max.session.timeout.ms=%s."
                            .formatted(minTimeoutMs, maxTimeoutMs));
        }
        int heartbeatMs = getInt(GroupSettings.CONSUMER_HEARTBEAT_INTERVAL_MS);
        int sessionMs = getInt(GroupSettings.CONSUMER_SESSION_TIMEOUT_MS);
        if (heartbeatMs >= sessionMs) {
            throw new InvalidSettingException(
                    "group.consumer.heartbeat.interval.ms=%s must be less than group.consumer.session.timeout.ms=%s."
                            .formatted(heartbeatMs, sessionMs));
        }
        if (logDirs().isEmpty()) {
            throw new InvalidSettingException("log.dirs is empty; set at least one directory.");
        }
        LogDirSettings.validationError(this)
                .ifPresent(error -> {
                    throw new InvalidSettingException(error);
                });
    }

    /// Returns the effective config of this node in the cluster that `image` describes. Must be
    /// called on the config that the node was started with.
    ///
    /// @param previous returned if it is still current, which avoids parsing all settings again
    BrokerConfig effectiveIn(ClusterImage image, BrokerConfig previous) {
        var agreed = CommonSettings.agreed(nodeId(), layers.staticConfig(), image);
        var clusterDefault = CommonSettings.clusterWideConfig(image);
        var perBroker =
                staticSettings
                        .dynamicSecrets()
                        .apply(CommonSettings.perBrokerConfig(nodeId(), image));
        var updated = new ConfigLayers(perBroker, clusterDefault, agreed);
        return previous.layers.equals(updated)
                ? previous
                : new BrokerConfig(updated, staticSettings, listeners());
    }

    /// Returns a snapshot in which the given dynamic configs replace the previous ones.
    ///
    /// @param clusterDefault the dynamic cluster-wide defaults
    /// @param perBroker the dynamic config of this node
    BrokerConfig withDynamicConfigs(
            Map<String, String> clusterDefault, Map<String, String> perBroker) {
        return new BrokerConfig(
                new ConfigLayers(
                        Map.copyOf(perBroker), Map.copyOf(clusterDefault), layers.staticConfig()),
                staticSettings,
                listeners());
    }

    /// Returns the snapshot in which the broker resource has the dynamic config `after`. For the
    /// cluster-wide default, it is that of a node without a dynamic config of its own.
    BrokerConfig proposed(ConfigResource resource, Map<String, String> after, ClusterImage image) {
        return resource.isDefault()
                ? withDynamicConfigs(after, Map.of())
                : withDynamicConfigs(image.configs(CommonSettings.ALL_NODES), after);
    }

    /// Returns a copy with the node id that the cluster assigned.
    public BrokerConfig withNodeId(int nodeId) {
        Map<String, String> settings = new HashMap<>(layers.staticConfig());
        settings.put("node.id", Integer.toString(nodeId));
        settings.put("broker.id", Integer.toString(nodeId));
        return withStaticConfig(settings);
    }

    /// Returns a copy without `controller.quorum.voters` and `controller.quorum.bootstrap.servers`.
    public BrokerConfig withoutControllerAddresses() {
        Map<String, String> settings = new HashMap<>(layers.staticConfig());
        settings.remove(ControllerAddresses.VOTERS);
        settings.remove(ControllerAddresses.BOOTSTRAP_SERVERS);
        return withStaticConfig(settings);
    }

    private BrokerConfig withStaticConfig(Map<String, String> settings) {
        return new BrokerConfig(
                new ConfigLayers(layers.perBroker(), layers.clusterDefault(), Map.copyOf(settings)),
                staticSettings,
                listeners());
    }

    /// Returns the effective role; see [ConfiguredNode#role()].
    public NodeRole role() {
        return node.role();
    }

    ConfiguredNode node() {
        return node;
    }

    /// Returns one warning for each setting that is set but ignored.
    public List<String> warnings() {
        return staticSettings.warnings();
    }

    /// Returns every setting that is set, as text, including the keys that only a plug-in knows.
    /// This is the map that a plug-in's `configure` receives.
    public Map<String, String> originals() {
        Map<String, String> originals = new HashMap<>(staticSettings.originals());
        layers.names().forEach(name -> originals.put(name, layers.text(name)));
        return Map.copyOf(originals);
    }

    /// Returns the SCRAM users that the environment defines for a new cluster.
    public List<InitialUser> initialUsers() {
        return staticSettings.initialUsers();
    }

    /// Returns the loader for the classes that settings name.
    public Plugins plugins() {
        return Plugins.of(getList(NodeSettings.PLUGIN_PATH));
    }

    /// Returns the client listeners, which exclude the controller listeners. Empty on a
    /// controller-only node.
    public List<ListenerSpec> listeners() {
        return node.listeners();
    }

    /// Returns the entries of `listeners` that are in `controller.listener.names`, in that order.
    public List<ListenerSpec> controllerListeners() {
        return node.controllerListeners();
    }

    /// Returns the typed TLS and SASL settings of one listener by their Kafka names, omitting those
    /// that are not set.
    ///
    /// @throws InvalidSettingException if a listener-prefixed value is invalid
    public Map<String, Object> securityOf(ListenerSpec listener) {
        return ListenerSettings.of(listener, layers);
    }

    /// Returns the listener's limit on new connections per second, which applies in addition to the
    /// node's limit.
    public int connectionRateOf(ListenerSpec listener) {
        return ListenerSettings.connectionRate(listener, layers);
    }

    /// Returns the snapshot that a dynamic change for this node would produce.
    ///
    /// @param perBroker the complete dynamic config of this node after the change
    public BrokerConfig withPerBrokerConfig(Map<String, String> perBroker) {
        return withDynamicConfigs(
                layers.clusterDefault(), staticSettings.dynamicSecrets().validate(perBroker));
    }

    /// Returns the listener that Kafka would use between brokers: `inter.broker.listener.name`,
    /// otherwise the one for `security.inter.broker.protocol`. A controller-only node has only its
    /// controller listener.
    ///
    /// @throws InvalidSettingException if the setting matches no listener
    public ListenerSpec interBrokerListener() {
        var listeners = listeners();
        if (listeners.isEmpty() || find(NetworkSettings.INTER_BROKER_LISTENER_NAME).isPresent()) {
            return node.addressListener();
        }
        String setting = NetworkSettings.SECURITY_INTER_BROKER_PROTOCOL.name();
        String protocol = getString(NetworkSettings.SECURITY_INTER_BROKER_PROTOCOL);
        var named = listeners.stream().filter(spec -> spec.name().equals(protocol)).findFirst();
        if (!layers.staticConfig().containsKey(setting)) {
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

    /// Returns the settings for cluster membership and the admin endpoint.
    public ClusterConfig cluster() {
        return ClusterConfig.of(node);
    }

    /// Returns the node id, or -1 if the cluster has yet to assign one.
    public int nodeId() {
        return node.nodeId();
    }

    public Optional<String> rack() {
        return find(NodeSettings.BROKER_RACK);
    }

    /// Returns the configured cluster id; empty if the node may belong to any cluster.
    public Optional<String> clusterId() {
        return find(NodeSettings.MOLDAU_CLUSTER_ID);
    }

    /// Returns the number of shard threads, which serve both the connections and the partitions.
    public int shardCount() {
        return Math.max(
                getInt(NetworkSettings.NUM_IO_THREADS),
                getInt(NetworkSettings.NUM_NETWORK_THREADS));
    }

    /// Returns the time after which this node reports a stall: `broker.stall.timeout.ms`, or its
    /// default if impairments are disabled.
    public long stallTimeoutMs() {
        long configured = getLong(ClusterSettings.BROKER_STALL_TIMEOUT_MS);
        return configured < 0 ? ClusterSettings.STALL_TIMEOUT_MS_DEFAULT : configured;
    }

    public List<Path> logDirs() {
        return NodeDirectories.logDirs(this);
    }

    public Path metadataDir() {
        return NodeDirectories.metadataDir(this);
    }

    /// Returns the directory that holds the log and the identity of the metadata quorum.
    public Path quorumDir() {
        return metadataDir().resolve(NodeDirectories.QUORUM_DIR_NAME);
    }

    /// Returns the log config of a topic without overrides.
    public LogConfig topicDefaults() {
        return topicDefaults;
    }

    /// Returns the log config of a topic with the given overrides. Invalid overrides are skipped.
    public LogConfig topic(Map<String, String> overrides) {
        LogConfig config = topicDefaults;
        for (Map.Entry<String, String> override : overrides.entrySet()) {
            boolean isValid =
                    SettingTable.topic(override.getKey())
                            .flatMap(topic -> topic.setting().tryParse(override.getValue()))
                            .isPresent();
            if (isValid) {
                // Earlier versions stored control characters, which the validation ignores.
                config = config.with(override.getKey(), override.getValue().trim());
            }
        }
        return config;
    }

    /// Returns the effective value of a topic setting: the override if it is valid, otherwise the
    /// broker's value.
    ///
    /// @param name a topic-level name, such as `min.insync.replicas`
    public String topicValue(String name, Map<String, String> overrides) {
        TopicSetting topic =
                SettingTable.topic(name)
                        .orElseThrow(() ->
                                new IllegalArgumentException("unknown topic setting " + name));
        String override = overrides.get(name);
        return topic.setting().tryParse(override).isPresent()
                ? override.trim()
                : topic.fallback(layers::value);
    }

    /// Returns the DescribeConfigs entries of this node.
    public List<ConfigEntry> describeBroker() {
        return ConfigDescriber.broker(layers);
    }

    /// Returns the DescribeConfigs entries of the cluster-wide default.
    public List<ConfigEntry> describeClusterDefault() {
        return ConfigDescriber.clusterDefault(layers.clusterDefault());
    }

    /// Returns the DescribeConfigs entries of a topic with the given overrides.
    public List<ConfigEntry> describeTopic(Map<String, String> overrides) {
        return ConfigDescriber.topic(defaultTopicEntries(), layers, overrides);
    }

    /// Returns the entries of a topic without overrides. They are cached, because all topics share
    /// them except for their overrides.
    private List<ConfigEntry> defaultTopicEntries() {
        if (defaultTopicEntries.isEmpty()) {
            defaultTopicEntries = ConfigDescriber.defaultTopic(layers);
        }
        return defaultTopicEntries;
    }

    /// Returns the static config, merged from the file, the environment and the command line.
    Map<String, String> staticConfig() {
        return layers.staticConfig();
    }

    ConfigLayers layers() {
        return layers;
    }

    /// Returns the connection limits of individual clients by IP address or host name.
    public Map<String, Integer> connectionsPerIpOverrides() {
        var setting = NetworkSettings.MAX_CONNECTIONS_PER_IP_OVERRIDES;
        return SettingValidators.connectionsPerHost(setting.name(), getString(setting));
    }

    /// Whether the node has an authorizer, built in or as a plug-in.
    public boolean hasAuthorizer() {
        return find(AccessSettings.AUTHORIZER_CLASS_NAME).isPresent();
    }

    /// Returns the class of the authorizer, unless there is none or it is the built-in one.
    public Optional<String> authorizerPlugin() {
        return find(AccessSettings.AUTHORIZER_CLASS_NAME).filter(Authorizers::isPlugin);
    }
}
