package io.moldau.broker.app;

import static io.moldau.broker.app.RegistryTestClient.record;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.admin.model.RecordModel.Encoding;
import io.moldau.broker.admin.model.RecordModel.NewData;
import io.moldau.broker.admin.model.RecordModel.ProduceRecordRequest;
import io.moldau.broker.admin.model.SchemaModel.SubjectRequest;
import io.moldau.broker.admin.resource.ApiTestClient;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.cli.CommandResult;
import io.moldau.cli.common.ExitStatus;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `moldau produce`, the admin API and `moldau schemas validate` on topics that have a subject.
/// Only node 1 serves the registry, and the commands start from node 2.
class TopicSchemaToolsTest {
    private static final Map<String, String> VALIDATED =
            Map.of(ValidationRule.VALUE_VALIDATION, "true");
    private static final InProcessNodes NODES = new InProcessNodes();

    @TempDir static Path directory;
    private static RegistryTestClient registry;

    @BeforeAll
    static void start() {
        NODES.startAll(
                2,
                number -> {
                    var settings = new HashMap<>(NODES.joinSettings(number, 2));
                    settings.put("log.dir", directory.resolve("node" + number).toString());
                    settings.put("admin.listen", "127.0.0.1:0");
                    settings.putAll(number == 1 ? RegistryTestClient.ENABLED : Map.of());
                    return settings;
                });
        registry = RegistryTestClient.of(NODES.node(1));
    }

    @AfterAll
    static void stop() {
        NODES.close();
    }

    /// Returns the id of the topic's schema, a record with the int `a`.
    private static int createTopic(String name, Map<String, String> settings) {
        NODES.clients().createTopic(new NewTopic(name, 1, (short) 1).configs(settings));
        return registry.add(name + "-value", record("a"), "");
    }

    private static CommandResult run(String line, String input) {
        return CommandResult.of(
                line + " -b " + InProcessNodes.address(NODES.node(2)),
                new ByteArrayInputStream(input.replace('\'', '"').getBytes(UTF_8)));
    }

    private static String file(String text) throws IOException {
        return " -i "
                + Files.writeString(
                        Files.createTempFile(directory, "input", ""), text.replace('\'', '"'));
    }

    /// Returns each record as `key:value`, with the characters of its bytes.
    private static List<String> stored(String topic) {
        return NODES.clients().read(topic).stream()
                .map(each -> each.key() + ":" + each.value())
                .toList();
    }

    private static String framed(int id, String payload) {
        return "\0\0\0\0" + (char) id + payload;
    }

    private static String hex(int id, String payload) {
        return "00" + HexFormat.of().toHexDigits(id) + payload;
    }

    private static void assertFails(CommandResult result, String... texts) {
        assertThat(result.text()).contains(texts);
        assertThat(result.status()).isOne();
    }

    @Test
    void encodesTheTextOfEachInputFormatWithTheTopicsSchemas() {
        int value = createTopic("encoded", Map.of());
        int key = registry.add("encoded-key", "'string'", "");

        run("produce encoded -K :", "k:{'a': 1}\r\n").assertSuccess();
        run("produce encoded -k k", "{'a': 1}").assertSuccess();
        run("produce encoded --format json", "{'key': 'k', 'value': {'a': 1}}").assertSuccess();
        run("produce encoded --format json", "{'keyDecoded': 'k', 'valueDecoded': {'a': 1}}")
                .assertSuccess();
        run("produce encoded --format csv", "key,value\nk,'{''a'': 1}'\n").assertSuccess();
        run("produce encoded --format csv-rows --key-column a", "a\n1\n").assertSuccess();

        var expected = framed(key, "\2k") + ":" + framed(value, "\2");
        assertThat(stored("encoded"))
                .containsExactly(
                        expected,
                        expected,
                        expected,
                        expected,
                        expected,
                        expected.replace('k', '1'));
    }

    @Test
    void encodesWithTheSubjectInTheContextOfTheTopic() {
        var settings = new HashMap<>(VALIDATED);
        settings.put(ValidationRule.CONTEXT, ".shop");
        createTopic("scoped", settings);
        int value = registry.add(":.shop:scoped-value", record("a", "b"), "");
        int key = registry.add(":.shop:scoped-key", "'string'", "");

        run("produce scoped -k k", "{'a': 1, 'b': 2}").assertSuccess();
        assertThat(produce(1, "scoped", "{\"a\": 1, \"b\": 2}", null).status()).isEqualTo(200);

        assertThat(stored("scoped"))
                .containsExactly(
                        framed(key, "\2k") + ":" + framed(value, "\2\4"),
                        "null:" + framed(value, "\2\4"));
    }

