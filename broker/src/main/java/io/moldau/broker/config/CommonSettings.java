package io.moldau.broker.config;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigOp;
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
/// [#ELECTIONS] are stored in the metadata; the static config only provides their initial values.
public final class CommonSettings {
    private static final String MIN_ISR = "min.insync.replicas";
    private static final String UNCLEAN = "unclean.leader.election.enable";

    /// The settings that govern both leader elections and acknowledgements. They can never be set
    /// for a single node.
    static final Set<String> ELECTIONS = Set.of(MIN_ISR, UNCLEAN);

    /// The prefix of the entries in a node's dynamic config that report its static config. No
    /// setting name contains a colon.
    private static final String STARTED_WITH = "started-with:";

    private static final List<List<String>> OTHERS =
            Stream.of(
                            "num.partitions",
                            "default.replication.factor",
                            "auto.create.topics.enable",
                            "delete.topic.enable",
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
                            "transaction.state.log.segment.bytes",
                            "broker.session.timeout.ms",
                            "quorum.voter.replace.after.ms",
                            "cluster.upgrade.finalize.after.ms",
                            "auto.leader.rebalance.enable",
                            "leader.imbalance.check.interval.seconds")
                    .map(names -> List.of(names.split(" ")))
                    .toList();

    /// Groups of settings that only make sense together, such as `log.retention.ms` and
    /// `log.retention.hours`. Each group is voted on as a unit.
    private static final List<List<String>> TOGETHER =
            Stream.concat(
                            SettingTable.topic().stream()
                                    .map(TopicSetting::synonymNames)
                                    .filter(names -> !names.isEmpty())
                                    .filter(names -> !ELECTIONS.contains(names.getFirst())),
                            OTHERS.stream())
                    .toList();

    private static final Set<String> NAMES =
            TOGETHER.stream().flatMap(List::stream).collect(Collectors.toUnmodifiableSet());

    /// The common settings that Kafka's controller, or this one, reads.
    private static final Set<String> CONTROLLER_NAMES =
            Set.of(
                    "num.partitions",
                    "default.replication.factor",
                    "delete.topic.enable",
                    "broker.session.timeout.ms",
                    "quorum.voter.replace.after.ms",
                    "cluster.upgrade.finalize.after.ms",
                    "auto.leader.rebalance.enable",
                    "leader.imbalance.check.interval.seconds");

    /// Reported by each node but not voted on: it must be the same in every node's file.
    private static final String AUTHORIZER = "authorizer.class.name";

    static final ConfigResource ALL_NODES = new ConfigResource(ConfigResource.Type.BROKER, "");

    private CommonSettings() {}

    /// Returns true if `name` is a common setting.
    public static boolean contains(String name) {
        return NAMES.contains(name) || ELECTIONS.contains(name);
    }

    /// Returns true if an entry in a node's dynamic config reports a static value instead of being
    /// a setting.
    static boolean isReport(String name) {
        return name.startsWith(STARTED_WITH);
    }

    /// Returns the dynamic config of one node, without its report and without [#ELECTIONS].
    static Map<String, String> changedFor(int node, ClusterImage image) {
        Map<String, String> changed = new HashMap<>(image.configs(ofNode(node)));
        changed.keySet().removeIf(name -> isReport(name) || ELECTIONS.contains(name));
        return Map.copyOf(changed);
    }

