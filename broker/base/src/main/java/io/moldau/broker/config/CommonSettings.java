package io.moldau.broker.config;

import io.moldau.broker.config.definition.BalancerSettingDefinitions;
import io.moldau.broker.config.definition.ObjectStoreSettings;
import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.config.definition.SettingTable;
import io.moldau.broker.config.definition.TopicSetting;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.NodeReports;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/// Resolves the settings that must be the same on all nodes, because one node takes over partitions
/// and groups from another: topic defaults, the defaults for new topics, offset retention and the
/// like.
///
/// No node applies its own static value directly. Each reports its static config to the metadata,
/// and the value that the most nodes set wins; a tie goes to the lowest node id. A node that does
/// not set a value has no vote. Thus one outdated file changes nothing, and a new value takes
/// effect once most nodes have restarted with it. Dynamic configs take precedence.
///
/// A controller-only node votes only on [#CONTROLLER_NAMES], and only if no broker sets them: its
/// file commonly has sample values, such as a retention time, that Kafka never applies.
///
/// [#ELECTION_SETTINGS] are stored in the metadata; the static config only provides their initial
/// values.
public final class CommonSettings {
    private static final String MIN_ISR = "min.insync.replicas";
    private static final String UNCLEAN = "unclean.leader.election.enable";

    /// The settings that govern both leader elections and acknowledgements. They can never be set
    /// for a single node.
    static final Set<String> ELECTION_SETTINGS = Set.of(MIN_ISR, UNCLEAN);

    /// The common settings that Kafka's controller, or this one, reads.
    private static final Set<String> CONTROLLER_NAMES =
            Stream.concat(
                            BalancerSettingDefinitions.CONTROLLER_NAMES.stream(),
                            Stream.of(
                                    "num.partitions",
                                    "default.replication.factor",
                                    "delete.topic.enable",
                                    "broker.session.timeout.ms",
                                    "broker.stall.timeout.ms",
                                    "broker.slow.threshold.ms",
                                    "broker.slow.sync.threshold.ms",
                                    "broker.recovery.time.ms",
                                    "quorum.voter.replace.after.ms",
                                    "cluster.upgrade.finalize.after.ms",
                                    "auto.leader.rebalance.enable",
                                    "leader.imbalance.check.interval.seconds"))
                    .collect(Collectors.toUnmodifiableSet());

    /// The other common settings that are not topic defaults.
    private static final List<List<String>> BROKER_GROUPS =
            Stream.of(
                            "auto.create.topics.enable",
                            "topic.trash.retention.ms",
                            "backup.interval.ms",
                            "backup.retention.ms",
                            "backup.topics",
                            "offsets.topic.num.partitions",
                            "offsets.topic.replication.factor",
                            "offsets.topic.segment.bytes",
                            "offsets.retention.minutes",
                            "offset.metadata.max.bytes",
                            "group.min.session.timeout.ms group.max.session.timeout.ms",
                            "group.initial.rebalance.delay.ms",
                            "group.max.size",
                            "producer.id.expiration.ms",
                            "transaction.max.timeout.ms",
                            "transactional.id.expiration.ms",
                            "transaction.state.log.num.partitions",
                            "transaction.state.log.replication.factor",
                            "transaction.state.log.segment.bytes")
                    .map(names -> List.of(names.split(" ")))
                    .toList();

    /// Groups of settings that only make sense together, such as `log.retention.ms` and
    /// `log.retention.hours`. Each group is voted on as a unit.
    private static final List<List<String>> SETTING_GROUPS =
            Stream.concat(
                            SettingTable.topic().stream()
                                    .map(TopicSetting::synonymNames)
                                    .filter(names -> !names.isEmpty())
                                    .filter(names -> !ELECTION_SETTINGS.contains(names.getFirst())),
                            Stream.concat(
                                    BROKER_GROUPS.stream(),
                                    CONTROLLER_NAMES.stream().map(List::of)))
                    .toList();

