package io.moldau.broker.admin.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.broker.text.Json;
import io.moldau.cli.CommandResult;
import io.moldau.cli.common.ByteClients;
import io.moldau.testing.StandInRegistry;
import io.moldau.testing.StandInRegistry.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Records keep their types and schemas through the commands and the admin API.
class TypedRecordsTest {
    private static final String TYPED =
            record(
                    "Typed",
                    "{'name': 'n', 'type': {'type': 'bytes', 'logicalType': 'decimal', 'precision': 19, 'scale': 0}}",
                    "{'name': 'at', 'type': {'type': 'long', 'logicalType': 'timestamp-millis'}}",
                    "{'name': 'total', 'type': ['null', 'long']}");
    private static final String PRICED =
            record(
                    "Priced",
                    "{'name': 'price', 'type': {'type': 'bytes', 'logicalType': 'decimal', 'precision': 6, 'scale': 2}}",
                    "{'name': 'day', 'type': {'type': 'int', 'logicalType': 'date'}}");
    private static final String EVENTS =
            "syntax = 'proto3'; message Placed { int64 id = 1; } message Cancelled { int64 id = 1; }";

    @TempDir static Path directory;

    private static StandInRegistry registry;
    private static InProcessNodes nodes;
    private static ApiTestClient api;

    @BeforeAll
    static void start() throws Exception {
        registry = new StandInRegistry(null);
        registry.register("other-key", 1, "\"long\"");
        nodes =
                TestNodes.withApi(
                        directory.resolve("node"),
                        1,
                        Map.of("schema.registry.url", registry.url()));
        api = nodes.api(1).withToken();
    }

    @AfterAll
    static void stop() {
        nodes.close();
        registry.close();
    }

    static String record(String name, String... fields) {
        return "{'type': 'record', 'name': '%s', 'fields': [%s]}"
                .formatted(name, String.join(",", fields))
                .replace('\'', '"');
    }

    static String longField(String name) {
        return "{'name': '%s', 'type': 'long'}".formatted(name);
    }

    @SuppressWarnings("AnnotateFormatMethod")
    private static CommandResult moldau(String line, Object... arguments) {
        return CommandResult.of(
                line.formatted(arguments)
                        + " -b %s --schema-registry %s"
                                .formatted(nodes.bootstrap(), registry.url()));
    }

