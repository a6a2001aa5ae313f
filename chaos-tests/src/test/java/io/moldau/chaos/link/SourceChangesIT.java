package io.moldau.chaos.link;

import static io.moldau.chaos.link.LinkedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.differential.KafkaNodes;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.Tier;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ElectLeadersOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Changes the source's topics so that a link cannot follow. Each change must be reported, and no
/// record after it may be appended to the old ones. The link is paused meanwhile, so the source's
/// logs have grown past the copies again when it next fetches.
@Tag(Tier.FULL)
@Timeout(600)
class SourceChangesIT {
    private static final int NODES = 3;
    private static final TopicPartition TRUNCATED = new TopicPartition("truncated", 0);
    private static final List<String> SETTINGS =
            List.of(
                    "auto.create.topics.enable=false",
                    "offsets.topic.num.partitions=1",
                    "min.insync.replicas=1",
                    "log.retention.check.interval.ms=200");

    private record Source(LinkedCluster cluster, IntConsumer kill, IntConsumer start) {}

    @Test
    void reportsTheChangesOfKafka39() throws Exception {
        var home =
                AcceptanceSupport.cleanDirectory(
                        AcceptanceSupport.workDirectory().resolve("link-changes-kafka"));
        var settings = new ArrayList<>(SETTINGS);
        settings.addAll(
                List.of(
                        "broker.session.timeout.ms=3000",
                        "broker.heartbeat.interval.ms=500",
                        "log.initial.task.delay.ms=0"));
        try (var nodes = KafkaNodes.launch("kafka-tools-3.9.1", home, NODES, settings, List.of())) {
            nodes.awaitServing();
            changeAndCheck(
                    "link-changes-from-kafka",
                    new Source(new LinkedCluster(nodes.bootstrap()), nodes::kill, nodes::restart));
        }
    }

    @Test
    void reportsTheChangesOfMoldau() throws Exception {
        try (var nodes =
                AcceptanceSupport.startCluster(
                        "link-changes-source", NODES, SETTINGS.toArray(String[]::new))) {
            changeAndCheck(
                    "link-changes-from-moldau",
                    new Source(
                            new LinkedCluster(nodes.bootstrap()),
                            id -> nodes.node(id).kill(),
                            id -> nodes.node(id).start()));
        }
    }

    private static void changeAndCheck(String name, Source source) throws Exception {
        var from = source.cluster();
        try (var nodes =
                        AcceptanceSupport.startCluster(
                                name,
                                2,
                                "auto.create.topics.enable=false",
                                "default.replication.factor=2");
                var admin = from.admin()) {
            // given
            var to = new LinkedCluster(nodes.bootstrap());
            eventually().until(() -> admin.describeCluster().nodes().get().size() == NODES);
            for (var topic : List.of("deleted", "recreated", "overtaken", "intact")) {
                createOnNode3(from, topic);
                from.produce(topic, "a", "b");
            }
            admin.createTopics(List.of(new NewTopic("truncated", Map.of(0, List.of(1, 2)))))
                    .all()
                    .get();
            from.produce("truncated", "a");
            to.run("link create old --from " + from.bootstrap());
            source.kill().accept(2);
            eventually().ignoreExceptions().until(() -> describeTruncated(admin).isr().size() == 1);
            from.produce("truncated", "lost");
            to.awaitValues("truncated", "0=a", "1=lost");
            to.run("link status old --wait");
            to.run("link pause old");

            // when
            electUncleanly(source, admin);
            var verified = to.run(1, "link verify old --topics truncated");
            from.produce("truncated", "x", "y");
            admin.deleteTopics(List.of("deleted", "recreated")).all().get();
            createOnNode3(from, "recreated");
            from.produce("recreated", "x", "y", "z");
            expireRecords(from, admin);
            from.produce("intact", "c");
            to.run("link resume old");

            // then
            to.awaitStatus(
                    "(?s)deleted: the topic was deleted in the source.*recreated: the topic was deleted and created again"
                            + ".*truncated: partition 0: the source's log was truncated to offset 1"
                            + ".*overtaken: the source deleted offsets 2 to 3 of partition 0");
            assertThat(verified).contains("differs at offset 1: only this cluster has a record");
            assertThat(metricsOf(nodes.adminUri(1)))
                    .contains("moldau_link_failed_topics{link=\"old\"} 3");
            to.awaitValues("intact", "0=a", "1=b", "2=c");
            to.awaitValues("overtaken", "4=e");
            assertThat(to.values("truncated")).containsExactly("0=a", "1=lost");
            assertThat(to.values("recreated")).containsExactly("0=a", "1=b");
            assertThat(to.values("deleted")).containsExactly("0=a", "1=b");
            assertThat(to.run(1, "link promote old --leave-source-open"))
                    .contains("have failed: deleted, recreated, truncated");
            copyAgainAndPromote(to);
        }
    }

    private static String metricsOf(URI admin) throws Exception {
        try (var in = admin.resolve("/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static void createOnNode3(LinkedCluster cluster, String topic) throws Exception {
        try (var admin = cluster.admin()) {
            admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(3))))).all().get();
        }
    }

    private static TopicPartitionInfo describeTruncated(Admin admin) throws Exception {
        return admin.describeTopics(List.of("truncated"))
                .allTopicNames()
                .get()
                .get("truncated")
                .partitions()
                .getFirst();
    }

    /// Makes node 2 the leader, which lacks the last record.
    private static void electUncleanly(Source source, Admin admin) {
        source.kill().accept(1);
        source.start().accept(2);
        eventually()
                .ignoreExceptions()
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> {
                    admin.electLeaders(
                                    ElectionType.UNCLEAN,
                                    Set.of(TRUNCATED),
                                    new ElectLeadersOptions().timeoutMs(5_000))
                            .partitions()
                            .get();
                    return describeTruncated(admin).leader().id() == 2;
                });
    }

    /// Lets retention delete two records that were not copied, and then adds one that stays.
    private static void expireRecords(LinkedCluster from, Admin admin) throws Exception {
        var partition = new TopicPartition("overtaken", 0);
        from.produce("overtaken", "c", "d");
        setRetention(admin, "1");
        eventually()
                .until(() ->
                        admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                                        .partitionResult(partition)
                                        .get()
                                        .offset()
                                == 4);
        setRetention(admin, "-1");
        try (var producer = from.producer()) {
            // Its timestamp keeps the record even if the broker has not applied the new setting
            // yet.
            long soonMs = System.currentTimeMillis() + Duration.ofMinutes(10).toMillis();
            producer.send(new ProducerRecord<>("overtaken", 0, soonMs, null, "e")).get();
        }
    }

    private static void setRetention(Admin admin, String ms) throws Exception {
        var change =
                new AlterConfigOp(new ConfigEntry("retention.ms", ms), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(
                        Map.of(
                                new ConfigResource(ConfigResource.Type.TOPIC, "overtaken"),
                                List.of(change)))
                .all()
                .get();
    }

    /// Follows the remedy that the status gives.
    private static void copyAgainAndPromote(LinkedCluster to) throws Exception {
        try (var admin = to.admin()) {
            admin.deleteTopics(List.of("deleted", "recreated", "truncated")).all().get();
        }
        assertThat(to.run("link promote old --leave-source-open"))
                .contains("overtaken: the source deleted offsets 2 to 3");
        assertThat(to.values("truncated")).containsExactly("0=a", "1=x", "2=y");
        assertThat(to.values("recreated")).containsExactly("0=x", "1=y", "2=z");
        to.produce("overtaken", "f");
        assertThat(to.values("overtaken")).containsExactly("4=e", "5=f");
    }
}
