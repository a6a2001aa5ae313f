package io.moldau.broker.admin.resource;

import static io.moldau.broker.admin.resource.ApiTestClient.FIRST_PAGE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.admin.json.JsonReader;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.model.ApiError;
import io.moldau.broker.admin.model.GroupModel.GroupRequest;
import io.moldau.broker.admin.model.GroupModel.ResetOffsetsRequest;
import io.moldau.broker.admin.model.GroupModel.ResetTarget;
import io.moldau.broker.admin.model.PageQuery;
import io.moldau.broker.admin.model.RecordModel.ExportFormat;
import io.moldau.broker.admin.model.RecordModel.ExportRequest;
import io.moldau.broker.admin.model.RecordModel.NewData;
import io.moldau.broker.admin.model.RecordModel.NewHeader;
import io.moldau.broker.admin.model.RecordModel.ProduceRecordRequest;
import io.moldau.broker.admin.model.RecordModel.Produced;
import io.moldau.broker.admin.model.RecordModel.ReadFrom;
import io.moldau.broker.admin.model.RecordModel.ReadRecordsRequest;
import io.moldau.broker.admin.model.RecordModel.RecordData;
import io.moldau.broker.admin.model.RecordModel.RecordPage;
import io.moldau.broker.admin.model.RecordModel.RecordQuery;
import io.moldau.broker.admin.model.RecordModel.ResendRequest;
import io.moldau.broker.admin.model.RecordModel.StopReason;
import io.moldau.broker.admin.model.RecordModel.TopicRecord;
import io.moldau.broker.admin.model.TopicModel.AlterTopicConfigsRequest;
import io.moldau.broker.admin.model.TopicModel.DeleteTopicRequest;
import io.moldau.broker.admin.model.TopicModel.TopicListRequest;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.broker.text.ControlCharacters;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Reads, exports and produces records on a node without authentication.
class ApiRecordsTest {
    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static ApiTestClient api;

    @BeforeAll
    static void start() throws Exception {
        nodes = TestNodes.withApi(directory.resolve("shared"), 1, Map.of());
        api = nodes.api(1).withToken();
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static RecordQuery from(ReadFrom from, @Nullable String search, int limit) {
        return new RecordQuery(
                null, from, null, null, null, search, null, limit, null, null, null, false);
    }

    private static RecordPage read(String topic, RecordQuery query) {
        return api.call(ApiRoutes.RECORDS, new ReadRecordsRequest(topic, query, null, 20));
    }

    private static List<TopicRecord> readAll(String topic, RecordQuery first) {
        var page = read(topic, first);
        var records = new ArrayList<>(page.records());
        while (page.stoppedBy() != StopReason.END) {
            page =
                    read(
                            topic,
                            new RecordQuery(
                                    null,
                                    null,
                                    null,
                                    null,
                                    page.cursor(),
                                    first.search(),
                                    null,
                                    first.limit(),
                                    null,
                                    null,
                                    null,
                                    false));
            records.addAll(page.records());
        }
        return records;
    }

    private static List<String> values(List<TopicRecord> records) {
        return records.stream().map(record -> record.value().text()).toList();
    }

    private static NewData text(String text) {
        return new NewData(text, null, null);
    }

    private static Produced produce(ApiTestClient client, String topic, String value) {
        return client.call(
                ApiRoutes.PRODUCE,
                new ProduceRecordRequest(topic, 0, null, text(value), List.of()));
    }

    @Test
    void pagesThroughAllPartitionsInTimestampOrderInBothDirections() {
        api.createTopic("paged", 3, 1, Map.of());
        long startMs = System.currentTimeMillis() - 1_000;
        var expected = IntStream.range(0, 300).mapToObj(i -> "Value-" + i).toList();
        try (var producer =
                nodes.clients()
                        .with(Map.of("compression.type", "gzip", "batch.size", 400))
                        .producer()) {
            for (int i = 0; i < expected.size(); i++) {
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        "paged",
                                        i * i % 7 % 3,
                                        startMs + i,
                                        null,
                                        expected.get(i)));
            }
        }

