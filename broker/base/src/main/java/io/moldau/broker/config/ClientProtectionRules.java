package io.moldau.broker.config;

import io.moldau.broker.config.definition.AccessSettings;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.NodeEndpoint;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.NodeReports;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Decides whether a broker has the [ClientProtection] that its data had.
///
/// A registered broker is compared with its own last run, so that it can restart in every state of
/// a rolling change. Any other node is compared with what all brokers have in common.
///
/// Brokers report their protection among their static settings. Below [FeatureLevel#DURABLE_WRITES]
/// they do not, and it is derived from their registrations.
@NullMarked
public final class ClientProtectionRules {
    private static final String REPORT = "client.protection";
    private static final String REMOVE = AccessSettings.CLIENT_PROTECTION_REMOVE.name();
    private static final String CLIENT_AUTH = "ssl.client.auth";

    /// @param owner who had the protection, as the start of a sentence
    /// @param remedy how to get it back
    private record Baseline(ClientProtection protection, String owner, String remedy) {}

    private ClientProtectionRules() {}

    /// Returns the reason why a node must not start, if there is one.
    ///
    /// @param started the static config; its node id is negative if the node has none yet
    /// @param imported what Kafka had on this node, if it was imported
    public static Optional<String> startRejection(
            BrokerConfig started, ClusterImage image, @Nullable ClientProtection imported) {
        var broker = Optional.ofNullable(image.node(started.nodeId())).filter(NodeImage::isBroker);
        boolean isKnown = broker.isPresent();
        var baselines = new ArrayList<Baseline>();
        var report = reportOf(started.nodeId(), image);
        var previous = broker.map(node -> protectionOf(node, image)).or(() -> report);
        previous.map(own ->
                        new Baseline(
                                own,
                                "This node last ran with",
                                "start it with its previous settings (--config)"))
                .ifPresent(baselines::add);
        if (!isKnown && imported != null) {
            baselines.add(
                    new Baseline(
                            imported,
                            "The imported Kafka had",
                            "start it with Kafka's settings (--config)"));
        }
        // A first start that ended between the registration and the report has recorded too little.
        if (!isKnown || (report.isEmpty() && image.supports(FeatureLevel.DURABLE_WRITES))) {
            ofCluster(image, started.nodeId())
                    .map(common ->
                            new Baseline(
                                    common,
                                    "The cluster has",
                                    "start it with the security settings of the cluster (--config)"))
                    .ifPresent(baselines::add);
        }
        return rejection(started.effectiveIn(image, started), baselines);
    }

    /// Returns the reason why a new node must not restore a backup with this metadata, if there is
    /// one.
    public static Optional<String> restoreRejection(BrokerConfig config, ClusterImage backup) {
        var protections = new ArrayList<ClientProtection>();
        ofCluster(backup, -1).ifPresent(protections::add);
        if (!backup.acls().isEmpty()) {
            protections.add(ClientProtection.AUTHORIZER_ONLY);
        }
        return rejection(
                config,
                protections.stream()
                        .map(protection ->
                                new Baseline(
                                        protection,
                                        "The cluster of the backup had",
                                        "use the security settings of the old nodes (--config)"))
                        .toList());
    }

    private static Optional<String> rejection(BrokerConfig config, List<Baseline> baselines) {
        if (config.listeners().isEmpty()) {
            return Optional.empty();
        }
        var now = ClientProtection.of(config);
        var removed = config.getList(AccessSettings.CLIENT_PROTECTION_REMOVE);
        var lost = new TreeSet<String>();
        baselines.forEach(baseline -> lost.addAll(now.lostSince(baseline.protection())));
        var names = ClientProtection.withoutIncluded(lost);
        var missing = names.stream().filter(gap -> !removed.contains(gap)).toList();
        if (missing.isEmpty()) {
            // A name that stayed after its protection has returned would hide the next loss.
            return removed.stream()
                    .filter(gap -> !now.gaps().contains(gap))
                    .findFirst()
                    .map(gap ->
                            "%s has %s, which is not a protection that this node lacks, and could hide a later mistake: remove it from that setting."
                                    .formatted(REMOVE, gap));
        }
        var source =
                baselines.stream()
                        .filter(each ->
                                now.lostSince(each.protection()).contains(missing.getFirst()))
                        .findFirst()
                        .orElseThrow();
        return Optional.of(
                "%s protection that this node's settings lack: %s. It would expose records, so it has served no client: %s. To remove that protection on purpose, start once with --override %s=%s."
                        .formatted(
                                source.owner(),
                                missing.stream()
                                        .map(ClientProtection::describe)
                                        .collect(Collectors.joining("; ")),
                                source.remedy(),
                                REMOVE,
                                String.join(",", names)));
    }

