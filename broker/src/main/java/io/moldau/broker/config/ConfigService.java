package io.moldau.broker.config;

import io.moldau.log.LogConfig;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageListener;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.PartitionRules;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.apache.kafka.common.config.ConfigResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The settings in force at this moment: what the node was started with, as far as it is the node's
/// own affair ([CommonSettings]), and over it what the cluster has changed since. Any thread may
/// ask.
///
/// To be told of each image before those who act on it, so that whoever opens a log because of an
/// image finds that image's settings.
public final class ConfigService implements ImageListener {
    private static final Logger LOGGER = LoggerFactory.getLogger(ConfigService.class);

    private final BrokerConfig startedWith;
    private final List<Consumer<BrokerConfig>> brokerListeners = new CopyOnWriteArrayList<>();
    private final List<Consumer<String>> topicListeners = new CopyOnWriteArrayList<>();
    private volatile BrokerConfig current;
    private volatile ClusterImage image;
    private volatile Map<String, String> toldOverruled = Map.of();
    private volatile boolean toldOpen;
    private volatile boolean tells;

    /// @param startedWith with the node id that the cluster knows
    public ConfigService(BrokerConfig startedWith) {
        this.startedWith = startedWith;
        current = startedWith;
        image = ClusterImage.empty();
    }

    /// Takes over the image that the node starts with; tells no listener.
    public void start(ClusterImage first) {
        image = first;
        current = startedWith.in(first, startedWith);
    }

    /// Registers who is told, on the thread that applies metadata, of every change of the broker's
    /// own settings. A topic's settings may follow from them.
    public void onBrokerConfigChanged(Consumer<BrokerConfig> listener) {
        brokerListeners.add(listener);
    }

    /// Registers who is told, on the thread that applies metadata, which topic's own settings
    /// changed.
    public void onTopicConfigChanged(Consumer<String> listener) {
        topicListeners.add(listener);
    }

    @Override
    public void published(ClusterImage before, ClusterImage after) {
        image = after;
        boolean brokersChanged = nodesDiffer(before, after);
        for (var resource : after.configChangesSince(before)) {
            if (resource.type() == ConfigResource.Type.TOPIC) {
                topicListeners.forEach(listener -> listener.accept(resource.name()));
            }
            brokersChanged |= resource.type() == ConfigResource.Type.BROKER;
        }
        if (brokersChanged) {
            var changed = startedWith.in(after, current);
            if (!changed.equals(current)) {
                current = changed;
                brokerListeners.forEach(listener -> listener.accept(changed));
            }
            tellOverruled();
            tellOpen();
        }
    }

    /// Only who is there counts: what each was started with is among its settings.
    @SuppressWarnings("ReferenceEquality") // What no command changed is shared, not copied.
    private static boolean nodesDiffer(ClusterImage before, ClusterImage after) {
        return before.nodes() != after.nodes()
                && !before.nodes().keySet().equals(after.nodes().keySet());
    }

    /// What the first node of a cluster writes down for all, before anybody is served.
    public AlterConfigs founding() {
        return CommonSettings.founding(startedWith);
    }

    /// What this node, once it is registered, has to tell the cluster of its settings. From now on
    /// the log says where something else holds than the node was started with.
    public List<AlterConfigs> reports() {
        tells = true;
        tellOverruled();
        tellOpen();
        return CommonSettings.reports(startedWith.nodeId(), startedWith.startedWith(), image);
    }

    private void tellOverruled() {
        if (!tells) {
            return;
        }
        var overruled =
                CommonSettings.overruled(startedWith.nodeId(), startedWith.startedWith(), image);
        overruled.forEach((own, holding) -> {
            if (!holding.equals(toldOverruled.get(own))) {
                LOGGER.atWarn()
                        .addKeyValue("here", own)
                        .addKeyValue("cluster", holding)
                        .log("the cluster's value holds, not the one this node was started with");
            }
        });
        toldOverruled = overruled;
    }

    private void tellOpen() {
        if (!tells) {
            return;
        }
        var guarded =
                CommonSettings.guardedBeside(
                        startedWith.nodeId(), startedWith.startedWith(), image);
        if (!guarded.isEmpty() && !toldOpen) {
            LOGGER.atWarn()
                    .addKeyValue("others", guarded)
                    .log(
                            "everybody may do everything on this node, while others ask their access"
                                    + " rules: start it with authorizer.class.name too");
        }
        toldOpen = !guarded.isEmpty();
    }

    /// The broker's settings in force.
    public BrokerConfig current() {
        return current;
    }

    /// What a topic sets for itself; empty for a topic that does not exist.
    public Map<String, String> overridesOf(String topic) {
        return image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic));
    }

    /// How many replicas of a topic must be in sync before `acks=all` is accepted: the number by
    /// which leaders are elected.
    public int minInsyncReplicas(String topic) {
        return PartitionRules.of(topic, image).minIsr();
    }

    /// What the logs of a topic follow.
    public LogConfig logConfig(String topic) {
        return current.topic(overridesOf(topic));
    }
}