    private static Path file(String content) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "input", ""), content);
    }

    private static void create(String topic, String... hexValues) {
        api.createTopic(topic, 1, 1, Map.of());
        send(
                Stream.of(hexValues)
                        .map(hex -> new ProducerRecord<>(topic, HexFormat.of().parseHex(hex))));
    }

    private static void send(Stream<ProducerRecord<byte[], byte[]>> records) {
        try (var producer = ByteClients.producer(Map.of("bootstrap.servers", nodes.bootstrap()))) {
            records.forEach(record -> {
                var _ = producer.send(record);
            });
        }
    }

    private static List<String> hexValues(String topic) {
        return moldau("consume %s -e --value-format hex", topic).assertSuccess().lines().toList();
    }

    private static Path export(String topic) throws IOException {
        return file(moldau("consume %s -e --format json", topic).assertSuccess());
    }

    @Test
    void idIsLookedUpInTheContextOfItsSubject() throws IOException {
        registry.register(
                "legacy-value", 5, record("Payment", longField("cents"), longField("account")));
        registry.register(
                ":.eu:payments-value",
                5,
                record("Payment", longField("account"), longField("cents")));
        create("payments", "00000000050e64");

        moldau(
                        "produce payments --value-format avro --value-schema-id 5 -i %s",
                        file("{\"account\":7,\"cents\":50}"))
                .assertSuccess();

        assertThat(hexValues("payments")).containsExactly("00000000050e64", "00000000050e64");
        assertThat(moldau("consume payments -c 1 --value-format avro").assertSuccess())
                .isEqualTo("{\"account\":7,\"cents\":50}\n");
    }

    @Test
    void avroEventsKeepTheirTypes() throws IOException {
        registry.register("avro-value", 10, record("Cancelled", longField("id")));
        registry.register("avro-value", 11, record("Placed", longField("id")));
        create("avro", "000000000b02", "000000000a04");

        moldau("produce avro --format json --value-format avro -i %s", export("avro"))
                .assertSuccess();

        assertThat(hexValues("avro"))
                .containsExactly("000000000b02", "000000000a04", "000000000b02", "000000000a04");
    }

    @Test
    void protobufEventsKeepTheirTypes() throws IOException {
        registry.register("proto-value", 12, "PROTOBUF", EVENTS, "[]");
        create("proto", "000000000c000801", "000000000c02020802");
        var file = export("proto");

        assertThat(
                        moldau(
                                        "produce proto --format json --value-format protobuf --value-message Placed -i %s",
                                        file)
                                .text())
                .contains("Line 2: value: It has the type 'Cancelled'");
        moldau("produce proto --format json --value-format protobuf -i %s", file).assertSuccess();

        assertThat(hexValues("proto"))
                .containsExactly(
                        "000000000c000801",
                        "000000000c02020802",
                        "000000000c000801",
                        "000000000c02020802");
    }

    @Test
    void longKeysStayLongsAlthoughTheyStartLikeAnotherTopicsSchema() throws IOException {
        create("longs");
        create("longs-copy");
        var keys = LongStream.range(30_000_000, 30_001_000).boxed().toList();
        send(
                keys.stream()
                        .map(key ->
                                new ProducerRecord<>(
                                        "longs",
                                        HexFormat.of().parseHex(HexFormat.of().toHexDigits(key)),
                                        new byte[0])));

        moldau("produce longs-copy --format json --key-format int64 -i %s", export("longs"))
                .assertSuccess();

        assertThat(
                        moldau("consume longs -e -f %%o\\n --filter key>=30000000")
                                .assertSuccess()
                                .lines()
                                .count())
                .isEqualTo(1_000);
        assertThat(
                        moldau("consume longs-copy -e -f %%k\\n --key-format int64")
                                .assertSuccess()
                                .lines()
                                .map(Long::valueOf)
                                .toList())
                .isEqualTo(keys);
        assertThat(
                        api.send("GET", "/api/v1/topics/longs/export?filter=key%3E=30000000", "")
                                .headers())
                .containsEntry("x-moldau-records", "1000");
    }

    private static void createTyped(String topic) throws IOException {
        registry.register(topic + "-value", 20, TYPED);
        create(topic);
        var lines =
                """
                {"n": 1152921504606846976, "at": "2026-01-31T00:00:00Z", "total": null}
                {"n": 1152921504606846977, "at": "2026-01-31T00:00:00.500Z", "total": 101}
                """;
        moldau("produce %s --value-format avro -i %s", topic, file(lines)).assertSuccess();
    }

    @Test
    void decimalsAndTimesAreComparedExactly() throws IOException {
        createTyped("exact");

        assertThat(
                        Stream.of(
                                "value.n==1152921504606846977",
                                "value.at>'2026-01-31T00:00:00Z'",
                                "value.at==timestamp('2026-01-31T00:00:00.5Z')"))
                .map(filter -> moldau("consume exact -e -f %%o --filter %s", filter).text())
                .containsExactly("1", "1", "1");
    }

    @Test
    void nullIsNoMatch() throws IOException {
        createTyped("nulls");

        assertThat(moldau("consume nulls -e -f %%o --filter value.total>100").assertSuccess())
                .isEqualTo("1");
    }

    @Test
    void theUserSaysHowAvroBytesAreWritten() throws IOException {
        registry.register(
                "hashed-value", 29, record("Hashed", "{\"name\":\"hash\",\"type\":\"bytes\"}"));
        create("hashed");
        var input = file("{\"hash\":\"abcd\"}");

        var asCharacters = moldau("produce hashed --value-format avro --avro-json -i %s", input);
        var asBase64 = moldau("produce hashed --value-format avro -i %s", input);

        assertThat(asCharacters.assertSuccess()).doesNotContain("Base64");
        assertThat(asBase64.assertSuccess()).contains("read as Base64", "--avro-json");
        assertThat(hexValues("hashed"))
                .containsExactly("000000001d0861626364", "000000001d0669b71d");
    }

    @Test
    void avrosOwnJsonAndACompactDateAreNotMisread() throws IOException {
        registry.register("priced-value", 21, PRICED);
        create("priced");

        var decimal =
                moldau(
                        "produce priced --value-format avro -i %s",
                        file("{\"price\":\"09\",\"day\":0}"));
        moldau(
                        "produce priced --value-format avro -i %s",
                        file("{\"price\":1,\"day\":\"20260131\"}"))
                .assertSuccess();

        assertThat(moldau("consume priced -e --value-format avro").assertSuccess())
                .isEqualTo("{\"price\":1.00,\"day\":\"2026-01-31\"}\n");
        assertThat(decimal.text()).contains("Line 1: Field 'price': The string '09' is ambiguous");
    }

    @Test
    void consumeOutlastsAThrottledLookup() {
        registry.register("throttled-value", 30, "\"int\"");
        var isFirst = new AtomicBoolean(true);
        registry.change(
                "/schemas/ids/30",
                response -> isFirst.getAndSet(false) ? new Response(429, "") : response);
        create("throttled", "000000001e02");

        assertThat(moldau("consume throttled -e --value-format avro").assertSuccess())
                .endsWith("1\n");
    }

    @Test
    void deniedSchemaFailsAloneAndIsNotCommitted() {
        registry.register("denied-value", 31, "\"int\"");
        registry.register("allowed-value", 32, "\"int\"");
        registry.change("/schemas/ids/31", _ -> new Response(403, ""));
        create("denied", "000000001f02", "000000002004");
        create("allowed", "000000002004");

        api.send("GET", "/api/v1/topics/denied/records?from=oldest&filter=true&limit=1", "");

        assertThat(api.send("GET", "/api/v1/topics/allowed/export?filter=value==2", "").headers())
                .containsEntry("x-moldau-records", "1");
        assertThat(moldau("consume denied -e --value-format avro -f =%%s").text())
                .contains("status 403", "=2");
        assertThat(moldau("consume denied -e --value-format avro -f =%%s -G g").text())
                .contains("status 403")
                .doesNotContain("=2");
        assertThat(moldau("consume denied -e -f %%o -G g").assertSuccess()).isEqualTo("01");
    }

    @Test
    void dryRunNamesEachInvalidLineAndSendsNothing() throws IOException {
        api.createTopic(
                "dry", 1, 1, Map.of("cleanup.policy", "compact", "max.message.bytes", "200"));
        var valid = "{\"key\":\"k\",\"value\":\"v\"}\n";
        var invalid =
                valid
                        + "{\"value\":\"v\"}\n{\n"
                        + valid.replace("\"v\"", '"' + "v".repeat(300) + '"');

        var result = moldau("produce dry --dry-run --format json -i %s", file(invalid));

        assertThat(result.status()).isOne();
        assertThat(result.text())
                .contains(
                        "Line 2: It has no key",
                        "Line 3: The line is not",
                        "Line 4: It has 3",
                        "3 records cannot be sent");
        assertThat(moldau("produce dry --dry-run --format json -i %s", file(valid)).assertSuccess())
                .contains("1 record can be sent");
        assertThat(moldau("produce absent --dry-run -i %s", file("v")).text())
                .contains("There is no topic absent");
        assertThat(hexValues("dry")).isEmpty();
    }

    @Test
    void fileWithARecordThatTheProducerRejectsSendsNothing() throws IOException {
        create("large");

        var result =
                moldau(
                        "produce large -X max.request.size=200 -i %s",
                        file("a\n" + "b".repeat(300)));

        assertThat(hexValues("large")).isEmpty();
        assertThat(result.text()).contains("Line 2: ", "max.request.size is 200");
    }

    @Test
    void editThroughTheApiKeepsTheTypeAndUnknownFields() {
        registry.register("edited-value", 40, "PROTOBUF", EVENTS, "[]");
        create("edited");
        var original =
                Base64.getEncoder()
                        .encodeToString(HexFormat.of().parseHex("0000000028020208014807"));
        var value =
                Map.of(
                        "text",
                        "{\"id\":2,\"@unknownFields\":[9]}",
                        "encoding",
                        Map.of("format", "protobuf", "originalBase64", original));

        var response =
                api.send("POST", "/api/v1/topics/edited/records", Json.of(Map.of("value", value)));

        assertThat(hexValues("edited"))
                .as(response.body())
                .containsExactly("0000000028020208024807");
    }

    @Test
    void apisOwnExportIsImportedWithItsEdit() throws IOException {
        registry.register("jsonl-value", 41, record("Event", longField("id")));
        create("jsonl", "000000002902", "000000002904");
        var lines = api.send("GET", "/api/v1/topics/jsonl/export?from=oldest", "").body();

        moldau(
                        "produce jsonl --format json --value-format avro -i %s",
                        file(lines.replace("id\\\":2", "id\\\":3")))
                .assertSuccess();

        assertThat(hexValues("jsonl")).endsWith("000000002902", "000000002906");
    }
}