    @Test
    void theContextOfTheTopicAppliesToARegistryUrlThatNamesNone() {
        createTopic("addressed", Map.of(ValidationRule.CONTEXT, ".site"));
        int id = registry.add(":.site:addressed-value", record("inSite"), "");
        registry.add(":.other:addressed-value", record("inOther"), "");
        var url = " --schema-registry " + NODES.node(1).schemaRegistryUrl().orElseThrow();

        run("produce addressed" + url, "{'inSite': 1}").assertSuccess();

        assertThat(stored("addressed")).containsExactly("null:" + framed(id, "\2"));
        var consume = "consume addressed -e --value-format avro" + url;
        assertThat(run(consume, "").assertSuccess()).contains("{\"inSite\":1}");
        assertThat(run(consume + "/contexts/.other", "").assertSuccess())
                .contains("{\"inOther\":1}");
    }

    @Test
    void rejectsInputThatDoesNotFitWithItsLineAndField() throws IOException {
        createTopic("unfit", Map.of());
        var input = file("{'a': 1}\n{'a': 'x'}\nplain\n");

        assertFails(
                run("produce unfit --dry-run" + input, ""),
                "Line 2: Field 'a'",
                "Line 3: ",
                "2 records");
        assertFails(
                run("produce unfit" + input, ""),
                "Line 2: Field 'a'",
                "'unfit-value'",
                "--raw",
                "No record was sent");
        assertFails(run("produce unfit", "plain\n"), "Line 1: ");
        assertThat(stored("unfit")).isEmpty();
    }

    @Test
    void sendsOtherDataOnlyIfTheUserNamesIt() {
        createTopic("named", Map.of());

        run("produce named --raw", "a").assertSuccess();
        run("produce named --value-format text -k k", "b").assertSuccess();
        run("produce named --format json", "{'valueBase64': 'Yw=='}\n{'value': null}")
                .assertSuccess();
        run("produce without-subject", "d").assertSuccess();

        assertThat(stored("named")).containsExactly("null:a", "k:b", "null:c", "null:null");
        assertThat(stored("without-subject")).containsExactly("null:d");
    }

    @Test
    void anImportKeepsTheBytesAndAddsNoRecordWithoutASchemaToAnotherTopic() throws IOException {
        createTopic("source", Map.of());
        createTopic("target", Map.of());
        run("produce source", "{'a': 1}").assertSuccess();
        run("produce source --raw", "{'a': 2}").assertSuccess();
        var before = stored("source");
        var export =
                " --format json"
                        + file(
                                run("consume source -e --format json", "")
                                        .assertSuccess()
                                        .lines()
                                        .filter(line -> line.startsWith("{"))
                                        .collect(Collectors.joining("\n")));

        assertFails(
                run("produce target" + export, ""),
                "Line 2: value: It was exported without a schema id");
        run("produce target --raw" + export, "").assertSuccess();
        run("produce source" + export, "").assertSuccess();

        assertThat(stored("target")).isEqualTo(before);
        assertThat(stored("source").subList(2, 4)).isEqualTo(before);
    }

    @Test
    void sendsNothingIfTheSubjectCannotBeRead() {
        createTopic("unread", Map.of());
        var noRegistry = "http://127.0.0.1:" + NODES.api(2).port();

        assertFails(
                run("produce unread --schema-registry " + noRegistry, "plain"),
                "Cannot read the subject 'unread-value'",
                "--raw");
        assertThat(stored("unread")).isEmpty();
    }

    private static ApiTestClient.Response produce(
            int node, String topic, String text, @Nullable DataFormat format) {
        var encoding = format == null ? null : new Encoding(format, null, null, null, null);
        return NODES.api(node)
                .withToken()
                .send(
                        ApiRoutes.PRODUCE,
                        new ProduceRecordRequest(
                                topic, 0, null, new NewData(text, null, encoding), List.of()));
    }

    @Test
    void theAdminApiEncodesTextWithoutAnEncoding() {
        int id = createTopic("api", Map.of());

        assertThat(produce(1, "api", "{\"a\": 1}", null).status()).isEqualTo(200);
        assertThat(produce(1, "api", "{\"a\": true}", null).body())
                .contains("Field 'a'", "api-value");
        assertThat(produce(2, "api", "plain", null).body()).contains("serves no schema registry");
        assertThat(produce(1, "api", "plain", DataFormat.TEXT).status()).isEqualTo(200);

        assertThat(stored("api")).containsExactly("null:" + framed(id, "\2"), "null:plain");
    }

