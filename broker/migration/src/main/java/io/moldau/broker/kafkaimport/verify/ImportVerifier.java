package io.moldau.broker.kafkaimport.verify;

import io.moldau.broker.kafkaimport.ImportException;
import io.moldau.broker.kafkaimport.ImportPlan;
import io.moldau.broker.link.report.Comparisons;
import io.moldau.broker.link.report.Findings;
import io.moldau.metadata.ImportEntry;
import io.moldau.metadata.TopicImage;
import io.moldau.proto.link.Comparison;
import io.moldau.proto.link.Subject;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.NullMarked;

/// Checks that a cluster has what one Kafka node's files have. It changes neither. Blocks.
@NullMarked
public final class ImportVerifier {
    private interface Step {
        void run(Findings findings) throws ExecutionException, InterruptedException, IOException;
    }

    private final ImportPlan plan;
    private final Admin admin;
    private final Comparison.Builder report;

    /// Kafka's topics that the cluster has too, by name.
    private final Map<String, TopicImage> topics = new TreeMap<>();

    private ImportVerifier(ImportPlan plan, Admin admin) {
        this.plan = plan;
        this.admin = admin;
        this.report =
                Comparisons.begin(plan.entries(ImportEntry.Topic.class).size(), plan.readAtMs());
    }

    /// @param consumer must read uncommitted records
    /// @throws ImportException if the cluster was not imported from this Kafka cluster
    public static Comparison compare(
            ImportPlan plan, Admin admin, Consumer<byte[], byte[]> consumer)
            throws ExecutionException, InterruptedException, IOException {
        var clusterId = admin.describeCluster().clusterId().get();
        if (!plan.node().clusterId().equals(clusterId)) {
            throw new ImportException(
                    "the directories belong to the cluster %s, but the address to %s: name a node that was imported from them with --bootstrap-server"
                            .formatted(plan.node().clusterId(), clusterId));
        }
        return new ImportVerifier(plan, admin).compare(consumer);
    }

    private Comparison compare(Consumer<byte[], byte[]> consumer)
            throws ExecutionException, InterruptedException, IOException {
        compareTopics(new Findings(report, Subject.TOPICS));
        var state = new StateComparison(plan, admin, topics);
        check(Subject.SETTINGS, state::compareSettings);
        check(Subject.OFFSETS, state::compareOffsets);
        check(Subject.ACLS, state::compareAcls);
        check(Subject.QUOTAS, state::compareQuotas);
        check(Subject.USERS, state::compareUsers);
        new Findings(report, Subject.SCHEMAS).skip(Comparisons.NO_REGISTRY);
        var ends = new Findings(report, Subject.END_OFFSETS);
        for (var replica : plan.replicas()) {
            var topic = topics.get(replica.topic());
            if (topic != null && replica.belongsTo(topic, plan.node().nodeId())) {
                boolean isLeader =
                        topic.partitions().get(replica.partition().partition()).leader()
                                == plan.node().nodeId();
                check(
                        Subject.RECORDS,
                        records ->
                                new ReplicaComparison(replica, isLeader, consumer)
                                        .run(records, ends));
            }
        }
        new Findings(report, Subject.TRANSACTIONS)
                .skip("records are compared whatever the outcome of their transactions");
        return report.build();
    }

    private void check(Subject subject, Step step) throws InterruptedException, IOException {
        var findings = new Findings(report, subject);
        try {
            step.run(findings);
        } catch (ExecutionException | KafkaException e) {
            findings.unchecked("all", String.valueOf(e.getMessage()));
        }
    }

    private void compareTopics(Findings findings) throws ExecutionException, InterruptedException {
        var all =
                plan.entries(ImportEntry.Topic.class).stream()
                        .map(ImportEntry.Topic::topic)
                        .filter(topic -> !Topic.isInternal(topic.name()))
                        .toList();
        var descriptions =
                admin.describeTopics(all.stream().map(TopicImage::name).toList()).topicNameValues();
        for (var topic : all) {
            var name = topic.name();
            findings.compared();
            try {
                var here = Objects.requireNonNull(descriptions.get(name)).get();
                if (!here.topicId().equals(topic.id())) {
                    findings.differs("recreated", name, name + " has another topic ID here");
                } else if (here.partitions().size() != topic.partitions().size()) {
                    findings.differs(
                            "partitions",
                            name,
                            "%s has %s partitions here and %s in Kafka"
                                    .formatted(
                                            name,
                                            here.partitions().size(),
                                            topic.partitions().size()));
                } else {
                    topics.put(name, topic);
                }
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
                    throw e;
                }
                findings.differs("deleted", name, name + " does not exist in this cluster");
            }
        }
    }
}
