package io.moldau.broker.app;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ClusterConfig;
import io.moldau.broker.config.ClusterRequirements;
import io.moldau.broker.config.NodeRole;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.HostPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Determines which cluster a node will belong to, in which role and on which port.
///
/// This class alone enforces that settings which describe a multi-node cluster never bootstrap a
/// single-node cluster. Both startup and `moldau check` use it; it writes nothing and opens no
/// connection.
///
/// @param config the effective settings
/// @param stored the cluster recorded in the data directory; empty for a new node
/// @param unmetSettings settings that imply other nodes but have no effect, because they were not
///   applied when the data directory was created
public record ClusterPlan(
        BrokerConfig config, Optional<StoredCluster> stored, Optional<String> unmetSettings) {

    /// Reads the node's metadata directory and plans the start.
    ///
    /// @throws InvalidSettingException if the node is new and can neither bootstrap nor join a
    ///   cluster with these settings
    /// @throws StartupException if the metadata directory cannot be read
    public static ClusterPlan of(BrokerConfig config) {
        return of(StoredCluster.reachableByPeers(config), StoredCluster.read(config));
    }

    /// As [#of(BrokerConfig)], without any I/O.
    public static ClusterPlan of(BrokerConfig config, Optional<StoredCluster> stored) {
        if (stored.isEmpty()) {
            var rejection = ClusterRequirements.rejection(config);
            if (rejection.isPresent()) {
                throw new InvalidSettingException(rejection.get());
            }
            return new ClusterPlan(config, stored, Optional.empty());
        }
        var implied = ClusterRequirements.impliedBy(config);
        var effective =
                predatesSettings(config, stored.get(), implied.isPresent())
                        ? config.withoutControllerAddresses()
                        : config;
        return new ClusterPlan(
                effective, stored, implied.filter(_ -> effective.cluster().join().isEmpty()));
    }

    /// Earlier releases ignored the controller addresses. A node that they bootstrapped as a
    /// single-node cluster must not contact the named nodes, which are separate clusters with
    /// possibly the same cluster id. A node that other nodes joined on the default port must stay
    /// on that port.
    private static boolean predatesSettings(
            BrokerConfig config, StoredCluster stored, boolean impliesOthers) {
        if (stored.port().isEmpty()) {
            return impliesOthers;
        }
        return stored.port().getAsInt() == ClusterConfig.DEFAULT_PORT
                && config.cluster().listen().port() != ClusterConfig.DEFAULT_PORT;
    }

    /// Returns the error to report if the node turns out to be the only member of its cluster.
    public Optional<String> errorIfAlone() {
        return unmetSettings.map(settings ->
                ("%s describes a cluster of several nodes, but the data directory %s was"
                                + " bootstrapped as a single-node cluster and is opened as such. Other nodes"
                                + " that were started this way are separate clusters with their own topics,"
                                + " even if the cluster id is the same. To get one cluster, keep one node,"
                                + " copy the records that you need from the others, and restart those with"
                                + " empty data directories and MOLDAU_JOIN set to the kept node's HOST:%s.")
                        .formatted(
                                settings, config.metadataDir(), config.cluster().listen().port()));
    }

    /// Describes the role and the cluster for an operator.
    public List<String> describe() {
        var cluster = config.cluster();
        var lines = new ArrayList<String>();
        lines.add("Role: %s.".formatted(config.role().description()));
        lines.add(stored.map(ClusterPlan::describeExisting).orElseGet(() -> describeNew(cluster)));
        if (stored.filter(known -> known.port().isEmpty()).isPresent()) {
            errorIfAlone().ifPresent(lines::add);
        }
        return List.copyOf(lines);
    }

    private static String describeExisting(StoredCluster stored) {
        return "Stays in cluster %s, to which its data directory belongs."
                .formatted(stored.clusterId());
    }

    private String describeNew(ClusterConfig cluster) {
        String id = config.clusterId().map(" (cluster id %s)"::formatted).orElse("");
        if (cluster.join().isEmpty()) {
            return "Bootstraps a single-node cluster%s, which other nodes may join.".formatted(id);
        }
        String nodes =
                cluster.join().stream().map(HostPort::toString).collect(Collectors.joining(", "));
        return config.role() == NodeRole.BROKER
                ? "Waits for the cluster%s at %s (%s) and joins it; never bootstraps one."
                        .formatted(id, nodes, cluster.joinSetting())
                : "Joins the cluster%s at %s (%s), or bootstraps it once all of them respond."
                        .formatted(id, nodes, cluster.joinSetting());
    }
}