    @Test
    void theAdminApiUsesTheSchemaThatARequestSelectsWithoutAFormat() {
        int first = createTopic("selected", Map.of());
        registry.add("selected-value", record("a", "b?"), "");
        var value =
                new NewData(
                        "{\"a\": 1}", null, new Encoding(DataFormat.AUTO, first, null, null, null));

        NODES.api(1)
                .withToken()
                .call(
                        ApiRoutes.PRODUCE,
                        new ProduceRecordRequest("selected", 0, null, value, List.of()));

        assertThat(stored("selected")).containsExactly("null:" + framed(first, "\2"));
    }

    @Test
    void namesTheLinesThatTheBrokerRejects() {
        int id = createTopic("strict", VALIDATED);
        var lines = hex(id, "02\n00\n") + hex(id, "0202\n");

        assertFails(
                run("produce strict --value-format hex --dry-run", lines),
                "Line 2: ",
                "Line 3: ",
                "2 records");
        var result =
                run(
                        "produce strict --value-format hex -X linger.ms=20000 -X request.timeout.ms=9000",
                        lines);
        assertFails(
                result, "Line 2: ", "schema id", "Line 3: ", "1 bytes follow", "2 invalid records");
        assertThat(result.text()).doesNotContain("Line 1");
        assertThat(produce(1, "strict", "plain", DataFormat.TEXT).body()).contains("schema id");
        assertThat(stored("strict")).isEmpty();
    }

    @Test
    void listsTheStoredRecordsThatTheBrokerWouldReject() throws InterruptedException {
        int id = createTopic("old", Map.of());
        int deleted = registry.add("old-value", record("a", "b?"), "");
        int foreign = registry.add("foreign-value", record("c"), "");
        registry.send("DELETE /subjects/old-value/versions/2");
        registry.send("PUT /config/new-value", "{'alias':'old-value'}");
        NODES.clients().createTopic(new NewTopic("new", 1, (short) 1).configs(VALIDATED));
        var guid =
                UUID.fromString(
                        NODES.api(1)
                                .call(ApiRoutes.SUBJECT, new SubjectRequest("old-value", 1, null))
                                .guid());
        var header =
                new RecordHeader(
                        "__value_schema_id",
                        ByteBuffer.allocate(17)
                                .put((byte) 1)
                                .putLong(guid.getMostSignificantBits())
                                .putLong(guid.getLeastSignificantBits())
                                .array());
        var values =
                List.of(
                        hex(id, "02"),
                        "02",
                        "7b7d",
                        hex(id, ""),
                        hex(deleted, "0202"),
                        hex(foreign, "02"),
                        "007fffffff02");
        var rejected = new ArrayList<Integer>();
        try (var producer = NODES.clients().bytesProducer()) {
            for (int i = 0; i < values.size(); i++) {
                for (var topic : List.of("old", "new")) {
                    var record =
                            new ProducerRecord<byte[], byte[]>(
                                    topic, HexFormat.of().parseHex(values.get(i)));
                    if (i == 1) {
                        record.headers().add(header);
                    }
                    try {
                        producer.send(record).get();
                    } catch (ExecutionException failure) {
                        assertThat(failure).hasCauseInstanceOf(InvalidRecordException.class);
                        rejected.add(i);
                    }
                }
            }
        }

        var table = run("schemas validate old", "");

        assertThat(rejected).containsExactly(2, 3, 4, 5, 6);
        assertFails(table, "values of 7 records: 5 would be rejected");
        assertThat(table.text())
                .containsPattern("0 +2 +value .*no_schema_id")
                .containsPattern("0 +3 +value +a +payload")
                .containsPattern("(?s)(0 +[456] +value[^\n]*unknown_schema.*){3}");
        assertFails(
                run(
                        "schemas validate old --format json --limit 1 -o 3 -c schema.validation.payload=false",
                        ""),
                "\"checked\":4,\"invalid\":3,\"records\":[{\"partition\":0,\"offset\":4,\"part\":\"value\"",
                "}],\"unchecked\":[]");
        assertThat(run("schemas validate new", "").assertSuccess()).contains("2 records: none");
        assertFails(
                run(
                        "schemas validate new -c %s=%s"
                                .formatted(
                                        ValidationRule.VALUE_STRATEGY,
                                        ValidationRule.RECORD_NAME_STRATEGY),
                        ""),
                "2 would be rejected");
        assertThat(run("schemas validate old -c schema.validation.payload=no", "").status())
                .isEqualTo(ExitStatus.USAGE);
    }
}
