package io.moldau.chaos.link;

import static io.moldau.chaos.link.LinkedCluster.allow;
import static io.moldau.chaos.link.LinkedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.differential.KafkaNodes;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.Tier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/// Tests that a migration from three Kafka nodes succeeds only if nothing is missing. The tests
/// share Kafka; each has a Moldau node and a topic of its own. `-Dmoldau.link.kafka` selects
/// Kafka's jars.
@Tag(Tier.FULL)
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LinkCompletenessIT {
    private static final String PROMOTE = "link promote old --leave-source-open --idle 0";
    private static final String FINISH = "link reverse old --finish";
    private static final String AUTHORIZER =
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";
    private static final String SUPER_USERS = "super.users=User:ANONYMOUS";
    private static final String LOGIN =
            "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final int NODES = 3;
    private static final List<String> SETTINGS =
            List.of(
                    AUTHORIZER,
                    SUPER_USERS,
                    "log.dirs=data,second",
                    "min.insync.replicas=2",
                    "offsets.topic.replication.factor=1",
                    "offsets.topic.num.partitions=3",
                    "auto.create.topics.enable=false",
                    "socket.request.max.bytes=20000000",
                    "sasl.enabled.mechanisms=PLAIN",
                    "listener.name.sasl_plaintext.plain.sasl.jaas.config="
                            + LOGIN
                            + "user_link=\"secret\";");

    private final Path home =
            AcceptanceSupport.cleanDirectory(
                    AcceptanceSupport.workDirectory().resolve("link-completeness-kafka"));
    private final List<Integer> saslPorts =
            Stream.generate(AcceptanceSupport::freePort).limit(NODES).toList();
    private KafkaNodes kafkaNodes;
    private LinkedCluster kafka;
    private Admin admin;
    private BrokerProcess broker;
    private LinkedCluster moldau;
    private String topic;

    @BeforeAll
    void startKafka() {
        kafkaNodes =
                KafkaNodes.launch(
                        System.getProperty("moldau.link.kafka", KafkaNodes.JARS),
                        home,
                        NODES,
                        SETTINGS,
                        saslPorts);
        kafkaNodes.awaitServing();
        kafka = new LinkedCluster(kafkaNodes.bootstrap());
        admin = kafka.admin();
        awaitBrokers(NODES);
    }

    @AfterAll
    void stopKafka() {
        try (var _ = kafkaNodes) {
            if (admin != null) {
                admin.close(Duration.ZERO);
            }
        }
    }

    @BeforeEach
    void startMoldau(TestInfo test) {
        topic = test.getTestMethod().orElseThrow().getName();
        broker =
                AcceptanceSupport.startBroker(
                        "link-" + topic,
                        AUTHORIZER,
                        SUPER_USERS,
                        "auto.create.topics.enable=false",
                        "offsets.retention.minutes=1",
                        "offsets.retention.check.interval.ms=500");
        moldau = new LinkedCluster(broker.bootstrap());
    }

    @AfterEach
    void restoreKafka() throws Exception {
        broker.close();
        if (!kafkaNodes.process(NODES).isAlive()) {
            startLastBroker();
        }
        admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
    }

    private void awaitBrokers(int count) {
        eventually()
                .ignoreExceptions()
                .until(() -> admin.describeCluster().nodes().get().size() == count);
    }

    private void stopLastBroker() {
        kafkaNodes.kill(NODES);
        awaitBrokers(NODES - 1);
    }

    private void startLastBroker() {
        kafkaNodes.restart(NODES);
        kafkaNodes.awaitServing();
        awaitBrokers(NODES);
    }

    /// Creates a topic with three records.
    private void createTopic(String name, Integer... replicas) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, Map.of(0, List.of(replicas))))).all().get();
        kafka.produce(name, "a", "b", "c");
    }

    private void link() {
        moldau.run("link create old --topics %s.* --from %s".formatted(topic, kafka.bootstrap()));
        moldau.run("link status old --wait");
    }

    @Test
    void recordsAboveTheHighWatermarkStopThePromotion() throws Exception {
        createTopic(topic, 1, NODES);
        link();
        stopLastBroker();
        try (var producer = kafka.producer("acks", "1")) {
            for (int i = 0; i < 100; i++) {
                producer.send(new ProducerRecord<>(topic, "x")).get();
            }
        }

        // One node cannot have two replicas, and the stopped broker is also a coordinator.
        var output = moldau.run(1, PROMOTE + " --accept settings,offsets");

        assertThat(output)
                .contains(
                        "ends at offset 3 here and at 103 in the source",
                        "replication factor is 1 here");
        startLastBroker();
        eventually().until(() -> moldau.values(topic).size() == 103);
        moldau.run(PROMOTE + " --accept settings");
    }

    @Test
    void pausedCopyIsNotVerified() throws Exception {
        createTopic(topic, 1);
        link();
        moldau.run("link pause old");
        eventually()
                .until(() -> {
                    kafka.produce(topic, "later");
                    return moldau.run("link status old").contains(" behind");
                });
        kafka.produce(topic, "missing");

        var command =
                new ProcessBuilder(
                        AcceptanceSupport.executable().toString(),
                        "link",
                        "verify",
                        "old",
                        "-b",
                        moldau.bootstrap());
        command.environment().put("JAVA_HOME", System.getProperty("java.home"));
        var process = command.redirectErrorStream(true).start();

        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .doesNotContain("same records")
                .contains("differ in: end-offsets");
        assertThat(process.waitFor()).isEqualTo(1);
    }

    @Test
    void recordsThatWereNotWrittenBackStopTheReturn() throws Exception {
        createTopic(topic, 1);
        link();
        moldau.run(PROMOTE);
        moldau.produce(topic, "d", "e", "f");
        moldau.deleteRecords(topic, 5);
        moldau.run("link reverse old");

        var output = moldau.run(1, FINISH);

        assertThat(output).contains("deleted offsets 3 to 4 of partition 0");
        assertThat(moldau.run("link status old --format json")).contains("\"lostRecords\":2");
        moldau.run(FINISH + " --accept records");
        assertThat(kafka.values(topic)).containsExactly("0=a", "1=b", "2=c", "5=f");
    }

    @Test
    void hiddenGroupsAndTopicsStopThePromotion() throws Exception {
        createTopic(topic, 1);
        kafka.commit(topic, topic, 2);
        kafka.setAcl(allow("link", AclOperation.ALL, ResourceType.TOPIC, topic), true);
        var settings =
                Files.write(
                        home.resolve("source.properties"),
                        List.of(
                                "security.protocol=SASL_PLAINTEXT",
                                "sasl.mechanism=PLAIN",
                                "sasl.jaas.config="
                                        + LOGIN
                                        + "username=\"link\" password=\"secret\";"));
        var created =
                moldau.run(
                        "link create old --skip acls,quotas --from 127.0.0.1:%s --source-config %s"
                                .formatted(saslPorts.getFirst(), settings));
        var status = moldau.run("link status old --wait");

        var output = moldau.run(1, PROMOTE);

        assertThat(List.of(created, status, output, moldau.run(11, "link verify old --wait 0")))
                .allSatisfy(text ->
                        assertThat(text)
                                .contains("lists only the groups that the link may describe"));
        assertThat(output)
                .contains(
                        "lists only the topics",
                        "--accept topics:unchecked:permission,",
                        "offsets:unchecked:cluster-permission",
                        "users:unchecked:all");
    }

    @Test
    void resetOfAGroupThatNeverMovedSurvivesTheReturn() throws Exception {
        createTopic(topic, 1);
        kafka.commit(topic, topic, 3);
        link();
        moldau.run(PROMOTE);
        moldau.run("link reverse old");
        kafka.commit(topic, topic, 1);

        moldau.run(FINISH);

        assertThat(kafka.committed(topic, topic)).isEqualTo(1);
    }

    @Test
    void groupsWithoutACoordinatorStopThePromotion() throws Exception {
        createTopic(topic, 1);
        var groups = List.of("a", "b", "c"); // One in each partition of __consumer_offsets.
        for (var group : groups) {
            kafka.commit(group, topic, 2);
        }
        stopLastBroker();
        link();

        var output = moldau.run(1, PROMOTE);

        assertThat(output).contains("__consumer_offsets that have no leader");
        startLastBroker();
        moldau.run(PROMOTE);
        for (var group : groups) {
            assertThat(moldau.committed(group, topic)).isEqualTo(2);
        }
    }

    @Test
    void retentionOfAnOffsetStartsAtThePromotion() throws Exception {
        createTopic(topic, 1);
        kafka.commit(topic, topic, 2);
        link();
        eventually().until(() -> moldau.committed(topic, topic) == 2);
        moldau.commit("later", topic, 1);

        moldau.run("link promote old --leave-source-open --idle 15");

        eventually().until(() -> moldau.committed("later", topic) == -1);
        assertThat(moldau.committed(topic, topic)).isEqualTo(2);
    }

    @Test
    void promotedApplicationKeepsItsAccess() throws Exception {
        var moved = topic + ".moved";
        var stayed = topic + ".stayed";
        createTopic(moved, 1);
        createTopic(stayed, 1);
        var forTopic = allow("ann", AclOperation.READ, ResourceType.TOPIC, moved);
        var forGroup = allow("ann", AclOperation.READ, ResourceType.GROUP, "billing");
        var forOther = allow("bob", AclOperation.READ, ResourceType.TOPIC, stayed);
        for (var acl : List.of(forTopic, forGroup, forOther)) {
            kafka.setAcl(acl, true);
        }
        link();
        moldau.run(PROMOTE + " --topics " + moved);

        kafka.setAcl(
                new AclBinding(
                        forTopic.pattern(),
                        new AccessControlEntry(
                                "User:*", "*", AclOperation.ALL, AclPermissionType.DENY)),
                true);
        for (var acl : List.of(forTopic, forGroup, forOther)) {
            kafka.setAcl(acl, false);
        }
        eventually().until(() -> !moldau.acls().contains(forOther));
        moldau.run(PROMOTE);

        assertThat(moldau.acls()).containsExactlyInAnyOrder(forTopic, forGroup);
    }

    private AclBinding linkWithAnAcl() throws Exception {
        createTopic(topic, 1);
        var acl = allow("ann", AclOperation.READ, ResourceType.TOPIC, topic);
        kafka.setAcl(acl, true);
        link();
        eventually().until(() -> moldau.acls().contains(acl));
        return acl;
    }

    @Test
    void rehearsalLeavesNoAcls() throws Exception {
        var acl = linkWithAnAcl();
        moldau.run("link delete old --delete-topics");
        kafka.setAcl(acl, false);
        link();

        moldau.run(PROMOTE);

        assertThat(moldau.acls()).isEmpty();
    }

    @Test
    void revokedAclOfAPromotedRehearsalStopsThePromotion() throws Exception {
        var acl = linkWithAnAcl();
        moldau.run(PROMOTE);
        moldau.run("link delete old");
        try (var local = moldau.admin()) {
            local.deleteTopics(List.of(topic)).all().get();
        }
        kafka.setAcl(acl, false);
        var create = "link create old --topics %s.* --from %s".formatted(topic, kafka.bootstrap());
        assertThat(moldau.run(1, create)).contains("User:ann could read");
        moldau.run(create + " --allow-weaker-protection");
        moldau.run("link status old --wait");

        var output = moldau.run(1, PROMOTE);

        assertThat(output).contains("only this cluster has ALLOW READ for User:ann");
    }

    @Test
    void copiesTheMinimumIsrOfTheBrokers() throws Exception {
        createTopic(topic, 1);
        link();

        moldau.run(PROMOTE);

        assertThat(moldau.setting(topic, "min.insync.replicas")).isEqualTo("2");
    }

    @Test
    void stopsAtADefaultOnWhichTheBrokersDisagree() throws Exception {
        createTopic(topic, 1);
        alterRetentionOfBroker(AlterConfigOp.OpType.SET);
        try {
            link();

            var output = moldau.run(1, PROMOTE);

            assertThat(output).contains("different defaults for retention.ms");
        } finally {
            alterRetentionOfBroker(AlterConfigOp.OpType.DELETE);
        }
    }

    private void alterRetentionOfBroker(AlterConfigOp.OpType type) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.BROKER, "2");
        var change = new AlterConfigOp(new ConfigEntry("log.retention.ms", "3600000"), type);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
    }

    @Test
    void copiesAPartitionThatMovedBetweenDirectories() throws Exception {
        createTopic(topic, 2);
        // The reassignment starts a leader epoch without records.
        admin.alterPartitionReassignments(
                        Map.of(
                                new TopicPartition(topic, 0),
                                Optional.of(new NewPartitionReassignment(List.of(1)))))
                .all()
                .get();
        eventually()
                .until(() -> admin.listPartitionReassignments().reassignments().get().isEmpty());
        kafka.awaitValues(topic, "0=a", "1=b", "2=c");
        var node = home.resolve("node-1").toRealPath();
        var other =
                node.resolve(
                        Files.exists(node.resolve("data/" + topic + "-0")) ? "second" : "data");
        admin.alterReplicaLogDirs(Map.of(new TopicPartitionReplica(topic, 0, 1), other.toString()))
                .all()
                .get();
        eventually().until(() -> Files.exists(other.resolve(topic + "-0")));

        link();
        moldau.run(PROMOTE);
        moldau.run("link reverse old");
        moldau.produce(topic, "d");
        moldau.run(FINISH);

        assertThat(moldau.values(topic))
                .containsExactly("0=a", "1=b", "2=c", "3=d")
                .isEqualTo(kafka.values(topic));
    }

    @Test
    void writesLargeRecordsBackInSeveralRequests() throws Exception {
        var assignment =
                IntStream.range(0, 6)
                        .boxed()
                        .collect(Collectors.toMap(index -> index, _ -> List.of(1)));
        admin.createTopics(
                        List.of(
                                new NewTopic(topic, assignment)
                                        .configs(Map.of("max.message.bytes", "9000000"))))
                .all()
                .get();
        kafka.produce(topic, "a");
        link();
        moldau.run(PROMOTE);
        try (var producer = moldau.producer("max.request.size", "9000000")) {
            for (int partition : assignment.keySet()) {
                producer.send(new ProducerRecord<>(topic, partition, null, "x".repeat(8_000_000)))
                        .get();
            }
        }

        moldau.run("link reverse old");
        moldau.run(FINISH);

        assertThat(kafka.read(topic).size()).isEqualTo(assignment.size() + 1);
        assertThat(
                        Files.readString(home.resolve("node-1/server.log"))
                                .contains("InvalidReceiveException"))
                .as("Kafka rejected a request's size")
                .isFalse();
    }

    @Test
    void namesTheTimestampLimitOfTheSource() throws Exception {
        var limit = "message.timestamp.before.max.ms";
        createTopic(topic, 1);
        kafka.set(topic, limit, "3600000");
        link();
        moldau.run(PROMOTE);
        try (var producer = moldau.producer()) {
            producer.send(
                            new ProducerRecord<>(
                                    topic, 0, System.currentTimeMillis() - 600_000, null, "d"))
                    .get();
        }
        kafka.set(topic, limit, "1000"); // As if the record had aged during a pause.

        var output = moldau.run(1, "link reverse old");

        assertThat(moldau.run(1, "link status old --wait")).contains("raise the topic's " + limit);
        assertThat(output)
                .contains("raise the topic's " + limit, "raise %s there".formatted(limit));
        kafka.set(topic, limit, "86400000");
        moldau.run("link resume old");
        moldau.run(FINISH);
    }
}