    /// Returns the static config that a node applies: its own, with the common settings replaced by
    /// the values that won the vote.
    ///
    /// @param startedWith this node's static config, which it may not have reported yet
    static Map<String, String> agreed(
            int self, Map<String, String> startedWith, ClusterImage image) {
        var decided = image.configs(ALL_NODES).keySet();
        Map<String, String> agreed = new HashMap<>(startedWith);
        agreed.keySet()
                .removeIf(name ->
                        NAMES.contains(name)
                                || (ELECTIONS.contains(name) && !decided.contains(name)));
        var reports = new TreeMap<Integer, Map<String, String>>();
        image.nodes().keySet().forEach(id -> reports.put(id, reportOf(id, image)));
        reports.put(self, startedWith);
        var brokers = new ArrayList<Map<String, String>>();
        var controllers = new ArrayList<Map<String, String>>();
        reports.forEach((id, report) ->
                (isControllerOnly(id, report, image) ? controllers : brokers).add(report));
        Set<String> told = new HashSet<>();
        reports.values().forEach(report -> told.addAll(report.keySet()));
        told.retainAll(NAMES);
        if (told.isEmpty()) {
            return Map.copyOf(agreed);
        }
        for (var names : TOGETHER) {
            if (!Collections.disjoint(names, told)) {
                var chosen = mostSay(names, brokers);
                boolean controllersDecide = chosen.isEmpty() && CONTROLLER_NAMES.containsAll(names);
                agreed.putAll(controllersDecide ? mostSay(names, controllers) : chosen);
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
        return roleIn(reportOf(nodeId, image)) == NodeRole.BROKER;
    }

    private static NodeRole roleIn(Map<String, String> settings) {
        return NodeRole.of(settings.getOrDefault(NodeRole.SETTING, ""));
    }

    private static Map<String, String> reportOf(int node, ClusterImage image) {
        Map<String, String> report = new HashMap<>();
        image.configs(ofNode(node))
                .forEach((name, value) -> {
                    if (isReport(name)) {
                        report.put(name.substring(STARTED_WITH.length()), value);
                    }
                });
        return report;
    }

    /// Returns the combination of values for `names` that the most reports contain.
    ///
    /// @param reports ordered by node id, which breaks ties
    private static Map<String, String> mostSay(
            List<String> names, Collection<Map<String, String>> reports) {
        Map<Map<String, String>, Integer> votes = new LinkedHashMap<>();
        reports.forEach(report -> votes.merge(only(names, report), 1, Integer::sum));
        votes.remove(Map.of());
        Map<String, String> chosen = Map.of();
        int most = 0;
        for (var vote : votes.entrySet()) {
            if (vote.getValue() > most) {
                chosen = vote.getKey();
                most = vote.getValue();
            }
        }
        return chosen;
    }

    /// Returns the entries of a node's dynamic config that report its static config.
    static Map<String, String> reportIn(Map<String, String> settings) {
        Map<String, String> report = new HashMap<>(settings);
        report.keySet().removeIf(name -> !isReport(name));
        return report;
    }

    /// Returns a rejection if a change for a single node sets one of [#ELECTIONS], or deletes
    /// `min.insync.replicas`.
    static Optional<ConfigChange> refusalForOneNode(List<ConfigChange.Step> steps) {
        return steps.stream()
                .filter(step ->
                        step.name().equals(MIN_ISR)
                                || (step.name().equals(UNCLEAN) && step.op() != OpType.DELETE))
                .findFirst()
                .map(step ->
                        new ConfigChange.Refused(
                                Errors.INVALID_CONFIG,
                                step.name()
                                        + " cannot be set for a single node; set it for the cluster or for a topic."));
    }

    /// Returns `change` to the cluster-wide defaults, or a rejection if it removes
    /// `min.insync.replicas`, which leader elections need.
    static ConfigChange kept(Map<String, String> before, ConfigChange change) {
        return change instanceof ConfigChange.Accepted(var after)
                        && before.containsKey(MIN_ISR)
                        && !after.containsKey(MIN_ISR)
                ? new ConfigChange.Refused(
                        Errors.INVALID_CONFIG,
                        MIN_ISR + " cannot be removed from the cluster-wide config; set it to another value instead.")
                : change;
    }

    /// Returns the static values of a node that do not apply, each mapped to the value that applies
    /// instead.
    static Map<String, String> overruled(
            int self, Map<String, String> startedWith, ClusterImage image) {
        var agreed = agreed(self, startedWith, image);
        boolean controllerOnly = isControllerOnly(self, startedWith, image);
        Map<String, String> overruled = new TreeMap<>();
        for (var names : TOGETHER) {
            var own = only(names, startedWith);
            var holding = only(names, agreed);
            boolean applies = !controllerOnly || CONTROLLER_NAMES.containsAll(names);
            if (applies && !own.isEmpty() && !own.equals(holding)) {
                overruled.put(text(own), text(holding));
            }
        }
        for (String name : ELECTIONS) {
            String own = startedWith.get(name);
            String holding = electionValue(name, image);
            if (own != null && !own.equalsIgnoreCase(holding)) {
                overruled.put(text(Map.of(name, own)), text(Map.of(name, holding)));
            }
        }
        return overruled;
    }

    /// Returns the other nodes that have an authorizer, if this node is a broker without one.
    static List<Integer> guardedBeside(
            int self, Map<String, String> startedWith, ClusterImage image) {
        return hasAuthorizer(startedWith) || isControllerOnly(self, startedWith, image)
                ? List.of()
                : image.nodes().keySet().stream()
                        .filter(id -> id != self && hasAuthorizer(reportOf(id, image)))
                        .sorted()
                        .toList();
    }

    private static boolean hasAuthorizer(Map<String, String> settings) {
        return !settings.getOrDefault(AUTHORIZER, "").isEmpty();
    }

    private static String electionValue(String name, ClusterImage image) {
        String changed = image.configs(ALL_NODES).get(name);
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

    private static Map<String, String> only(List<String> names, Map<String, String> from) {
        Map<String, String> chosen = new HashMap<>();
        for (String name : names) {
            if (from.containsKey(name)) {
                chosen.put(name, from.get(name));
            }
        }
        return chosen;
    }

    /// Returns the command with which the first node of a cluster initializes [#ELECTIONS]. A
    /// controller-only node leaves the values that it does not set to the first broker.
    static AlterConfigs founding(BrokerConfig founder) {
        var first = new ArrayList<MetadataCommand.ConfigChange>();
        if (founder.role() != NodeRole.CONTROLLER || founder.startedWith().containsKey(MIN_ISR)) {
            first.add(ifAbsent(MIN_ISR, Integer.toString(founder.getInt(MIN_ISR))));
        }
        if (founder.getBoolean(UNCLEAN)) {
            first.add(ifAbsent(UNCLEAN, "true"));
        }
        return new AlterConfigs(ALL_NODES, first, false);
    }

    /// Sets a value only if it is absent. Subtracting nothing keeps an existing value and otherwise
    /// stores the fallback. Every version applies the command this way.
    private static MetadataCommand.ConfigChange ifAbsent(String name, String value) {
        return new MetadataCommand.ConfigChange(name, ConfigOp.SUBTRACT, "", value);
    }

    /// Returns the commands with which a registered node reports its static config, and deletes the
    /// per-node values of [#ELECTIONS] that an earlier version allowed. Empty if the metadata is up
    /// to date.
    static List<AlterConfigs> reports(
            int self, Map<String, String> startedWith, ClusterImage image) {
        var known = reportOf(self, image);
        var changes = new ArrayList<MetadataCommand.ConfigChange>();
        for (String name :
                Stream.concat(NAMES.stream(), Stream.of(AUTHORIZER, NodeRole.SETTING))
                        .sorted()
                        .toList()) {
            String own = startedWith.get(name);
            if (own != null && !own.equals(known.get(name))) {
                changes.add(MetadataCommand.ConfigChange.set(STARTED_WITH + name, own));
            } else if (own == null && known.containsKey(name)) {
                changes.add(MetadataCommand.ConfigChange.delete(STARTED_WITH + name));
            }
        }
        var reports = new ArrayList<AlterConfigs>();
        if (!changes.isEmpty()) {
            reports.add(new AlterConfigs(ofNode(self), changes, false));
        }
        for (int node : image.nodes().keySet()) {
            var single = only(List.of(MIN_ISR, UNCLEAN), image.configs(ofNode(node)));
            if (!single.isEmpty()) {
                var deletions =
                        single.keySet().stream().map(MetadataCommand.ConfigChange::delete).toList();
                reports.add(new AlterConfigs(ofNode(node), deletions, false));
            }
        }
        return reports;
    }

    private static ConfigResource ofNode(int id) {
        return new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id));
    }
}
