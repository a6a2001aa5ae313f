package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.cli.TestCommands;
import io.moldau.cli.common.CliSession;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Restores topics whose records have aged in the trash.
class ExpiringUndeleteTest {
    private static final String ONE_DAY = "retention.ms=86400000";

    @TempDir Path data;
    private final InProcessNodes nodes = new InProcessNodes();

    @BeforeEach
    void start() {
        nodes.start(
                1,
                Map.of(
                        "log.dirs", data.toString(),
                        "log.retention.check.interval.ms", "50",
                        "topic.trash.retention.ms", "864000000"));
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private void trash(String topic, String setting) throws Exception {
        nodes.commands().run("topics create %s -c %s".formatted(topic, setting));
        try (var producer = nodes.clients().producer()) {
            producer.send(new ProducerRecord<>(topic, "key", "value")).get();
        }
        nodes.commands().run("topics delete " + topic);
    }

    private long startOffset(String topic) throws Exception {
        var partition = new TopicPartition(topic, 0);
        try (var admin = nodes.clients().admin()) {
            return admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                    .partitionResult(partition)
                    .get()
                    .offset();
        }
    }

    @ParameterizedTest
    @CsvSource({"23, '', may delete", "48, '', deletes all", "48, ' --dry-run', deletes all"})
    void topicStaysInTheTrashWithoutAChoice(int hours, String option, String effect)
            throws Exception {
        trash("orders", ONE_DAY);
        nodes.advanceClock(Duration.ofHours(hours));

        var output = new ByteArrayOutputStream();
        var stream = TestCommands.printingTo(output);
        var session = new CliSession(InputStream.nullInputStream(), stream, stream, false);

        int status = nodes.commands().status(session, "topics undelete orders" + option);

        stream.flush();
        assertThat(status).isEqualTo(1);
        assertThat(output.toString(StandardCharsets.UTF_8))
                .contains(effect, "--expired keep", "--expired delete");
        assertThat(nodes.node(1).image().trash().named("orders")).hasSize(1);
    }

    @Test
    void noChoiceIsNeededIfTheGroupHasReadAllRecords() throws Exception {
        nodes.commands().run("topics create orders -c " + ONE_DAY);
        try (var producer = nodes.clients().producer()) {
            producer.send(new ProducerRecord<>("orders", "key", "value")).get();
        }
        nodes.clients().commit("billing", new TopicPartition("orders", 0), 1);
        nodes.commands().run("topics delete orders");
        nodes.advanceClock(Duration.ofDays(2));

        await().untilAsserted(() -> nodes.commands().run("topics undelete orders"));

        assertThat(nodes.node(1).image().topic("orders")).isNotNull();
    }

    @Test
    void recordsAreKeptOrDeletedAsChosen() throws Exception {
        trash("kept", ONE_DAY);
        trash("deleted", ONE_DAY);
        nodes.advanceClock(Duration.ofDays(2));

        nodes.commands().run("topics undelete kept --expired keep");
        assertThat(startOffset("kept")).isZero();
        nodes.commands().run("topics undelete deleted --expired delete");

        await().until(() -> startOffset("deleted") == 1);
        assertThat(startOffset("kept")).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "0, " + ONE_DAY,
        "20, " + ONE_DAY,
        "48, retention.ms=-1",
        "200, cleanup.policy=compact"
    })
    void noChoiceIsNeededIfNoRecordHasExpiredInTheTrash(int hours, String setting)
            throws Exception {
        trash("orders", setting);
        nodes.advanceClock(Duration.ofHours(hours));

        // The log enters the trash after the deletion has been confirmed.
        await().untilAsserted(() -> nodes.commands().run("topics undelete orders"));

        assertThat(startOffset("orders")).isZero();
    }
}