    private static final Set<String> NAMES =
            SETTING_GROUPS.stream().flatMap(List::stream).collect(Collectors.toUnmodifiableSet());

    /// Reported by each node but not voted on: it must be the same in every node's file.
    private static final String AUTHORIZER = "authorizer.class.name";

    /// Reported by each node that has `remote.storage.url`. The URL may differ between nodes.
    private static final String HAS_STORE = "has.object.store";

    /// The value of [#HAS_STORE] that a node stored while it ignored AWS's conventions.
    private static final String STORE_WITHOUT_CONVENTIONS = "true";

    private static final String STORE_WITH_CONVENTIONS = "aws-conventions";

    /// Reported by each node on which a listener requires a client certificate.
    static final String REQUIRES_CERTIFICATE = "requires.client.certificate";

    static final ConfigResource ALL_NODES = new ConfigResource(ConfigResource.Type.BROKER, "");

    private CommonSettings() {}

    /// Returns true if `name` is a common setting.
    public static boolean contains(String name) {
        return NAMES.contains(name) || ELECTION_SETTINGS.contains(name);
    }

    /// Returns the dynamic config of one node, without its report and without [#ELECTION_SETTINGS].
    static Map<String, String> perBrokerConfig(int node, ClusterImage image) {
        Map<String, String> changed = new HashMap<>(image.configs(NodeReports.resource(node)));
        changed.keySet()
                .removeIf(name -> NodeReports.isReport(name) || ELECTION_SETTINGS.contains(name));
        return Map.copyOf(changed);
    }

    /// Returns the dynamic cluster-wide defaults, with the [ReplicationDefaults] and without their
    /// marks.
    static Map<String, String> clusterWideConfig(ClusterImage image) {
        Map<String, String> changed = new HashMap<>(ReplicationDefaults.clusterWideDefaults(image));
        changed.putAll(image.configs(ALL_NODES));
        changed.keySet().removeIf(NodeReports::isReport);
        return Map.copyOf(changed);
    }

    /// Returns the static config that a node applies: its own, with the common settings replaced by
    /// the values that won the vote, or else by the [ReplicationDefaults] and the
    /// [WriteCachingRules].
    ///
    /// @param staticConfig this node's static config, which it may not have reported yet
    static Map<String, String> agreed(
            int self, Map<String, String> staticConfig, ClusterImage image) {
        var clusterDefaultNames = image.configs(ALL_NODES).keySet();
        Map<String, String> agreed = new HashMap<>(staticConfig);
        agreed.keySet()
                .removeIf(name ->
                        NAMES.contains(name)
                                || (ELECTION_SETTINGS.contains(name)
                                        && !clusterDefaultNames.contains(name)));
        var reports = new TreeMap<Integer, Map<String, String>>();
        image.nodes().keySet().forEach(id -> reports.put(id, NodeReports.of(id, image)));
        reports.put(self, staticConfig);
        var brokers = new ArrayList<Map<String, String>>();
        var controllers = new ArrayList<Map<String, String>>();
        reports.forEach((id, report) ->
                (isControllerOnly(id, report, image) ? controllers : brokers).add(report));
        agreed.putAll(ReplicationDefaults.staticDefaults(image));
        agreed.putAll(WriteCachingRules.staticDefaults(image));
        Set<String> reportedNames = new HashSet<>();
        reports.values().forEach(report -> reportedNames.addAll(report.keySet()));
        reportedNames.retainAll(NAMES);
        if (reportedNames.isEmpty()) {
            return Map.copyOf(agreed);
        }
        for (var names : SETTING_GROUPS) {
            if (!Collections.disjoint(names, reportedNames)) {
                var chosen = pluralityValues(names, brokers);
                boolean controllersDecide = chosen.isEmpty() && CONTROLLER_NAMES.containsAll(names);
                agreed.putAll(controllersDecide ? pluralityValues(names, controllers) : chosen);
            }
        }
        return Map.copyOf(agreed);
    }

