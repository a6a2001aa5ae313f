package io.moldau.broker.admin.resource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpsConfigurator;
import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.admin.model.RecordModel.DecodedData;
import io.moldau.broker.admin.model.RecordModel.Encoding;
import io.moldau.broker.admin.model.RecordModel.NewData;
import io.moldau.broker.admin.model.RecordModel.ProduceRecordRequest;
import io.moldau.broker.admin.model.RecordModel.ReadFrom;
import io.moldau.broker.admin.model.RecordModel.ReadRecordsRequest;
import io.moldau.broker.admin.model.RecordModel.RecordData;
import io.moldau.broker.admin.model.RecordModel.RecordPage;
import io.moldau.broker.admin.model.RecordModel.RecordQuery;
import io.moldau.broker.admin.model.RecordModel.TopicRecord;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.CommandResult;
import io.moldau.cli.common.ByteClients;
import io.moldau.env.TestCertificateAuthority;
import io.moldau.testing.StandInRegistry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Formats, filters, exports and imports in the admin API and in the commands.
class RecordFormatsTest {
    private static final String ORDER =
            """
            {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}, {"name": "status", "type": "string"}]}\
            """;
    private static final String ENDLESS =
            """
            {"type": "record", "name": "R", "fields": [{"name": "r", "type": "R"}]}\
            """;

    /// The payload of `{"id":1,"status":"FAILED"}`.
    private static final String FAILED = "020c4641494c4544";

    @TempDir static Path directory;
    private static StandInRegistry registry;
    private static InProcessNodes nodes;
    private static ApiTestClient api;
    private static String connection;

    @BeforeAll
    static void start() throws Exception {
        var authority =
                new TestCertificateAuthority(Files.createDirectory(directory.resolve("ca")));
        registry =
                new StandInRegistry(
                        new HttpsConfigurator(authority.sslContext(authority.keyManagers())));
        Stream.of("orders", "guid", "bad", "denied")
                .forEach(topic -> registry.register(topic + "-value", 1, ORDER));
        registry.register("bad-value", 2, ENDLESS);
        var settings =
                Map.of(
                        "schema.registry.url",
                        registry.url(),
                        "schema.registry.basic.auth.user.info",
                        StandInRegistry.USER_INFO,
                        "schema.registry.ssl.truststore.type",
                        "PEM",
                        "schema.registry.ssl.truststore.location",
                        authority.trusted().toString());
        var file =
                Files.write(
                        directory.resolve("client.properties"),
                        settings.entrySet().stream().map(Object::toString).toList());
        nodes = TestNodes.withApi(directory.resolve("node"), 1, settings);
        api = nodes.api(1).withToken();
        connection = " -b %s --command-config %s".formatted(nodes.bootstrap(), file);
    }

    @AfterAll
    static void stop() {
        nodes.close();
        registry.close();
    }

    private static CommandResult moldau(String line) {
        return CommandResult.of(line + connection);
    }

    private static void produce(
            String topic, Stream<ProducerRecord<byte[], byte[]>> records, Map<String, ?> settings) {
        api.createTopic(topic, 1, 1, Map.of());
        var all = new HashMap<String, Object>(settings);
        all.put("bootstrap.servers", nodes.bootstrap());
        try (var producer = ByteClients.producer(all)) {
            records.forEach(record -> {
                var _ = producer.send(record);
            });
        }
    }

    private static void produceHex(String topic, String... values) {
        produce(
                topic,
                Stream.of(values)
                        .map(hex -> new ProducerRecord<>(topic, HexFormat.of().parseHex(hex))),
                Map.of());
    }

    private static RecordPage read(
            String topic,
            @Nullable String search,
            @Nullable String filter,
            @Nullable DataFormat format) {
        var query =
                new RecordQuery(
                        null,
                        ReadFrom.OLDEST,
                        null,
                        null,
                        null,
                        search,
                        null,
                        null,
                        filter,
                        null,
                        format,
                        false);
        return api.call(ApiRoutes.RECORDS, new ReadRecordsRequest(topic, query, null, null));
    }

    /// The filter makes the read wait for the registry.
    private static List<RecordData> values(String topic, @Nullable DataFormat format) {
        return read(topic, null, "true", format).records().stream()
                .map(TopicRecord::value)
                .toList();
    }

