package io.moldau.broker.app;

import static io.moldau.broker.app.TestNodes.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The only replica of a partition returns with 10 of its 20 records, which two groups had read.
class ShortenedLogTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    enum Cause {
        POWER_FAILURE,
        TRUNCATED_SEGMENT,
        OLDER_COPY
    }

    @TempDir Path root;
    @AutoClose private final InProcessNodes nodes = new InProcessNodes();

    private static List<String> values(int from, int to) {
        return IntStream.range(from, to).mapToObj(number -> "record-" + (100 + number)).toList();
    }

    private void send(List<String> values) throws Exception {
        try (var producer = nodes.clients().producer()) {
            for (var value : values) {
                producer.send(new ProducerRecord<>("orders", value)).get();
            }
        }
    }

    private void loseRecords(Cause cause) throws Exception {
        var logs = root.resolve("logs");
        if (cause == Cause.OLDER_COPY) {
            DataFixture.copy(root.resolve("copy"), logs);
            return;
        }
        if (cause == Cause.POWER_FAILURE) {
            Files.delete(root.resolve("metadata/boot.id"));
            try (var files =
                    Files.newDirectoryStream(logs, "{.kafka_cleanshutdown,recovery-point-*}")) {
                for (var file : files) {
                    Files.delete(file);
                }
            }
        }
        try (var segment =
                FileChannel.open(
                        logs.resolve("orders-0/00000000000000000000.log"),
                        StandardOpenOption.WRITE)) {
            segment.truncate(segment.size() / 2);
        }
    }

    @ParameterizedTest
    @EnumSource
    void groupsSkipNoNewRecordAndTheClusterWarns(Cause cause) throws Exception {
        // given
        nodes.startAll(
                1,
                _ ->
                        DataFixture.settings(
                                Map.of("metadata.log.dir", root.resolve("metadata").toString()),
                                root.resolve("logs")));
        nodes.clients()
                .createTopic(
                        new NewTopic("orders", 1, (short) 1)
                                .configs(Map.of("write.caching", "true")));
        send(values(0, 10));
        nodes.stop(1);
        DataFixture.copy(root.resolve("logs"), root.resolve("copy"));
        nodes.start(1);
        send(values(10, 20));
        nodes.clients().commit("classic", ORDERS, 20);
        try (var admin = nodes.clients().admin()) {
            admin.alterShareGroupOffsets("share", Map.of(ORDERS, 20L)).all().get();
        }
        nodes.stop(1);

        // when
        loseRecords(cause);
        nodes.start(1);
        var added = values(100, 115);
        send(added);

        // then
        try (var consumer = nodes.clients().with("group.id", "classic").consumer()) {
            consumer.assign(List.of(ORDERS));
            var received = new ArrayList<String>();
            await().atMost(TIMEOUT)
                    .pollInSameThread()
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(100))
                                .forEach(record -> received.add(record.value()));
                        return received.contains(added.getLast());
                    });
            assertThat(received).isEqualTo(added);
        }
        var topicId = nodes.node(1).image().topic("orders").id();
        var share = nodes.node(1).image().shareGroups().group("share");
        assertThat(share.partitions(topicId).get(0).startOffset()).isEqualTo(10);
        assertThat(nodes.commands().output("cluster", "health"))
                .contains("lost-records", "orders-0 from offset 10");
    }
}