    private static boolean isControllerOnly(
            int nodeId, Map<String, String> report, ClusterImage image) {
        var node = image.node(nodeId);
        return node == null ? roleIn(report) == NodeRole.CONTROLLER : !node.isBroker();
    }

    /// Returns true if the node reported `process.roles=broker` at its last start.
    public static boolean isBrokerOnly(int nodeId, ClusterImage image) {
        return roleIn(NodeReports.of(nodeId, image)) == NodeRole.BROKER;
    }

    private static NodeRole roleIn(Map<String, String> settings) {
        return NodeRole.of(settings.getOrDefault(NodeRole.SETTING, ""));
    }

    /// Returns the combination of values for `names` that the most reports contain.
    ///
    /// @param reports ordered by node id, which breaks ties
    private static Map<String, String> pluralityValues(
            List<String> names, Collection<Map<String, String>> reports) {
        Map<Map<String, String>, Integer> votes = new LinkedHashMap<>();
        reports.forEach(report -> votes.merge(subset(names, report), 1, Integer::sum));
        votes.remove(Map.of());
        Map<String, String> chosen = Map.of();
        int maxVotes = 0;
        for (var vote : votes.entrySet()) {
            if (vote.getValue() > maxVotes) {
                chosen = vote.getKey();
                maxVotes = vote.getValue();
            }
        }
        return chosen;
    }

    /// Returns the entries of a node's dynamic config that report its static config.
    static Map<String, String> reportIn(Map<String, String> settings) {
        Map<String, String> report = new HashMap<>(settings);
        report.keySet().removeIf(name -> !NodeReports.isReport(name));
        return report;
    }

    /// Returns a rejection if a change for a single node sets one of [#ELECTION_SETTINGS], or
    /// deletes `min.insync.replicas`.
    static Optional<ConfigAlteration> perBrokerRejection(List<ConfigAlteration.Operation> steps) {
        return steps.stream()
                .filter(step ->
                        step.name().equals(MIN_ISR)
                                || (isClusterOnly(step.name()) && step.op() != OpType.DELETE))
                .findFirst()
                .map(step ->
                        new ConfigAlteration.Rejected(
                                Errors.INVALID_CONFIG,
                                step.name()
                                        + " cannot be set for a single node; set it for the cluster"
                                        + (ELECTION_SETTINGS.contains(step.name())
                                                ? " or for a topic."
                                                : ".")));
    }

    private static boolean isClusterOnly(String name) {
        return name.equals(UNCLEAN) || BalancerSettingDefinitions.CONTROLLER_NAMES.contains(name);
    }

    /// Returns the static values of a node that do not apply, each mapped to the value that applies
    /// instead.
    static Map<String, String> overriddenValues(
            int self, Map<String, String> staticConfig, ClusterImage image) {
        var agreed = agreed(self, staticConfig, image);
        boolean controllerOnly = isControllerOnly(self, staticConfig, image);
        Map<String, String> overridden = new TreeMap<>();
        for (var names : SETTING_GROUPS) {
            var local = subset(names, staticConfig);
            var effective = subset(names, agreed);
            boolean applies = !controllerOnly || CONTROLLER_NAMES.containsAll(names);
            if (applies && !local.isEmpty() && !local.equals(effective)) {
                overridden.put(text(local), text(effective));
            }
        }
        for (String name : ELECTION_SETTINGS) {
            String local = staticConfig.get(name);
            String effective = electionValue(name, image);
            if (local != null && !local.equalsIgnoreCase(effective)) {
                overridden.put(text(Map.of(name, local)), text(Map.of(name, effective)));
            }
        }
        return overridden;
    }

    /// Returns the other nodes that have an authorizer, if this node is a broker without one.
    static List<Integer> otherNodesWithAuthorizer(
            int self, Map<String, String> staticConfig, ClusterImage image) {
        return hasAuthorizer(staticConfig) || isControllerOnly(self, staticConfig, image)
                ? List.of()
                : image.nodes().keySet().stream()
                        .filter(id -> id != self && hasAuthorizer(NodeReports.of(id, image)))
                        .sorted()
                        .toList();
    }

