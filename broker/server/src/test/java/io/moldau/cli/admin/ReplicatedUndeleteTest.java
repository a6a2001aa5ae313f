package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.InProcessNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Restores topics with three replicas and a retention of a day, after two hours in the trash.
class ReplicatedUndeleteTest {
    private static final InProcessNodes NODES = new InProcessNodes();

    @BeforeAll
    static void trashTopics(@TempDir Path data) throws Exception {
        NODES.startAll(
                3,
                id -> {
                    var settings = new HashMap<>(NODES.joinSettings(id, 3));
                    settings.put("log.dirs", data.resolve("node" + id).toString());
                    settings.put("topic.trash.retention.ms", "864000000");
                    return settings;
                });
        await().until(() -> NODES.areReady(3));
        trash("young", 1, Map.of());
        trash("read", 22, Map.of("billing", 1L, "shipping", 2L));
        trash("unread", 22, Map.of("billing", 0L, "shipping", 2L));
        trash("groupless", 22, Map.of());
        NODES.advanceClock(Duration.ofHours(2));
    }

    @AfterAll
    static void stop() {
        NODES.close();
    }

    /// The topic has two segments with one record each, of which the second is new.
    private static void trash(String topic, int firstAgeHours, Map<String, Long> offsets)
            throws Exception {
        NODES.commands()
                .run(
                        "topics create %s --replication-factor 3 -c retention.ms=86400000 -c segment.bytes=1048576"
                                .formatted(topic));
        long firstMs = System.currentTimeMillis() - Duration.ofHours(firstAgeHours).toMillis();
        var value = "x".repeat(600_000);
        try (var producer = NODES.clients().producer()) {
            producer.send(new ProducerRecord<>(topic, 0, firstMs, "key", value)).get();
            producer.send(new ProducerRecord<>(topic, "key", value)).get();
        }
        for (var offset : offsets.entrySet()) {
            NODES.clients()
                    .commit(offset.getKey(), new TopicPartition(topic, 0), offset.getValue());
        }
        NODES.commands().run("topics delete " + topic);
    }

    private static void undelete(String topic) throws Exception {
        var request = new NewTopic(topic, -1, (short) -1).configs(Map.of("undelete", "true"));
        try (var admin = NODES.clients().admin()) {
            admin.createTopics(List.of(request)).all().get();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"young", "read"})
    void noChoiceIsNeededIfNoUnreadRecordExpires(String topic) {
        // A replica enters the trash after the deletion has been confirmed.
        await().ignoreExceptions().untilAsserted(() -> undelete(topic));

        assertThat(NODES.node(1).image().topic(topic).partitions().getFirst().replicas())
                .hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"unread", "groupless"})
    void choiceIsNeededIfAnUnreadRecordExpires(String topic) {
        assertThatThrownBy(() -> undelete(topic)).hasMessageContaining("--expired keep");
    }
}