    private static Path file(String content) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "input", ""), content);
    }

    @Test
    void longsAreNumbersWithoutASchemaId() {
        produceHex("longs", "000000000000002a", "00000000075bcd15");

        assertThat(values("longs", null))
                .map(RecordData::decoded)
                .extracting(
                        DecodedData::format,
                        DecodedData::guessed,
                        DecodedData::text,
                        DecodedData::truncated)
                .containsExactly(
                        tuple(DataFormat.INT64, true, "42", false),
                        tuple(DataFormat.INT64, true, "123456789", false));
        assertThat(values("longs", null)).map(RecordData::schemaId).containsOnlyNulls();
        assertThat(moldau("consume longs -e --value-format int64").assertSuccess())
                .isEqualTo("42\n123456789\n");
        assertThat(moldau("consume longs -c 1").assertSuccess()).isEqualTo("\0\0\0\0\0\0\0*\n");
    }

    @Test
    void avroFromCsvAndTheApiIsFilteredAndSearchedAlike() throws IOException {
        api.createTopic("orders", 1, 1, Map.of());
        moldau(
                        "produce orders --format csv-rows --value-format avro -i "
                                + file("id;status\r\n1;FAILED\r\n2;PAID\r\n"))
                .assertSuccess();
        var value =
                new NewData(
                        "{\"id\": 3, \"status\": \"FAILED\"}",
                        null,
                        new Encoding(DataFormat.AVRO, null, null, null, null));
        api.call(
                ApiRoutes.PRODUCE,
                new ProduceRecordRequest("orders", null, null, value, List.of()));

        assertThat(read("orders", "\"status\": \"FAILED\"", null, null).records())
                .map(TopicRecord::offset)
                .containsExactly(0L, 2L);
        assertThat(read("orders", null, "value.id>1", null).records())
                .map(TopicRecord::offset)
                .containsExactly(1L, 2L);
        assertThat(read("orders", null, "value.di>1", null).unmatched().withoutField())
                .isEqualTo(3);
        assertThat(
                        moldau(
                                        "consume orders -e --value-format avro --filter value.id>1 --search failed")
                                .assertSuccess())
                .isEqualTo("{\"id\":3,\"status\":\"FAILED\"}\n");
        assertThat(moldau("consume orders -e --filter value.di>1").assertSuccess())
                .contains("3 of 3 lack a field");
    }

    @Test
    void headerNamesTheSchemaByItsGuid() {
        var record = new ProducerRecord<byte[], byte[]>("guid", HexFormat.of().parseHex(FAILED));
        record.headers()
                .add(
                        "__value_schema_id",
                        ByteBuffer.allocate(17).put((byte) 1).putLong(0).putLong(1).array());
        produce("guid", Stream.of(record), Map.of());

        assertThat(values("guid", null).getFirst().decoded().text())
                .isEqualTo("{\"id\":1,\"status\":\"FAILED\"}");
    }

    @Test
    void eachBadRecordHasItsMessage() {
        produceHex(
                "bad",
                "0000000001020c4641",
                "0000000063" + FAILED,
                "000000000200",
                "0000000001" + FAILED);
        var messages = List.of("truncated", "no schema with the id 99", "100 levels of nesting");

        var values = values("bad", DataFormat.AVRO);
        var result = moldau("consume bad -e --value-format avro");

        for (int i = 0; i < messages.size(); i++) {
            assertThat(values.get(i).error()).contains(messages.get(i));
            assertThat(result.text())
                    .containsPattern("Offset %s of bad-0: .*%s".formatted(i, messages.get(i)));
        }
        assertThat(result.text())
                .contains(
                        "{\"id\":1,\"status\":\"FAILED\"}", "3 of 4 records could not be decoded");
        assertThat(result.status()).isOne();
        assertThat(read("bad", null, "value.id==1", null).unmatched().undecided()).isEqualTo(3);
        assertThat(api.send("GET", "/api/v1/topics/bad/export?filter=value.id==1", "").headers())
                .containsEntry("x-moldau-undecided-records", "3")
                .hasEntrySatisfying(
                        "content-disposition", name -> assertThat(name).contains("-partial"));
    }

    @Test
    void readDoesNotWaitForARegistryThatHangs() {
        var hung =
                IntStream.range(10, 20)
                        .mapToObj(id -> registry.hold("/schemas/ids/" + id))
                        .toList();
        IntStream.range(10, 20).forEach(id -> registry.register("hung-value", id, ORDER));
        produceHex(
                "hung",
                IntStream.range(10, 20)
                        .mapToObj(id -> "00" + HexFormat.of().toHexDigits(id) + FAILED)
                        .toArray(String[]::new));

        var page = read("hung", null, null, null);

        assertThat(page.records())
                .hasSize(10)
                .allMatch(record -> record.value().error().contains("has not responded yet"))
                .allMatch(record -> record.value().errorIsTemporary());
        hung.forEach(response -> response.complete(null));
        await().until(() ->
                read("hung", null, null, null).records().stream()
                        .allMatch(record -> record.value().decoded() != null));
    }

    @Test
    void groupStopsAtARecordWhoseSchemaItMayNotRead() {
        produceHex("denied", "6f6b", "0000000001" + FAILED);

        var result =
                moldau(
                        "consume denied -e -G readers --format json -X schema.registry.basic.auth.user.info=reader:wrong");

        assertThat(result.status()).isOne();
        assertThat(result.text())
                .contains("Offset 1 of denied-0", "status 401")
                .doesNotContain("wrong");
        assertThat(moldau("consume denied -e -G readers -f %o").assertSuccess()).isEqualTo("1");
    }

    @Test
    void consumeLosesNoRecordOfAFetchThatDecompressesIntoSeveralPolls() {
        var value = new byte[17 << 20];
        produce(
                "bomb",
                IntStream.range(0, 4).mapToObj(_ -> new ProducerRecord<>("bomb", value)),
                Map.of("compression.type", "zstd"));

        assertThat(moldau("consume bomb -e -f %o,").assertSuccess()).isEqualTo("0,1,2,3,");
        assertThat(
                        moldau("consume bomb -e -f %o, -G bomb -X group.protocol=consumer")
                                .assertSuccess())
                .isEqualTo("0,1,2,3,");
        assertThat(moldau("consume bomb -e --value-format json").text())
                .contains("Offset 3 of bomb-0: The data exceeds the limit of 16 MiB.");
        assertThat(read("bomb", null, null, null).notices())
                .first()
                .asString()
                .startsWith("Offsets 0 to 0 of partition 0 are omitted");
    }

    @ParameterizedTest
    @ValueSource(strings = {"json", "jsonl", "csv"})
    void exportInPartsIsImportedWithEveryByte(String format) throws IOException {
        var topic = "export-" + format;
        long nowMs = System.currentTimeMillis();
        produce(
                topic,
                IntStream.range(0, 250)
                        .mapToObj(i ->
                                new ProducerRecord<>(
                                        topic,
                                        0,
                                        nowMs - i,
                                        i % 2 == 0 ? null : new byte[] {(byte) i},
                                        i % 3 == 0 ? null : ("=a\n" + i).getBytes(UTF_8),
                                        List.of(
                                                new RecordHeader("h", new byte[] {(byte) i}),
                                                new RecordHeader("h", null)))),
                Map.of());
        var original = moldau("consume %s -e --format json".formatted(topic)).assertSuccess();
        api.createTopic("copy-" + format, 1, 1, Map.of());

        for (var position = "from=oldest"; position != null; ) {
            var part =
                    api.send(
                            "GET",
                            "/api/v1/topics/%s/export?limit=100&format=%s&%s"
                                    .formatted(topic, format, position),
                            "");
            moldau(
                            "produce copy-%s --format %s -i %s"
                                    .formatted(
                                            format,
                                            format.replace("jsonl", "json"),
                                            file(part.body())))
                    .assertSuccess();
            api.call(
                    ApiRoutes.PRODUCE,
                    new ProduceRecordRequest(
                            topic, 0, null, new NewData("later", null, null), List.of()));
            var cursor = part.headers().get("x-moldau-cursor");
            position =
                    cursor == null
                            ? null
                            : "cursor=%s&until=%s"
                                    .formatted(cursor, part.headers().get("x-moldau-until"));
        }

        assertThat(moldau("consume copy-%s -e --format json".formatted(format)).assertSuccess())
                .isEqualTo(original.replace(topic, "copy-" + format));
    }

    @Test
    void aFailureWithoutAnAcknowledgedRecordSaysSo() throws IOException {
        api.createTopic("tiny", 1, 1, Map.of("max.message.bytes", "70"));

        var result = moldau("produce tiny -z gzip -i " + file("x".repeat(200)));

        assertThat(result.text()).contains("None of them was acknowledged.");
    }

    @Test
    void fileWithAnInvalidLineSendsNothing() throws IOException {
        api.createTopic("checked", 1, 1, Map.of());

        var result = moldau("produce checked --value-format int32 -i " + file("1\n2\n3.5\n"));

        assertThat(result.text())
                .contains("Line 3: '3.5' is not an integer of 32 bits. No record was sent.");
        assertThat(values("checked", null)).isEmpty();
    }

    @Test
    void schemaFileNeedsNoRegistry() throws IOException {
        var options =
                " -b %s --no-schema-prefix --value-schema %s"
                        .formatted(
                                nodes.bootstrap(),
                                Files.writeString(directory.resolve("order.avsc"), ORDER));
        api.createTopic("plain", 1, 1, Map.of());
        produceHex("other", FAILED);

        CommandResult.of(
                        "produce plain -i " + file("{\"id\": 1, \"status\": \"FAILED\"}") + options)
                .assertSuccess();

        assertThat(CommandResult.of("consume plain other -e" + options).assertSuccess())
                .isEqualTo("{\"id\":1,\"status\":\"FAILED\"}\n".repeat(2));
    }

    @Test
    void noClientCanChangeTheRegistry() {
        var result = moldau("configs set broker 1 schema.registry.url=http://127.0.0.1:1");

        assertThat(result.text())
                .contains("schema.registry.url cannot be changed while the broker runs");
        assertThat(result.status()).isOne();
    }
}
