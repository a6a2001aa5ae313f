package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.cli.CommandResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The user `guest` may alter the cluster and use the topics `mine-…`, and must not get the records
/// of other topics from the broker.
class CopyPermissionsTest {
    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        var settings = new HashMap<>(TestNodes.SECURED);
        settings.put(
                "remote.storage.url",
                Files.createDirectory(directory.resolve("store")).toUri().toString());
        settings.put(
                "backup.key.file",
                Files.writeString(directory.resolve("key"), "a".repeat(32)).toString());
        settings.put("offsets.topic.num.partitions", "1");
        settings.put("topic.trash.retention.ms", "3600000");
        nodes = TestNodes.withApi(directory, 1, settings);
        admin = nodes.clients().admin();
        allow("--operation Alter --cluster");
        allow("--operation All --topic mine- --prefixed");
    }

    @AfterAll
    static void stop() {
        admin.close();
        nodes.close();
    }

    private static CommandResult run(String user, String line) throws Exception {
        var settings =
                List.of(
                        "security.protocol=SASL_PLAINTEXT",
                        "sasl.mechanism=SCRAM-SHA-512",
                        "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username=%s password=\"%s\";"
                                .formatted(user, TestNodes.PASSWORD));
        var file = Files.write(directory.resolve(user), settings);
        return CommandResult.of(
                "%s --command-config %s -b %s".formatted(line, file, nodes.bootstrap()));
    }

    private static void allow(String options) throws Exception {
        run("root", "acls allow --principal guest " + options).assertSuccess();
    }

    private static void assertRejected(String line, String reason) throws Exception {
        var result = run("guest", line);
        assertThat(result.status()).as(result.text()).isNotZero();
        assertThat(result.text()).containsIgnoringCase(reason);
    }

    @Test
    void aRestoreNeedsReadOnTheSourceAndCreateOnTheCopy() throws Exception {
        run("root", "topics create salaries").assertSuccess();
        run("root", "backup create --topic salaries").assertSuccess();
        var restore = "backup restore --topic salaries --as ";

        assertRejected(restore + "mine-salaries", "Read on the topic salaries.");
        assertRejected(restore + "mine-salaries --dry-run", "Read on the topic salaries");
        allow("--operation Read --topic salaries");
        assertRejected(
                restore + "theirs",
                "needs the operation Create on the new topic theirs or on the cluster.");
        run("guest", restore + "mine-salaries").assertSuccess();
    }

    @Test
    void aRestoreStopsAtANameThatMoreUsersMayRead() throws Exception {
        run("root", "topics create pensions").assertSuccess();
        run("root", "backup create --topic pensions").assertSuccess();
        var restore = "backup restore --topic pensions --as mine-pensions";

        var result = run("root", restore);

        assertThat(result.status()).isNotZero();
        assertThat(result.text()).contains("User:guest could read mine-pensions");
        run("root", restore + " --allow-weaker-protection").assertSuccess();
    }

    @Test
    void aRestoreStopsInAClusterWithoutAnAuthorizer(@TempDir Path other) throws Exception {
        run("root", "topics create bonuses").assertSuccess();
        run("root", "backup create --topic bonuses").assertSuccess();
        var settings =
                Map.of(
                        "remote.storage.url",
                        directory.resolve("store").toUri().toString(),
                        "backup.key.file",
                        directory.resolve("key").toString());
        try (var open = TestNodes.withApi(other, 1, settings)) {
            var restore =
                    "backup restore --topic bonuses --source-cluster %s -b %s"
                            .formatted(nodes.node(1).image().clusterId(), open.bootstrap());

            var result = CommandResult.of(restore);

            assertThat(result.status()).isNotZero();
            assertThat(result.text()).contains("no authorizer", "--allow-weaker-protection");
        }
    }

    @Test
    void aTopicInTheTrashCannotReturnUnderAnotherName() throws Exception {
        var id =
                admin.createTopics(List.of(new NewTopic("old", 1, (short) 1))).topicId("old").get();
        admin.deleteTopics(List.of("old")).all().get();

        assertRejected("topics create mine-old --config undelete=" + id, "not in the trash");
    }

    @Test
    void copiesInDeadLettersNeedReadOnTheTopicsOfTheGroup() throws Exception {
        run("root", "topics create jobs").assertSuccess();
        for (var topic : List.of("dlq.theirs", "dlq.mine")) {
            run(
                            "root",
                            "topics create %s --config errors.deadletterqueue.group.enable=true"
                                    .formatted(topic))
                    .assertSuccess();
        }
        try (var member = nodes.clients().with("group.id", "workers").shareConsumer()) {
            member.subscribe(List.of("jobs"));
            await().atMost(Duration.ofSeconds(60))
                    .pollInSameThread()
                    .until(() -> {
                        member.poll(Duration.ofMillis(20));
                        return run("root", "groups describe workers").text().contains("jobs");
                    });
            allow("--operation AlterConfigs --group workers");
            var set = "configs set group workers errors.deadletterqueue.";
            // A concurrent request could set the topic.
            assertRejected(set + "copy.record.enable=true", "authoriz");
            run("guest", set + "topic.name=dlq.theirs").assertSuccess();

            assertRejected(set + "copy.record.enable=true", "authoriz");
            // Settings are trimmed of control characters.
            assertRejected(set + "copy.record.enable=true\u0001", "authoriz");
            run("root", set + "copy.record.enable=true").assertSuccess();
            assertRejected(set + "topic.name=dlq.mine", "authoriz");
            run("guest", "configs set group workers share.isolation.level=read_committed")
                    .assertSuccess();
            allow("--operation Read --topic jobs");
            run("guest", set + "topic.name=dlq.mine").assertSuccess();
        }
    }

    @Test
    void theAgeOfAnUnreadRecordNeedsReadOnItsTopic() throws Exception {
        run("root", "topics create wages -p 1").assertSuccess();
        try (var producer = nodes.clients().producer()) {
            producer.send(new ProducerRecord<>("wages", "one")).get();
        }
        admin.alterConsumerGroupOffsets(
                        "payroll", Map.of(new TopicPartition("wages", 0), new OffsetAndMetadata(0)))
                .all()
                .get();
        allow("--operation Describe --topic wages");
        allow("--operation Describe --group payroll");

        var result = run("guest", "groups describe payroll");

        assertThat(result.status()).as(result.text()).isZero();
        assertThat(result.text()).contains("needs the operation Read on wages.");
    }
}
