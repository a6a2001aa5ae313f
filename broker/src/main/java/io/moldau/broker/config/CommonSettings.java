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

/// Settings that all nodes have in common, since one node goes on where another one left off: what
/// a topic falls back to, what a new topic gets, how long a group's offsets are kept.
///
/// No node goes by its own file alone. Each tells the cluster what it was started with, and most of
/// those that say something decide; where as many say one thing as another, the lowest node id
/// does. A node that says nothing follows. So one file that was forgotten changes nothing, and new
/// values in all files hold once most nodes were started with them. What was changed while running
/// goes before.
///
/// A controller-only node counts only for [#CONTROLLER_NAMES], and only where no broker sets them:
/// its file commonly has sample values, such as a retention time, that Kafka never applies.
///
/// [#ELECTIONS] are the metadata's own: the files only give the first value.
public final class CommonSettings {
    private static final String MIN_ISR = "min.insync.replicas";
    private static final String UNCLEAN = "unclean.leader.election.enable";

    /// By these the metadata chooses leaders, and a leader acknowledges. Never a single node's.
    static final Set<String> ELECTIONS = Set.of(MIN_ISR, UNCLEAN);

    /// Before the name of a setting, among those of a node: what it was started with. No setting's
    /// name has a colon.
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

    /// Names that are only understood together, such as `log.retention.ms` and
    /// `log.retention.hours`: they are taken from the same nodes.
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

    /// Told by each node and decided by none: it must be the same in every file.
    private static final String AUTHORIZER = "authorizer.class.name";

    static final ConfigResource ALL_NODES = new ConfigResource(ConfigResource.Type.BROKER, "");

    private CommonSettings() {}

    /// Whether all nodes have the setting in common.
    public static boolean contains(String name) {
        return NAMES.contains(name) || ELECTIONS.contains(name);
    }

    /// Whether an entry among a node's settings is its report, and no setting.
    static boolean isReport(String name) {
        return name.startsWith(STARTED_WITH);
    }

    /// What was changed while running for one node alone.
    static Map<String, String> changedFor(int node, ClusterImage image) {
        Map<String, String> changed = new HashMap<>(image.configs(ofNode(node)));
        changed.keySet().removeIf(name -> isReport(name) || ELECTIONS.contains(name));
        return Map.copyOf(changed);
    }

    /// What a node goes by in the place of all that it was started with.
    ///
    /// @param startedWith this node's own, which the others may not know yet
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

    /// Whether the node reported `process.roles=broker` at its last start.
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

    /// @param reports in order of the node ids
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

    /// What of a node's settings it has told itself.
    static Map<String, String> reportIn(Map<String, String> settings) {
        Map<String, String> report = new HashMap<>(settings);
        report.keySet().removeIf(name -> !isReport(name));
        return report;
    }

    /// Why a change cannot be made for one node, in so far as no node differs from others there.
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
                                        + " is the same for all nodes: set it for the cluster, or"
                                        + " for a topic."));
    }

    /// The change of what holds for all nodes, unless it would leave elections without their
    /// number.
    static ConfigChange kept(Map<String, String> before, ConfigChange change) {
        return change instanceof ConfigChange.Accepted(var after)
                        && before.containsKey(MIN_ISR)
                        && !after.containsKey(MIN_ISR)
                ? new ConfigChange.Refused(
                        Errors.INVALID_CONFIG,
                        MIN_ISR + " of the cluster cannot be removed: set it to another value.")
                : change;
    }

    /// What a node was started with and does not go by, each with what holds in its place.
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

    /// Other nodes that ask their access rules, if this one was started without.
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

    /// The command by which the first node of a cluster gives [#ELECTIONS] their first values. A
    /// controller-only node leaves those that it does not set to the first broker.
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

    /// Taking nothing off a list leaves it as it is, or as it would begin. Every version decides
    /// so.
    private static MetadataCommand.ConfigChange ifAbsent(String name, String value) {
        return new MetadataCommand.ConfigChange(name, ConfigOp.SUBTRACT, "", value);
    }

    /// The commands by which a registered node tells what it was started with, and takes back what
    /// an earlier version let somebody set for single nodes. None if there is nothing to tell.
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