    /// Returns true if any node has reported an authorizer.
    static boolean anyNodeHasAuthorizer(ClusterImage image) {
        return image.nodes().keySet().stream()
                .anyMatch(id -> hasAuthorizer(NodeReports.of(id, image)));
    }

    /// Returns true if a listener of the node required a client certificate at its last start, or
    /// its dynamic config requires one.
    static boolean requiresCertificate(int node, ClusterImage image) {
        return NodeReports.of(node, image).containsKey(REQUIRES_CERTIFICATE)
                || perBrokerConfig(node, image).entrySet().stream()
                        .anyMatch(setting ->
                                setting.getKey().endsWith("ssl.client.auth")
                                        && setting.getValue().strip().equalsIgnoreCase("required"));
    }

    static boolean hasStore(Map<String, String> staticConfig) {
        return !staticConfig.getOrDefault(ObjectStoreSettings.URL.name(), "").isBlank();
    }

    /// Returns true if the node used its store without AWS's conventions at its last start. If it
    /// had no store, returns true if another node did.
    public static boolean ignoredAwsConventions(int self, ClusterImage image) {
        var nodes =
                NodeReports.of(self, image).containsKey(HAS_STORE)
                        ? Set.of(self)
                        : image.nodes().keySet();
        return nodes.stream()
                .anyMatch(id ->
                        STORE_WITHOUT_CONVENTIONS.equals(NodeReports.of(id, image).get(HAS_STORE)));
    }

    /// Returns the running brokers that have not reported an object store, in order.
    public static List<Integer> brokersWithoutStore(ClusterImage image) {
        return image.nodes().values().stream()
                .filter(node -> node.isBroker() && !node.fenced())
                .map(NodeImage::id)
                .filter(id -> !NodeReports.of(id, image).containsKey(HAS_STORE))
                .sorted()
                .toList();
    }

    static boolean hasAuthorizer(Map<String, String> settings) {
        return !settings.getOrDefault(AUTHORIZER, "").isEmpty();
    }

    private static String electionValue(String name, ClusterImage image) {
        String changed = clusterWideConfig(image).get(name);
        return changed != null
                ? changed
                : SettingTable.broker(name).flatMap(Setting::defaultValue).orElseThrow();
    }

    private static String text(Map<String, String> settings) {
        return new TreeMap<>(settings)
                .entrySet().stream()
                        .map(setting -> setting.getKey() + "=" + setting.getValue())
                        .collect(Collectors.joining(" "));
    }

    private static Map<String, String> subset(List<String> names, Map<String, String> from) {
        Map<String, String> chosen = new HashMap<>();
        for (String name : names) {
            if (from.containsKey(name)) {
                chosen.put(name, from.get(name));
            }
        }
        return chosen;
    }

    /// Returns the commands with which a registered node reports its static config, and deletes the
    /// per-node values of [#ELECTION_SETTINGS] that an earlier version allowed. Empty if the
    /// metadata is up to date.
    static List<AlterConfigs> reportCommands(
            int self, Map<String, String> staticConfig, ClusterImage image) {
        var names = new ArrayList<>(NAMES);
        names.addAll(List.of(AUTHORIZER, NodeRole.SETTING, HAS_STORE, REQUIRES_CERTIFICATE));
        var values = new HashMap<>(staticConfig);
        values.compute(HAS_STORE, (_, _) -> hasStore(staticConfig) ? STORE_WITH_CONVENTIONS : null);
        var reports = new ArrayList<AlterConfigs>();
        NodeReports.update(self, names, values, image).ifPresent(reports::add);
        for (int node : image.nodes().keySet()) {
            var perBroker =
                    subset(List.of(MIN_ISR, UNCLEAN), image.configs(NodeReports.resource(node)));
            if (!perBroker.isEmpty()) {
                var deletions = perBroker.keySet().stream().map(ConfigChange::delete).toList();
                reports.add(new AlterConfigs(NodeReports.resource(node), deletions, false));
            }
        }
        return reports;
    }
}