        assertThat(values(readAll("paged", from(ReadFrom.OLDEST, null, 37)))).isEqualTo(expected);
        assertThat(values(readAll("paged", from(ReadFrom.NEWEST, null, 37))))
                .isEqualTo(expected.reversed());
        assertThat(values(readAll("paged", from(ReadFrom.NEWEST, "vALUE-29", 4))))
                .isEqualTo(
                        expected.reversed().stream()
                                .filter(value -> value.startsWith("Value-29"))
                                .toList());
        assertThat(
                        values(
                                read(
                                                "paged",
                                                new RecordQuery(
                                                        null,
                                                        ReadFrom.TIME,
                                                        null,
                                                        startMs + 298,
                                                        null,
                                                        null,
                                                        null,
                                                        null,
                                                        null,
                                                        null,
                                                        null,
                                                        false))
                                        .records()))
                .containsExactly("Value-298", "Value-299");
    }

    @Test
    void readsLargeRecordsBackwardAndTruncatesThem() {
        api.createTopic("large", 1, 1, Map.of());
        IntStream.range(0, 7).forEach(i -> produce(api, "large", i + "한".repeat(130_000)));

        var records = readAll("large", from(ReadFrom.NEWEST, null, 50));

        assertThat(values(records))
                .isEqualTo(IntStream.range(0, 7).mapToObj(i -> (6 - i) + "한".repeat(6)).toList());
        assertThat(records)
                .allMatch(record ->
                        record.value().truncated() && record.value().sizeBytes() == 390_001);
    }

    @Test
    void marksTheOutcomeOfTransactionsAndSkipsTheirMarkers() throws Exception {
        api.createTopic("transactional", 1, 1, Map.of());
        try (var producer =
                nodes.clients()
                        .with(Map.of("transactional.id", "marks", "retry.backoff.ms", 10))
                        .producer()) {
            producer.initTransactions();
            for (var outcome : List.of("committed", "aborted", "committed", "pending")) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("transactional", outcome)).get();
                if (outcome.equals("committed")) {
                    producer.commitTransaction();
                } else if (outcome.equals("aborted")) {
                    producer.abortTransaction();
                }
            }

            for (var from : List.of(ReadFrom.OLDEST, ReadFrom.NEWEST)) {
                assertThat(readAll("transactional", from(from, null, 1)))
                        .hasSize(4)
                        .allMatch(record ->
                                JsonType.nameOf(record.transaction())
                                        .equals(record.value().text()));
                assertThat(read("transactional", from(from, null, 4)).records())
                        .hasSize(4)
                        .allMatch(record ->
                                JsonType.nameOf(record.transaction())
                                        .equals(record.value().text()));
            }
        }
    }

    @Test
    void aTailReturnsOnlyNewRecords() {
        api.createTopic("tail", 2, 1, Map.of());
        produce(api, "tail", "old");
        var tail =
                new RecordQuery(
                        null,
                        null,
                        null,
                        null,
                        read("tail", from(ReadFrom.NEWEST, null, 1)).tailCursor(),
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        false);
        var waiting =
                CompletableFuture.supplyAsync(
                        () ->
                                api.call(
                                        ApiRoutes.RECORDS,
                                        new ReadRecordsRequest("tail", tail, 10_000, null)),
                        Thread::startVirtualThread);

        produce(api, "tail", "new");

        assertThat(values(waiting.join().records())).containsExactly("new");
    }

    @Test
    void resendingKeepsBinaryEmptyAndNullData() {
        api.createTopic("source", 1, 1, Map.of());
        api.createTopic("target", 4, 1, Map.of());
        var headers =
                List.of(
                        new NewHeader("schema", new NewData(null, "AAAAAAcB", null)),
                        new NewHeader("binary", new NewData(null, "/w==", null)),
                        new NewHeader("null", null));
        api.call(
                ApiRoutes.PRODUCE,
                new ProduceRecordRequest("source", null, text(""), null, headers));

        api.call(ApiRoutes.RESEND, new ResendRequest("source", 0, 0, "target", null));

        var record = read("target", from(ReadFrom.NEWEST, null, 1)).records().getFirst();
        assertThat(record.key())
                .isEqualTo(new RecordData("", null, 0, false, null, null, null, false));
        assertThat(record.value()).isNull();
        assertThat(record.headers())
                .extracting(header -> header.value())
                .containsExactly(
                        new RecordData(null, "AAAAAAcB", 6, false, 7, null, null, false),
                        new RecordData(null, "/w==", 1, false, null, null, null, false),
                        null);
    }

    @Test
    void omitsABatchThatIsTooLargeAfterDecompression() throws Exception {
        api.createTopic("compressed", 1, 1, Map.of());
        try (var producer =
                nodes.clients()
                        .with(Map.of("compression.type", "gzip", "max.request.size", 30 << 20))
                        .producer()) {
            producer.send(new ProducerRecord<>("compressed", "0".repeat(17 << 20))).get();
        }
        produce(api, "compressed", "small");

        var page = read("compressed", from(ReadFrom.OLDEST, null, 5));

        assertThat(values(page.records())).containsExactly("small");
        assertThat(page.notices())
                .singleElement()
                .asString()
                .startsWith("Offsets 0 to 0 of partition 0 are omitted");
    }

    @Test
    void exportsKeepFormulasMarkupAndControlCharactersInert() {
        api.createTopic("hostile", 1, 1, Map.of());
        var texts =
                List.of(
                        "=1+1",
                        " +A1",
                        "-2",
                        "@SUM(A1)",
                        "a;=1",
                        "\"x\",\r\n=1",
                        "\t=1",
                        "<script>1</script>",
                        "\u001b[2J\u202e\u0085");
        texts.forEach(text ->
                api.call(
                        ApiRoutes.PRODUCE,
                        new ProduceRecordRequest(
                                "hostile",
                                0,
                                text(text),
                                text(text),
                                List.of(new NewHeader(text, text(text))))));

        var csv =
                api.send(
                        ApiRoutes.EXPORT,
                        new ExportRequest(
                                "hostile",
                                from(ReadFrom.OLDEST, null, 100),
                                ExportFormat.CSV,
                                null,
                                false));
        var jsonLines =
                api.send(
                        ApiRoutes.EXPORT,
                        new ExportRequest(
                                "hostile",
                                from(ReadFrom.OLDEST, null, 100),
                                ExportFormat.JSONL,
                                null,
                                false));

        var rows = csv.body().lines().skip(1).toList();
        assertThat(rows).noneMatch(row -> Pattern.compile("[,;][\" ]*[=+@-]").matcher(row).find());
        assertThat(rows)
                .extracting(row -> row.replaceFirst(".*?Z,,(.*?),(text|escaped),.*", "$1"))
                .containsExactly(
                        "\"'=1+1\"",
                        "\"' +A1\"",
                        "\"'-2\"",
                        "\"'@SUM(A1)\"",
                        "\"a;'=1\"",
                        "\"\"\"x\"\",\\r\\n=1\"",
                        "\"\\t=1\"",
                        "\"<script>1</script>\"",
                        "\"\\u001b[2J\\u202e\\u0085\"");
        assertThat(
                        values(
                                jsonLines
                                        .body()
                                        .lines()
                                        .map(line ->
                                                (TopicRecord)
                                                        JsonReader.readResponse(
                                                                JsonType.of(TopicRecord.class),
                                                                line.getBytes(UTF_8)))
                                        .toList()))
                .isEqualTo(texts);
        for (var export : List.of(csv, jsonLines)) {
            assertThat(export.body().lines())
                    .allMatch(line -> line.chars().noneMatch(ControlCharacters::contains));
            assertThat(export.headers()).containsEntry("x-content-type-options", "nosniff");
            assertThat(export.headers().get("content-disposition"))
                    .startsWith("attachment; filename=\"hostile.");
        }
    }

    @Test
    void groupIdsThatAreNotPathSegmentsStayAddressable() throws Exception {
        api.createTopic("named", 1, 1, Map.of());
        for (var id : List.of("..", "a/b?c#d %+", "<b>\u001b한")) {
            nodes.clients().commit(id, new TopicPartition("named", 0), 0);

            assertThat(api.call(ApiRoutes.GROUP, new GroupRequest(id)).summary().id())
                    .isEqualTo(id);
        }
    }

    @Test
    void offsetsAboveTheRangeOfADoubleAreExact() throws Exception {
        long base = (1L << 53) + 1;
        var data = directory.resolve("exact");
        try (var first = TestNodes.withApi(data, 1, Map.of())) {
            var client = first.api(1).withToken();
            client.createTopic("exact", 1, 1, Map.of());
            produce(client, "exact", "replaced");
        }
        var log = data.resolve("node0/exact-0");
        try (var files = Files.newDirectoryStream(log, "0*")) {
            for (var file : files) {
                Files.delete(file);
            }
        }
        var batch =
                MemoryRecords.withRecords(
                        base,
                        Compression.NONE,
                        0,
                        new SimpleRecord(
                                System.currentTimeMillis(), null, "first".getBytes(UTF_8)));
        Files.write(log.resolve("0000" + base + ".log"), Utils.toArray(batch.buffer()));

        try (var second = TestNodes.withApi(data, 1, Map.of())) {
            var client = second.api(1).withToken();
            assertThat(
                            client.call(
                                            ApiRoutes.RESEND,
                                            new ResendRequest("exact", 0, base, null, null))
                                    .offset())
                    .isEqualTo(base + 1);
            second.clients().commit("exact", new TopicPartition("exact", 0), base + 2);
            client.call(
                    ApiRoutes.RESET_OFFSETS,
                    new ResetOffsetsRequest(
                            "exact", ResetTarget.OFFSET, base, null, null, List.of(), true));

            for (var target :
                    List.of(
                            "topics/exact/records?from=offset&offset=" + base,
                            "topics/exact/export",
                            "topics/exact/partitions",
                            "groups/exact/offsets")) {
                assertThat(client.send("GET", "/api/v1/" + target, "").body())
                        .as(target)
                        .contains("\"9007199254740993\"");
            }
            assertThat(client.send("GET", "/api/v1/topics/exact/export?format=csv", "").body())
                    .contains("0,'9007199254740993,");
        }
    }

    @Test
    void explainsInvalidRequests() {
        api.createTopic("invalid", 1, 1, Map.of());
        var messages =
                Map.of(
                        "topics?limit=x", "'limit' must be a 32-bit integer.",
                        "topics?limt=1", "There is no query parameter 'limt'.",
                        "topics?sort=x", "'sort' must be one of name,",
                        "topics/invalid/records?from=offset", "'offset' is required.",
                        "topics/invalid/records?cursor=AAAAAAAA", "The cursor belongs to another",
                        "topics/invalid/records?cursor=*", "The cursor is malformed.");
        messages.forEach((target, message) ->
                assertThat(api.send("GET", "/api/v1/" + target, "").body())
                        .contains("INVALID_REQUEST", message));
        for (var body :
                List.of(
                        "{",
                        "[]",
                        "{\"name\":[]}",
                        "{\"name\":\"a\"} 1",
                        "{\"name\":\"a\",\"x\":1}",
                        "{\"name\":\"a\",\"configs\":{\"a\":null}}",
                        "{\"name\":\"a b\"}",
                        "")) {
            assertThat(api.send("POST", "/api/v1/topics", body).status()).as(body).isEqualTo(400);
        }
        assertThat(api.send("GET", "/api/v1/topics/missing", "").status()).isEqualTo(404);
        assertThat(api.send("PUT", "/api/v1/topics", "").headers())
                .containsEntry("allow", "GET, HEAD, POST, OPTIONS");
    }

    @Test
    void withoutAuthenticationChangesNeedTheTokenAndProxiedClientsAreRejected() {
        assertThat(
                        nodes.api(1)
                                .send(ApiRoutes.DELETE_TOPIC, new DeleteTopicRequest("any", null))
                                .code())
                .isEqualTo(ApiError.TOKEN_REQUIRED);
        assertThat(
                        api.with("X-Forwarded-For", "127.0.0.9")
                                .send(ApiRoutes.USERS, FIRST_PAGE)
                                .code())
                .isEqualTo(ApiError.LOCAL_ONLY);
    }

    @Test
    void storesTopicSettingsWithUnitsAsPlainNumbers() throws Exception {
        api.createTopic("units", 1, 1, Map.of("retention.ms", "7d"));
        var change =
                new AlterTopicConfigsRequest(
                        "units", Map.of("retention.bytes", "10GiB"), List.of());

        api.call(ApiRoutes.ALTER_TOPIC_CONFIGS, change);

        var request =
                new TopicListRequest("units", new PageQuery("retention", null, false, null, null));
        assertThat(api.call(ApiRoutes.TOPIC_CONFIGS, request).items())
                .extracting(config -> config.name() + "=" + config.value())
                .contains("retention.ms=604800000", "retention.bytes=10737418240");
        assertThatThrownBy(
                        () -> api.createTopic("ambiguous", 1, 1, Map.of("retention.bytes", "10GB")))
                .hasMessageContaining("1000 or of 1024");
    }
}
