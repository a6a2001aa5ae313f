package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.admin.resource.ApiTestClient;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.CommandResult;
import io.moldau.cli.common.GroupOffsets;
import io.moldau.cli.common.OfflinePartitions;
import io.moldau.cli.common.OffsetLookups;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A command that handles many topics or groups does not connect or send a Kafka request for each.
class ManyObjectsTest {
    private static final int COUNT = 40;
    private static final long HOUR_MS = Duration.ofHours(1).toMillis();
    private static final TopicPartition SHARED = new TopicPartition("shared", 0);
    private static final List<String> TOPICS = names("topic");
    private static final List<String> GROUPS = names("group");
    private static final Pattern REQUEST_COUNT =
            Pattern.compile("moldau_request_seconds_count\\{request=\"(\\w+)\"} (\\d+)");

    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static ApiTestClient api;

    /// All groups read the topic `shared`, where group `i` stands at a record that is `COUNT - i`
    /// hours old.
    @BeforeAll
    static void start() throws Exception {
        nodes = TestNodes.withApi(directory, 1, Map.of());
        api = nodes.api(1).withToken();
        api.createTopic("shared", 1, 1, Map.of());
        try (var admin = nodes.clients().admin();
                var producer = nodes.clients().producer()) {
            admin.createTopics(
                            TOPICS.stream().map(name -> new NewTopic(name, 1, (short) 1)).toList())
                    .all()
                    .get();
            var everywhere = new HashMap<TopicPartition, OffsetAndMetadata>();
            for (int i = 0; i < COUNT; i++) {
                long timestampMs = System.currentTimeMillis() - (COUNT - i) * HOUR_MS;
                var _ =
                        producer.send(
                                new ProducerRecord<>("shared", 0, timestampMs, "key", "value"));
                admin.alterConsumerGroupOffsets(
                                GROUPS.get(i), Map.of(SHARED, new OffsetAndMetadata(i)))
                        .all()
                        .get();
                everywhere.put(new TopicPartition(TOPICS.get(i), 0), new OffsetAndMetadata(0));
            }
            admin.alterConsumerGroupOffsets("mirror", everywhere).all().get();
        }
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static List<String> names(String prefix) {
        return IntStream.range(0, COUNT).mapToObj(index -> prefix + "-" + index).toList();
    }

    private static Map<String, Long> requestCounts() {
        return REQUEST_COUNT
                .matcher(api.send("GET", "/api/v1/nodes/1/metrics", "").body())
                .results()
                .collect(
                        Collectors.toMap(
                                each -> each.group(1), each -> Long.valueOf(each.group(2))));
    }

    /// Each connection begins with an ApiVersions request.
    ///
    /// @param repeated the types of requests that the command may send for each object
    private static CommandResult run(String line, String... repeated) {
        var before = requestCounts();
        var result = CommandResult.of(line + " --bootstrap-server " + nodes.bootstrap());
        var sent = new HashMap<>(requestCounts());
        sent.replaceAll((type, count) -> count - before.getOrDefault(type, 0L));
        List.of(repeated).forEach(sent::remove);
        assertThat(sent).containsKey("ApiVersions");
        assertThat(sent).allSatisfy((type, count) -> assertThat(count).as(type).isLessThan(COUNT));
        return result;
    }

    @Test
    void topicsAreDescribedTogether() {
        assertThat(run("topics describe").assertSuccess()).contains(TOPICS);
    }

    @Test
    void offsetsOfAllTopicsAreResetTogether() {
        assertThat(run("groups reset-offsets mirror --to latest --execute").assertSuccess())
                .contains(TOPICS);
    }

    @Test
    void groupsThatAreDescribedTogetherHaveTheirOwnLag() {
        var text =
                run("groups describe " + String.join(" ", GROUPS.reversed()), "Envelope", "Fetch")
                        .assertSuccess();

        var rows =
                text.lines()
                        .filter(line -> line.startsWith("shared"))
                        .map(line -> List.of(line.split(" +")))
                        .toList();
        assertThat(rows).hasSize(COUNT);
        for (int lag = 1; lag <= COUNT; lag++) {
            var row = rows.get(lag - 1);
            assertThat(Long.parseLong(row.get(4))).isEqualTo(lag);
            assertThat(Duration.ofSeconds(Long.parseLong(row.getLast())).toHours()).isEqualTo(lag);
        }
    }

    @Test
    void groupsBeforeAnUnknownOneAreDescribed() {
        var result = run("groups describe group-1 unknown group-2");

        assertThat(result.status()).isOne();
        assertThat(result.text())
                .contains("group-1", "There is no group unknown.")
                .doesNotContain("group-2");
    }

    @Test
    void describingCommitsNothingForTheGroupOfTheClientSettings() throws Exception {
        run("groups describe group-20 group-30 -X group.id=group-0 -X enable.auto.commit=true")
                .assertSuccess();

        try (var admin = nodes.clients().admin()) {
            assertThat(OffsetLookups.committed(admin, "group-0").get(SHARED).offset()).isZero();
        }
    }

    @Test
    void failingPartitionFailsOnlyItsOwnGroups() throws Exception {
        var failing = new TopicPartition("topic-0", 0);
        try (var admin = nodes.clients().admin()) {
            InvocationHandler handler =
                    (_, method, arguments) -> {
                        if (!method.getName().equals("listOffsets")
                                || !(arguments[0] instanceof Map<?, ?> specs)
                                || !specs.containsKey(failing)) {
                            return method.invoke(admin, arguments);
                        }
                        var failure =
                                new KafkaFutureImpl<ListOffsetsResult.ListOffsetsResultInfo>();
                        failure.completeExceptionally(new KafkaStorageException());
                        var results =
                                new HashMap<
                                        TopicPartition,
                                        KafkaFuture<ListOffsetsResult.ListOffsetsResultInfo>>();
                        specs.keySet()
                                .forEach(partition ->
                                        results.put((TopicPartition) partition, failure));
                        return new ListOffsetsResult(results);
                    };
            var faulty =
                    (Admin)
                            Proxy.newProxyInstance(
                                    Admin.class.getClassLoader(),
                                    new Class<?>[] {Admin.class},
                                    handler);
            var offsets = new GroupOffsets(faulty, List.of("group-0", "mirror"));

            assertThat(offsets.ends(List.of(SHARED), new OfflinePartitions()))
                    .containsEntry(SHARED, (long) COUNT);
            assertThatThrownBy(() -> offsets.ends(List.of(failing), new OfflinePartitions()))
                    .hasCauseInstanceOf(KafkaStorageException.class);
        }
    }

    @Test
    void kafkaToolDescribesAllGroupsTogether() {
        assertThat(run("kafka-consumer-groups --describe --all-groups").assertSuccess())
                .contains(GROUPS);
    }

    @Test
    void lowerRetentionsAreValidatedTogetherAndRejectedSeparately() throws IOException {
        var entries =
                TOPICS.stream()
                        .map(name ->
                                "- {name: %s, config: {retention.ms: 2d, compression.type: %s}}"
                                        .formatted(name, name.equals("topic-7") ? "zip" : "lz4"))
                        .collect(Collectors.joining("\n", "topics:\n", "\n"));
        var file = Files.writeString(directory.resolve("topics.yaml"), entries);

        var result = run("apply " + file, "Envelope");

        assertThat(result.status()).isOne();
        assertThat(
                        result.text()
                                .lines()
                                .filter(line ->
                                        line.contains(
                                                "Retention then deletes records older than 2 d")))
                .hasSize(COUNT - 1)
                .noneMatch(line -> line.contains("topic-7"));
    }
}
