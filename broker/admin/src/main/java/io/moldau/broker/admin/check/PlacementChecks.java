package io.moldau.broker.admin.check;

import io.moldau.broker.admin.model.Finding;
import io.moldau.broker.admin.model.Finding.Check;
import io.moldau.broker.admin.model.ReplicationRisk;
import io.moldau.broker.text.NameLists;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.decision.PartitionRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// Checks whether the replicas and the voters survive the loss of a node or a rack.
///
/// @param visible selects the topics that a message may name; the others are only counted
record PlacementChecks(
        ClusterImage image, List<Integer> voterIds, UnaryOperator<List<String>> visible) {
    private static final int TOLERANT_COUNT = ReplicationRisk.BROKERS_MIN;

    List<Finding> replicas(int defaultFactor, int defaultMinIsr) {
        var findings = new ArrayList<Finding>();
        int brokers = image.brokers().size();
        if (brokers < TOLERANT_COUNT) {
            findings.add(
                    Check.REPLICAS.failed(
                            "The cluster has %s, too few for three replicas."
                                    .formatted(count(brokers, "broker")),
                            "Add nodes with 'moldau start --join' until there are three."));
        } else if (defaultFactor < TOLERANT_COUNT || defaultMinIsr < 2) {
            findings.add(
                    Check.REPLICAS.warning(
                            "A new topic gets %s and min.insync.replicas=%s by default."
                                    .formatted(count(defaultFactor, "replica"), defaultMinIsr),
                            defaultFactor < TOLERANT_COUNT
                                    ? "Restart the brokers without default.replication.factor, or with the value 3. A broker that is being drained does not count for the default."
                                    : "Run 'moldau configs set brokers min.insync.replicas=2'."));
        }
        addRisks(findings);
        describe(topic -> rules(topic).minIsr(topic) == 1 && riskOf(topic).isEmpty())
                .map(topics ->
                        Check.REPLICAS.warning(
                                "With min.insync.replicas=1, a write with acks=all may be on only one node in %s."
                                        .formatted(topics),
                                "Run 'moldau topics alter --config min.insync.replicas=2 -- TOPIC' for each, with --replication-factor 3 if it has two replicas."))
                .ifPresent(findings::add);
        describe(topic -> rules(topic).uncleanElections())
                .map(topics ->
                        Check.REPLICAS.warning(
                                "An unclean election may lose acknowledged records of %s."
                                        .formatted(topics),
                                "Run 'moldau configs set brokers unclean.leader.election.enable=false', and 'moldau topics alter --config unclean.leader.election.enable=false -- TOPIC' for each topic that overrides it."))
                .ifPresent(findings::add);
        return findings.isEmpty()
                ? List.of(Check.REPLICAS.ok("Every topic survives the loss of a node."))
                : findings;
    }

    private void addRisks(List<Finding> findings) {
        var byRisk = new LinkedHashMap<ReplicationRisk, List<String>>();
        for (var topic : topics()) {
            riskOf(topic)
                    .map(risk -> byRisk.computeIfAbsent(risk, _ -> new ArrayList<>()))
                    .ifPresent(names -> names.add(topic.name()));
        }
        byRisk.forEach((risk, all) -> {
            var names = visible.apply(all);
            findings.add(
                    Check.REPLICAS.failed(
                            risk.finding(all.size(), names), risk.remedy(all.size(), names)));
        });
    }

    private Optional<ReplicationRisk> riskOf(TopicImage topic) {
        int fewest =
                topic.partitions().stream()
                        .mapToInt(partition -> partition.originalReplicaCount())
                        .min()
                        .orElseThrow();
        return ReplicationRisk.of(fewest, rules(topic).minIsr(fewest));
    }

    Finding voters() {
        int voters = voterIds.size();
        if (voters == 0) {
            return Check.VOTERS.unchecked(
                    "The voters are unknown while the quorum has no leader.",
                    "Start a majority of the voters, and repeat the check.");
        }
        if (voters >= TOLERANT_COUNT) {
            return Check.VOTERS.ok(
                    "The metadata quorum has %s voters and tolerates the loss of %s."
                            .formatted(voters, (voters - 1) / 2));
        }
        return Check.VOTERS.failed(
                voters == 1
                        ? "The metadata quorum has one voter, so the cluster stops if node %s fails."
                                .formatted(voterIds.getFirst())
                        : "The metadata quorum has two voters and needs both, so it tolerates no failure.",
                "Run three nodes with the controller role; 'moldau cluster quorum' shows which of them vote.");
    }

    List<Finding> racks() {
        var without =
                image.nodes().values().stream()
                        .filter(node -> node.rack() == null)
                        .map(NodeImage::id)
                        .toList();
        if (!without.isEmpty()) {
            return List.of(
                    Check.RACKS.warning(
                            "%s, so all replicas of a partition may be in one rack or zone."
                                    .formatted(
                                            without.size() == image.nodes().size()
                                                    ? "No node has a rack"
                                                    : "Some nodes have no rack (%s)"
                                                            .formatted(NameLists.summary(without))),
                            "Set broker.rack on every node, with at least three different racks."));
        }
        var findings = new ArrayList<Finding>();
        if (!voterIds.isEmpty() && outsideLargestRack(voterIds) <= voterIds.size() / 2) {
            findings.add(
                    Check.RACKS.warning(
                            "The loss of one rack would leave the metadata quorum without a majority.",
                            "Run nodes with the controller role in at least three racks."));
        }
        describe(topic -> riskOf(topic).isEmpty() && dependsOnOneRack(topic))
                .map(topics ->
                        Check.RACKS.warning(
                                "The loss of one rack would leave too few replicas for acks=all in %s."
                                        .formatted(topics),
                                "Run brokers in at least three racks, and let the balancer spread the replicas; see 'moldau balance status'."))
                .ifPresent(findings::add);
        return findings.isEmpty()
                ? List.of(
                        Check.RACKS.ok("The loss of a rack does no more harm than that of a node."))
                : findings;
    }

    private boolean dependsOnOneRack(TopicImage topic) {
        int minIsr = rules(topic).minIsr(topic);
        return topic.partitions().stream()
                .anyMatch(partition -> outsideLargestRack(partition.originalReplicas()) < minIsr);
    }

    /// Returns how many of the nodes remain after the loss of the rack that has most of them.
    private long outsideLargestRack(List<Integer> nodes) {
        var byRack =
                nodes.stream()
                        .map(image::node)
                        .filter(Objects::nonNull)
                        .collect(Collectors.groupingBy(NodeImage::rack, Collectors.counting()));
        return nodes.size() - byRack.values().stream().max(Long::compare).orElse(0L);
    }

    /// Internal topics have their state in the quorum.
    private List<TopicImage> topics() {
        return image.topics().stream()
                .filter(topic -> !topic.internal())
                .sorted(Comparator.comparing(TopicImage::name))
                .toList();
    }

    private PartitionRules rules(TopicImage topic) {
        return PartitionRules.of(topic.name(), image);
    }

    /// Returns text such as `2 topics (a, b)`, or empty if no topic matches.
    private Optional<String> describe(Predicate<TopicImage> filter) {
        var all = topics().stream().filter(filter).map(TopicImage::name).toList();
        if (all.isEmpty()) {
            return Optional.empty();
        }
        var names = visible.apply(all);
        var list = names.isEmpty() ? "" : " (%s)".formatted(NameLists.summary(names));
        return Optional.of(count(all.size(), "topic") + list);
    }

    private static String count(int count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }
}
