package io.moldau.broker.config;

import io.moldau.log.LogConfig;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageListener;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.decision.PartitionRules;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Provides the current effective config: the static config, with [CommonSettings] resolved across
/// the cluster, and the dynamic configs on top of it. Any thread may read it.
///
/// It must receive each image before the listeners that act on it, so that a log that is opened
/// because of an image gets that image's settings.
public final class ConfigService implements ImageListener {
    private static final Logger LOGGER = LoggerFactory.getLogger(ConfigService.class);

    private final BrokerConfig initialConfig;
    private final List<Consumer<BrokerConfig>> brokerListeners = new CopyOnWriteArrayList<>();
    private final List<Consumer<String>> topicListeners = new CopyOnWriteArrayList<>();
    private volatile BrokerConfig current;
    private volatile ClusterImage image;
    private volatile Map<String, String> loggedOverrides = Map.of();
    private volatile boolean loggedMissingAuthorizer;
    private volatile boolean warningsEnabled;

    /// @param initialConfig the static config, with the node id that the cluster knows
    public ConfigService(BrokerConfig initialConfig) {
        this.initialConfig = initialConfig;
        current = initialConfig;
        image = ClusterImage.empty();
    }

    /// Applies the initial image without notifying listeners.
    public void start(ClusterImage first) {
        image = first;
        current = initialConfig.effectiveIn(first, initialConfig);
        ignoredChanges(initialConfig.layers(), current.layers()).forEach(LOGGER::warn);
    }

    /// Registers a listener for changes of the broker config, which may also change the defaults of
    /// topics. It runs on the thread that applies metadata.
    public void onBrokerConfigChanged(Consumer<BrokerConfig> listener) {
        brokerListeners.add(listener);
    }

    /// Registers a listener that receives the name of each topic whose overrides changed. It runs
    /// on the thread that applies metadata.
    public void onTopicConfigChanged(Consumer<String> listener) {
        topicListeners.add(listener);
    }

    @Override
    public void onImageChanged(ClusterImage before, ClusterImage after) {
        image = after;
        boolean brokersChanged =
                nodesDiffer(before, after) || before.featureLevel() != after.featureLevel();
        for (var resource : after.configChangesSince(before)) {
            if (resource.type() == ConfigResource.Type.TOPIC) {
                topicListeners.forEach(listener -> listener.accept(resource.name()));
            }
            brokersChanged |= resource.type() == ConfigResource.Type.BROKER;
        }
        if (brokersChanged) {
            var changed = initialConfig.effectiveIn(after, current);
            if (!changed.equals(current)) {
                ignoredChanges(current.layers(), changed.layers()).forEach(LOGGER::warn);
                current = changed;
                brokerListeners.forEach(listener -> listener.accept(changed));
            }
            if (warningsEnabled) {
                warnAboutOverriddenValues();
                warnAboutMissingAuthorizer();
            }
        }
    }

    /// Compares only the ids of the nodes and of those being drained, and whether the cluster is
    /// new. A change of a node's reported static config arrives as a config change.
    @SuppressWarnings("ReferenceEquality") // Images share the parts that no command changed.
    private static boolean nodesDiffer(ClusterImage before, ClusterImage after) {
        return (before.nodes() != after.nodes()
                        && (!before.nodes().keySet().equals(after.nodes().keySet())
                                || before.isNew() != after.isNew()))
                || (before.balancer() != after.balancer()
                        && !before.balancer().drains().equals(after.balancer().drains()));
    }

    /// Returns the command with which this node reports its log directories, if they have changed.
    public Optional<AlterConfigs> logDirReportCommand() {
        return LogDirSettings.reportCommand(initialConfig.nodeId(), initialConfig, image);
    }

    /// Returns the command that the first node of a cluster commits before it serves clients.
    ///
    /// @param newNodes the number of nodes that bootstrap the cluster; 0 if it is restored, because
    ///   the backup has the defaults
    public AlterConfigs bootstrapCommand(int newNodes) {
        return BootstrapSettings.command(initialConfig, image, newNodes);
    }

    /// Returns the command with which this node's `min.insync.replicas` takes precedence over the
    /// [ReplicationDefaults], if one is needed.
    public Optional<AlterConfigs> minIsrCommand() {
        return ReplicationDefaults.chooseMinIsr(
                initialConfig.node(), initialConfig.staticConfig(), image);
    }

    /// Warns, from now on, about static values that differ from the cluster's. Must be called after
    /// [#bootstrapCommand] and [#minIsrCommand] have been applied.
    public void enableWarnings() {
        warningsEnabled = true;
        warnAboutOverriddenValues();
        warnAboutMissingAuthorizer();
    }

    /// Returns the commands with which this node reports its static config once it is registered.
    public List<AlterConfigs> reportCommands() {
        var reported = new HashMap<>(initialConfig.staticConfig());
        if (AdminSecurity.requiresCertificate(initialConfig)) {
            reported.put(CommonSettings.REQUIRES_CERTIFICATE, "true");
        }
        return CommonSettings.reportCommands(initialConfig.nodeId(), reported, image);
    }

    /// Returns a warning for each dynamic setting that has a new value and no effect.
    static List<String> ignoredChanges(ConfigLayers before, ConfigLayers after) {
        return Stream.concat(
                        after.perBroker().keySet().stream(),
                        after.clusterDefault().keySet().stream())
                .distinct()
                .filter(name -> !Objects.equals(before.text(name), after.text(name)))
                .flatMap(name ->
                        UnsupportedKafkaSettings.ofDynamicChange(name)
                                .flatMap(effect -> effect.message(name))
                                .stream())
                .toList();
    }

    private void warnAboutOverriddenValues() {
        var overridden =
                CommonSettings.overriddenValues(
                        initialConfig.nodeId(), initialConfig.staticConfig(), image);
        overridden.forEach((local, effective) -> {
            if (!effective.equals(loggedOverrides.get(local))) {
                LOGGER.atWarn()
                        .addKeyValue("staticValue", local)
                        .addKeyValue("clusterValue", effective)
                        .log("static setting overridden by the cluster's value");
            }
        });
        loggedOverrides = overridden;
    }

    private void warnAboutMissingAuthorizer() {
        var withAuthorizer =
                CommonSettings.otherNodesWithAuthorizer(
                        initialConfig.nodeId(), initialConfig.staticConfig(), image);
        if (!withAuthorizer.isEmpty() && !loggedMissingAuthorizer) {
            LOGGER.atWarn()
                    .addKeyValue("nodesWithAuthorizer", withAuthorizer)
                    .log(
                            "this node allows all requests while other nodes enforce ACLs; set"
                                    + " authorizer.class.name on this node too");
        }
        loggedMissingAuthorizer = !withAuthorizer.isEmpty();
    }

    /// Returns the effective broker config.
    public BrokerConfig current() {
        return current;
    }

    /// Returns a topic's overrides; empty if the topic does not exist.
    public Map<String, String> overridesOf(String topic) {
        return image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic));
    }

    /// Returns the number of in-sync replicas that `acks=all` requires for a topic. Leader
    /// elections use the same value.
    public int minInsyncReplicas(String topic) {
        var latest = image;
        var rules = PartitionRules.of(topic, latest);
        var existing = latest.topic(topic);
        return existing == null ? rules.configuredMinIsr() : rules.minIsr(existing);
    }

    /// Returns the effective log config of a topic.
    public LogConfig logConfig(String topic) {
        return current.topic(overridesOf(topic));
    }
}