    /// Returns what the brokers other than `self` have in common. Without any, as after an import,
    /// ACLs show that there was an authorizer.
    private static Optional<ClientProtection> ofCluster(ClusterImage image, int self) {
        var others = image.brokers().stream().filter(node -> node.id() != self).toList();
        // A broker that is just joining has not reported yet, and must not lower the result.
        var reported =
                others.stream().flatMap(node -> reportOf(node.id(), image).stream()).toList();
        if (!reported.isEmpty()) {
            return Optional.of(ClientProtection.common(reported));
        }
        if (!others.isEmpty()) {
            return Optional.of(
                    ClientProtection.common(
                            others.stream().map(node -> protectionOf(node, image)).toList()));
        }
        return image.brokers().isEmpty() && !image.acls().isEmpty()
                ? Optional.of(ClientProtection.AUTHORIZER_ONLY)
                : Optional.empty();
    }

    /// Returns true if every listener of every broker needs a login.
    static boolean requiresLogin(ClusterImage image) {
        return !image.brokers().isEmpty()
                && image.brokers().stream().allMatch(broker -> requiresLogin(broker, image));
    }

    /// Without a report, it is unknown which TLS listeners require a certificate. They all count,
    /// so that the records in a backup do not appear less protected than they were.
    private static boolean requiresLogin(NodeImage broker, ClusterImage image) {
        var report = reportOf(broker.id(), image);
        if (report.isPresent()) {
            return report.get().requiresLogin();
        }
        var protocols = broker.endpoints().stream().map(NodeEndpoint::securityProtocol).toList();
        return !protocols.contains(SecurityProtocol.PLAINTEXT)
                && (!protocols.contains(SecurityProtocol.SSL)
                        || CommonSettings.requiresCertificate(broker.id(), image));
    }

    private static ClientProtection protectionOf(NodeImage broker, ClusterImage image) {
        return reportOf(broker.id(), image).orElseGet(() -> ofRegistration(broker, image));
    }

    private static ClientProtection ofRegistration(NodeImage broker, ClusterImage image) {
        var settings = NodeReports.of(broker.id(), image);
        // The report shows only the static value, which a dynamic one may have replaced.
        boolean mayBeOptional =
                CommonSettings.perBrokerConfig(broker.id(), image).entrySet().stream()
                        .anyMatch(entry ->
                                entry.getKey().endsWith(CLIENT_AUTH)
                                        && !isRequired(entry.getValue()));
        return ClientProtection.ofEndpoints(
                broker.endpoints(),
                settings.containsKey(CommonSettings.REQUIRES_CERTIFICATE) && !mayBeOptional,
                CommonSettings.hasAuthorizer(settings));
    }

    private static boolean isRequired(String clientAuth) {
        return clientAuth.strip().equalsIgnoreCase("required");
    }

    private static Optional<ClientProtection> reportOf(int nodeId, ClusterImage image) {
        return Optional.ofNullable(NodeReports.value(nodeId, REPORT, image))
                .map(ClientProtection::parse);
    }

    /// Returns the command with which a broker reports its protection; empty if the metadata has
    /// it, or cannot store it yet.
    ///
    /// @param current the effective config
    public static Optional<AlterConfigs> reportCommand(BrokerConfig current, ClusterImage image) {
        if (current.listeners().isEmpty() || !image.supports(FeatureLevel.DURABLE_WRITES)) {
            return Optional.empty();
        }
        var text = ClientProtection.of(current).text();
        return NodeReports.update(current.nodeId(), REPORT, text, image);
    }

    /// Returns the reason why a broker resource cannot have the dynamic config `after`. The only
    /// dynamic setting that protects is `ssl.client.auth`. A change may name a weaker value, but
    /// must not fall back to one.
    ///
    /// @param current the effective config of this node
    static Optional<String> changeRejection(
            BrokerConfig current,
            ConfigResource resource,
            Map<String, String> after,
            ClusterImage image) {
        var deleted =
                image.configs(resource).entrySet().stream()
                        .filter(entry -> entry.getKey().endsWith(CLIENT_AUTH))
                        .filter(entry -> isRequired(entry.getValue()))
                        .map(Map.Entry::getKey)
                        .filter(name -> !after.containsKey(name))
                        .findFirst();
        // Only the node itself knows its static value.
        boolean isOwn = resource.equals(NodeReports.resource(current.nodeId()));
        return deleted.filter(_ ->
                        !isOwn
                                || !ClientProtection.of(current.proposed(resource, after, image))
                                        .lostSince(ClientProtection.of(current))
                                        .isEmpty())
                .map(
                        "Without %1$s=required, clients could connect without a certificate. To allow that on purpose, first set %1$s=none."
                                ::formatted);
    }
}
