package io.moldau.broker.app;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.text.Json;
import io.moldau.testing.TestClients;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The formats and errors of the REST Proxy's API. A Java consumer reads what is stored.
class HttpProduceTest {
    private static final int BODY_BYTES_MAX = 3 << 20;
    private static final String ONE_RECORD = "{'records':[{'value':1}]}";

    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static RestTestClient rest;
    private static Admin admin;

    @BeforeAll
    static void start() {
        var settings = new HashMap<>(RestTestClient.ENABLED);
        settings.putAll(RegistryTestClient.ENABLED);
        settings.put("http.produce.max.body.bytes", Integer.toString(BODY_BYTES_MAX));
        nodes = TestNodes.withApi(directory, 1, settings);
        rest = RestTestClient.of(nodes.node(1));
        admin = nodes.clients().admin();
        create("untouched", 1, Map.of());
    }

    @AfterAll
    static void stop() {
        admin.close();
        nodes.close();
    }

    private static void create(String topic, int partitions, Map<String, String> settings) {
        nodes.clients().createTopic(new NewTopic(topic, partitions, (short) 1).configs(settings));
    }

    private static List<String> values(String topic) {
        return nodes.clients().read(topic).stream().map(ConsumerRecord::value).toList();
    }

    private static void assertNothingStored() {
        var partition = new TopicPartition("untouched", 0);
        var end = admin.listOffsets(Map.of(partition, OffsetSpec.latest()));
        assertThat(TestClients.get(end.partitionResult(partition)).offset()).isZero();
    }

    /// Returns each value after its schema id, in hexadecimal.
    private static List<String> payloads(String topic, int schemaId, int count) {
        var payloads = new ArrayList<String>();
        try (var consumer = nodes.clients().bytesConsumer()) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            consumer.seekToBeginning(consumer.assignment());
            while (payloads.size() < count) {
                for (var record : consumer.poll(Duration.ofMillis(100))) {
                    var value = record.value();
                    assertThat(ByteBuffer.wrap(value).getInt(1)).isEqualTo(schemaId);
                    payloads.add(HexFormat.of().formatHex(value, 5, value.length));
                }
            }
        }
        return payloads;
    }

    private static String quoted(String schema) {
        return Json.of(schema.replace('\'', '"'));
    }

    private static int schemaIdIn(String response) {
        var id = Pattern.compile("schema_id':([0-9]+)").matcher(response);
        assertThat(id.find()).as(response).isTrue();
        return Integer.parseInt(id.group(1));
    }

    @Test
    void jsonIsStoredCompactlyAndNumbersKeepTheirDigits() {
        create("json", 1, Map.of());

        var response =
                rest.v2(
                        "json",
                        "json",
                        """
                        \ufeff{'records': [
                          {'value': {'id': 12345678901234567890123, 'price': 0.10, 'e': 1E400}},
                          {'value':[9007199254740993,-0.0,true,null,'a b']},
                          {'value': 'caf\\u00e9\\n', 'key': 1}, {'value': 17 }, {'value':false},
                          {'key': 'gone', 'value': null}]}
                        """);

        assertThat(response)
                .startsWith(
                        "200 {'offsets':[{'partition':0,'offset':0,'error_code':null,'error':null},")
                .endsWith(
                        "'offset':5,'error_code':null,'error':null}],'key_schema_id':null,'value_schema_id':null}");
        assertThat(values("json"))
                .containsExactly(
                        "{\"id\":12345678901234567890123,\"price\":0.10,\"e\":1E400}",
                        "[9007199254740993,-0.0,true,null,\"a b\"]",
                        "\"café\\n\"",
                        "17",
                        "false",
                        null);
    }

    @Test
    void aKeyHasThePartitionThatAJavaProducerSelects() throws Exception {
        create("keyed", 7, Map.of());
        var expected = new ArrayList<String>();
        try (var producer = nodes.clients().with("linger.ms", 0).producer()) {
            for (int i = 0; i < 20; i++) {
                var sent = producer.send(new ProducerRecord<>("keyed", "key" + i, ""));
                expected.add("'partition_id':" + sent.get().partition());
            }
        }

        var response =
                rest.v3(
                        "keyed",
                        IntStream.range(0, 20)
                                .mapToObj("{'key':{'type':'STRING','data':'key%s'}}"::formatted)
                                .collect(joining("\n")));

        assertThat(Pattern.compile("'partition_id':[0-9]").matcher(response).results())
                .map(found -> found.group())
                .isEqualTo(expected);
    }

    @Test
    void aRecordsPartitionTakesPrecedenceOverThatOfThePath() {
        create("binary", 3, Map.of());

        var response =
                rest.v2(
                        "binary",
                        "binary/partitions/2",
                        "{'records':[{'value':'YT8\\/'},{'value':'Yg==','partition':1},{'value':''}]}");

        assertThat(response).startsWith("200 ");
        assertThat(nodes.clients().readValues("binary", 2)).containsExactly("a??", "");
        assertThat(nodes.clients().readValues("binary", 1)).containsExactly("b");
    }

    @Test
    void v3StoresHeadersAndTheTimestamp() {
        create("full", 2, Map.of("retention.ms", "-1"));

        var response =
                rest.v3(
                        "full",
                        """
                        {'partition_id':1,'timestamp':'2021-02-05T20:14:42+01:00',
                         'headers':[{'name':'b','value':'MQ=='},{'name':'a'}],
                         'key':{'data':'aw==','type':'BINARY'},'value':{'type':'STRING','data':'é\\t'}}
                        """);

        assertThat(response)
                .isEqualTo(
                        "200 {'error_code':200,'cluster_id':'%s','topic_name':'full','partition_id':1,'offset':0,'timestamp':'2021-02-05T19:14:42Z','key':{'type':'BINARY','size':1},'value':{'type':'STRING','size':3}}\r\n",
                        rest.clusterId());
        var record = nodes.clients().read("full").getFirst();
        assertThat(List.of(record.key(), record.value(), record.timestamp()))
                .containsExactly("k", "é\t", 1_612_552_482_000L);
        assertThat(record.headers()).map(header -> header.key()).containsExactly("b", "a");
        assertThat(record.headers().lastHeader("b").value()).asString(UTF_8).isEqualTo("1");
        assertThat(record.headers().lastHeader("a").value()).isNull();
    }

    @Test
    void aFailedRecordOfV3FailsTheStatusButNotTheOtherRecords() {
        create("mixed", 1, Map.of());
        var good = "'value':{'type':'JSON','data':1}";
        var bad = "'value':{'type':'BINARY','data':'?'}";

        assertThat(rest.v3("mixed", "{%s}{%s}{%s}".formatted(good, bad, good)).lines())
                .satisfiesExactly(
                        first -> assertThat(first).startsWith("400 {'error_code':200,"),
                        second -> assertThat(second).contains("'error_code':400", "Base64"),
                        third -> assertThat(third).contains("'offset':1"));
        assertThat(
                        rest.batch(
                                "mixed",
                                "{'entries':[{'id':'a',%s},{'id':'b',%s}]}".formatted(bad, good)))
                .startsWith("400 {'error_code':400,'message':'1 of 2 records failed.")
                .contains("'successes':[{'id':'b',", "'failures':[{'id':'a','error_code':400,");
        assertThat(rest.batch("mixed", "{'entries':[{'id':'a',%s}]}".formatted(good)))
                .startsWith("207 {'successes':[{'id':'a',")
                .endsWith("'failures':[]}");
        assertThat(values("mixed")).containsExactly("1", "1", "1", "1");
    }

    private static String json(Object data) {
        return "{'value':{'type':'JSON','data':%s}}".formatted(data);
    }

    @Test
    void aStreamGetsEachResultInAChunkBeforeItEnds() throws Exception {
        create("stream", 1, Map.of());

        try (var stream = rest.stream("stream")) {
            assertThat(stream.send(json(0) + "\n{'value':").status()).isEqualTo(200);
            assertThat(stream.chunk()).contains("'error_code':200", "'offset':0,");
            stream.send("{'type':'JSON','data':'}'}}" + json(2));
            assertThat(stream.chunk()).contains("'offset':1,").hasLineCount(1);
            assertThat(stream.chunk()).contains("'offset':2,");
            assertThat(stream.send("\n").send("").chunk()).isEmpty();
        }
        assertThat(values("stream")).containsExactly("0", "\"}\"", "2");
    }

    @Test
    void aStreamMayBeLongerThanABody() throws Exception {
        create("long", 1, Map.of());
        var sent =
                IntStream.range(0, 2_000)
                        .mapToObj(i -> "\"" + i + "x".repeat(i % 100 == 0 ? 200_000 : 500) + "\"")
                        .toList();

        try (var stream = rest.stream("long")) {
            var body = sent.stream().map(HttpProduceTest::json).collect(joining());
            var sending = new FutureTask<>(() -> stream.send(body).send(""));
            Thread.startVirtualThread(sending);

            assertThat(stream.status()).isEqualTo(200);
            var results = new StringBuilder();
            for (var chunk = stream.chunk(); !chunk.isEmpty(); chunk = stream.chunk()) {
                results.append(chunk);
            }
            sending.get();
            assertThat(results.toString().lines())
                    .hasSameSizeAs(sent)
                    .allMatch(line -> line.startsWith("{'error_code':200,"));
        }
        assertThat(values("long").equals(sent)).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    data   | {'value':{'type':'BINARY','data':'?'}} | 400
                    syntax | {'value':}                             | 400
                    field  | {'valeu':null}                         | 422
                    """)
    void aStreamEndsWithoutItsLastChunkAfterAFailure(String name, String record, int code)
            throws Exception {
        var topic = "failed-" + name;
        create(topic, 1, Map.of());

        try (var stream = rest.stream(topic)) {
            assertThat(stream.send(json(0)).status()).isEqualTo(200);
            assertThat(stream.chunk()).contains("'offset':0,");
            assertThat(stream.send(record).chunk())
                    .startsWith("{'error_code':" + code)
                    .endsWith("}\r\n");
            assertThatThrownBy(stream.send(json(1)).send("")::chunk)
                    .isInstanceOf(EOFException.class);
        }
        assertThat(values(topic)).containsExactly("0");
    }

    @Test
    void aStreamThatFailsAtItsStartHasTheStatusOfTheFailure() throws Exception {
        try (var invalid = rest.stream("untouched");
                var empty = rest.stream("untouched");
                var large = rest.stream("untouched")) {
            assertThat(invalid.send("{'value':{'type':'STRING','data':1}}").status())
                    .isEqualTo(400);
            assertThat(empty.send("").status()).isEqualTo(422);
            assertThat(large.send(json("'" + "x".repeat(BODY_BYTES_MAX) + "'")).status())
                    .isEqualTo(413);
        }
        assertNothingStored();
    }

    @Test
    void aRequestOfV3ThatExceedsALimitStoresNoRecord() {
        var versions =
                IntStream.rangeClosed(1, 101)
                        .mapToObj("{'value':{'schema_version':%s,'data':1}}"::formatted)
                        .collect(joining());

        assertThat(rest.v3("untouched", versions + json(1)))
                .startsWith("413 {'error_code':413,")
                .contains("100 schemas");
        assertNothingStored();
    }

    @Test
    void aNumberMayBeAStringOfDigits() {
        create("digits", 2, Map.of());

        assertThat(rest.v2("json", "digits", "{'records':[{'value':1,'partition':'1'}]}"))
                .startsWith("200 {'offsets':[{'partition':1,");
    }

    @Test
    void escapedCharactersOutsideTheBasicPlaneAreKept() {
        create("escaped", 1, Map.of());
        var object = "{'\\uD83D\\uDE00':'\\uD83D\\uDE00'}";

        assertThat(rest.v3("escaped", json(object))).startsWith("200 ");
        assertThat(values("escaped")).containsExactly(object.replace('\'', '"'));
    }

    @Test
    void avroIsReadFromItsJsonEncodingAndItsSchemaIsRegistered() {
        var schema =
                quoted(
                        "{'type':'record','name':'A','fields':[{'name':'n','type':['null','long']},{'name':'b','type':'bytes'},{'name':'m','type':['null',{'type':'map','values':{'type':'map','values':'int'}}]}]}");
        var records = "'records':[{'value':{'n':{'long':1},'b':'\\u00ffA','m':{'map':{}}}}]";

        int id =
                schemaIdIn(
                        rest.v2(
                                "avro",
                                "avro",
                                "{%s,'value_schema':%s}".formatted(records, schema)));
        var byId = rest.v2("avro", "avro", "{%s,'value_schema_id':%s}".formatted(records, id));
        var latest = rest.v3("avro", "{'value':{'data':{'n':null,'b':'','m':null}}}");

        assertThat(byId).endsWith("'value_schema_id':" + id + "}");
        assertThat(latest)
                .contains(
                        "'value':{'type':'AVRO','size':8,'subject':'avro-value','schema_id':%s,'schema_version':1}"
                                .formatted(id));
        assertThat(payloads("avro", id, 3))
                .containsExactly("020204ff410200", "020204ff410200", "000000");
        assertThat(rest.v2("avro", "avro", "{'records':[{'value':{}}],'value_schema':'\\'int\\''}"))
                .startsWith("422 {'error_code':42207");
        assertThat(rest.v2("protobuf", "avro", "{%s,'value_schema_id':%s}".formatted(records, id)))
                .contains("42207", "has the format avro");
    }

    @Test
    void anotherRegistryIsReadButGetsNoNewSchema() {
        int id = RegistryTestClient.of(nodes.node(1)).add("remote-value", "'int'", "");
        var settings = new HashMap<>(RestTestClient.ENABLED);
        settings.put("schema.registry.url", nodes.node(1).schemaRegistryUrl().orElseThrow());
        try (var other = TestNodes.withApi(directory.resolve("other"), 1, settings)) {
            var client = RestTestClient.of(other.node(1));
            var byText = "{'value_schema':'\\'%s\\'','records':[{'value':1}]}";

            assertThat(
                            List.of(
                                    client.v2("avro", "remote", byText.formatted("int")),
                                    client.v3("remote", "{'value':{'data':1}}"),
                                    client.v3(
                                            "remote",
                                            "{'value':{'data':1,'schema_id':" + id + "}}")))
                    .allMatch(
                            response -> response.startsWith("200 ") && schemaIdIn(response) == id);
            assertThat(client.v2("avro", "remote", byText.formatted("long")))
                    .contains("42207", "Register it first");
        }
    }

    @Test
    void protobufUsesTheFirstMessageType() {
        var schema = quoted("syntax='proto3'; package p; message A { int64 n = 1; } message B {}");

        int id =
                schemaIdIn(
                        rest.v2(
                                "protobuf",
                                "proto",
                                "{'value_schema':%s,'records':[{'value':{'n':9007199254740993}}]}"
                                        .formatted(schema)));
        var byName =
                rest.v3(
                        "proto",
                        "{'value':{'type':'PROTOBUF','subject_name_strategy':'TOPIC_RECORD_NAME','schema':%s,'data':{}}}"
                                .formatted(schema));

        assertThat(byName).contains("'subject':'proto-p.A'");
        assertThat(payloads("proto", id, 2)).containsExactly("00088180808080808010", "00");
    }

    @Test
    void jsonIsCheckedAgainstItsSchema() {
        var schema = quoted("{'type':'object','required':['n']}");
        var request = "{'value_schema':" + schema + ",'records':[{'value':{'n':1.10}}%s]}";

        assertThat(rest.v2("jsonschema", "checked", request.formatted(",{'value':{}}")))
                .startsWith("400 {'error_code':400,'message':'The value of the record at index 1");
        int id = schemaIdIn(rest.v2("jsonschema", "checked", request.formatted("")));
        assertThat(rest.v3("checked", "{'value':{'schema_version':1,'data':{'n':2}}}"))
                .contains("'offset':1", "JSONSCHEMA");
        assertThat(payloads("checked", id, 2))
                .map(hex -> new String(HexFormat.of().parseHex(hex), UTF_8))
                .containsExactly("{\"n\":1.10}", "{\"n\":2}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    json   | ``                                                  | 42206 | no body
                    json   | {'records':[{'value':1}                             | 400   | incomplete
                    json   | {'records':[{'value':01}]}                          | 400   | not JSON
                    json   | {'records':[{'value':1}]}{}                         | 400   | More text
                    json   | {'records':[{'value':NaN}]}                         | 400   | token 'NaN'.
                    json   | {'records':[]}                                      | 422   | one element in 'records'
                    json   | {'records':[{'value':1},{}]}                        | 422   | needs a 'key'
                    json   | {'records':[{'valeu':1}]}                           | 422   | 'valeu' is unknown
                    json   | {'records':[{'value':1,'value':2}]}                 | 422   | repeated
                    json   | {'records':[{'value':1,'partition':0.5}]}           | 422   | integer
                    json   | {'records':[{'value':1}],'value_schema_id':1}       | 422   | content type
                    json   | {'records':[{'value':1,'partition':1}]}             | 40402 | no partition 1
                    binary | {'records':[{'value':'YQ=='},{'value':'a b'}]}      | 400   | Base64
                    avro   | {'records':[{'value':1}]}                           | 42202 | value_schema
                    avro   | {'records':[{'key':1}]}                             | 42201 | key_schema
                    avro   | {'records':[{'value':1}],'value_schema_id':999}     | 42207 | id 999
                    avro   | {'records':[{'value':1}],'value_schema':'{'}        | 42207 | rejected
                    xml    | {'records':[{'value':1}]}                           | 415   | Content-Type
                    v3     | ` `                                                 | 42206 | no body
                    v3     | [{'value':null}]                                    | 422   | records:batch
                    v3     | {'value':null,'timestamp':'2999-01-01T00:00:00Z'}   | 40002 | after.max.ms
                    v3     | {}                                                  | 422   | needs a 'key'
                    v3     | {'value':{'type':'JSON'}}                           | 422   | no 'data'
                    v3     | {'value':{'type':'XML','data':1}}                   | 422   | not one of
                    v3     | {'value':{'type':'STRING','data':'\\ud800'}}        | 400   | surrogate
                    v3     | {'value':{'data':1}}                                | 42207 | untouched-value
                    v3     | {'value':null,'timestamp':'2027-01-01T00:00'}       | 422   | timestamp
                    v3     | {'value':null}{'value':                             | 400   | incomplete
                    batch  | {'entries':[{'value':null}]}                        | 42208 | 'id'
                    batch  | {'entries':[{'id':'a','value':null},{'id':'a','value':null}]} | 42208 | Two entries
                    """)
    void aBadRequestStoresNothing(String format, String body, String code, String message) {
        var response =
                switch (format) {
                    case "v3" -> rest.v3("untouched", body);
                    case "batch" -> rest.batch("untouched", body);
                    default -> rest.v2(format, "untouched", body);
                };

        assertThat(response)
                .startsWith(code.substring(0, 3) + " {'error_code':" + code + ",")
                .contains(message);
        assertNothingStored();
    }

    @Test
    void aBodyThatIsTooLargeOrNotUtf8IsRejectedWithAndWithoutItsLength() throws Exception {
        var large = "{\"records\":[{\"value\":1}]}" + " ".repeat(BODY_BYTES_MAX);
        var latin = "{\"records\":[{\"value\":\"é\"}]}".getBytes(ISO_8859_1);

        assertThat(rest.v2("json", "untouched", large)).startsWith("413 {'error_code':413,");
        assertThat(postChunks(large.getBytes(UTF_8))).contains("413", "max.body.bytes");
        assertThat(postChunks(latin)).contains("400", "UTF-8");
        assertThat(rest.v3("untouched", "{'value':null}".repeat(100_001))).startsWith("413 ");
        assertNothingStored();
    }

    private static String postChunks(byte[] body) throws Exception {
        var url = nodes.node(1).httpProduceUrl().orElseThrow() + "/topics/untouched";
        var request =
                HttpRequest.newBuilder(URI.create(url))
                        .header("Content-Type", "application/vnd.kafka.json.v2+json; charset=utf-8")
                        .POST(
                                HttpRequest.BodyPublishers.ofInputStream(
                                        () -> new ByteArrayInputStream(body)));
        try (var client = HttpClient.newHttpClient()) {
            return client.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
        }
    }

    @Test
    void recordsAreSplitIntoBatchesThatFitAndNoneOvertakesOneThatIsTooLarge() {
        create("small", 1, Map.of("max.message.bytes", "1000"));
        var fitting = IntStream.range(1_000, 2_000).mapToObj(Integer::toString).toList();
        var records = fitting.stream().map("{'value':%s},"::formatted).collect(joining());

        var response =
                rest.v2(
                        "json",
                        "small",
                        "{'records':[%s{'value':'%s'},{'value':1}]}"
                                .formatted(records, "x".repeat(1_000)));

        assertThat(response)
                .startsWith(
                        "413 {'error_code':413,'message':'2 of 1002 records failed. The record exceeds max.message.bytes")
                .contains("'offset':999,'error_code':null", "'offset':null,'error_code':50002");
        assertThat(rest.v2("json", "small", ONE_RECORD)).contains("'offset':1000,");
        assertThat(values("small").subList(0, 1_000)).isEqualTo(fitting);
    }

    @Test
    void theRulesOfATopicApply() {
        create("validated", 1, Map.of("confluent.value.schema.validation", "true"));
        create("compacted", 1, Map.of("cleanup.policy", "compact"));

        assertThat(rest.v2("json", "validated", ONE_RECORD))
                .startsWith("400 {'error_code':40002,")
                .contains("schema");
        assertThat(
                        rest.v2(
                                "avro",
                                "validated",
                                "{'value_schema':'\\'int\\'','records':[{'value':1}]}"))
                .contains("'offset':0,");
        assertThat(rest.v2("json", "compacted", "{'records':[{'key':1,'value':1},{'value':2}]}"))
                .containsPattern("^400 .*2 of 2 records failed. [^']*key")
                .contains("rejected another record", "It is not stored.");
        assertThat(rest.v2("json", "compacted", "{'records':[{'key':1,'value':3}]}"))
                .startsWith("200 ");
        assertThat(values("compacted")).containsExactly("3");
        assertThat(rest.v2("json", "__consumer_offsets", ONE_RECORD)).startsWith("400 ");
        assertThat(rest.v2("json", "a%20b", ONE_RECORD)).startsWith("400 ");
    }

    @Test
    void aTopicThatIsCreatedAgainGetsItsRecords() {
        for (int round = 0; round < 2; round++) {
            assertThat(rest.v2("json", "again", ONE_RECORD)).contains("'offset':0,");
            assertThat(rest.v2("json", "again/partitions/0", ONE_RECORD)).startsWith("200 ");
            TestClients.get(admin.deleteTopics(List.of("again")).all());
        }
    }

    @Test
    void aProducerCanLookUpTheClusterAndItsTopic() {
        var cluster = "/v3/clusters/" + rest.clusterId();

        assertThat(rest.get("/v3/clusters")).contains("'cluster_id':'" + rest.clusterId() + "'");
        assertThat(rest.get("/kafka" + cluster + "/topics/untouched"))
                .contains("'partitions_count':1", "/kafka" + cluster);
        assertThat(rest.get("/topics/")).contains("'untouched'");
        assertThat(rest.get("/topics/untouched/partitions"))
                .isEqualTo(
                        "200 [{'leader':1,'partition':0,'replicas':[{'broker':1,'in_sync':true,'leader':true}]}]");
        assertThat(rest.get("/topics/missing")).startsWith("404 {'error_code':40401,");
        assertThat(rest.post("/v3/clusters/other/topics/untouched/records", "application/json", ""))
                .contains("404", rest.clusterId());
        assertThat(rest.post("/consumers/group", "application/json", "{}")).startsWith("404 ");
        assertThat(rest.get(rest.recordsPath("untouched"))).startsWith("405 ");
    }

    @Test
    void aWebPageCannotProduce() {
        var record = "{'value':{'type':'JSON','data':1}}";
        var rebound = rest.with("Host", "shop.example").with("Origin", "http://shop.example");

        assertThat(rest.with("Origin", "http://shop.example").v3("untouched", record))
                .startsWith("403 ");
        assertThat(rebound.v3("untouched", record)).contains("403", "Host header");
        assertThat(rest.post(rest.recordsPath("untouched"), "text/plain", record))
                .startsWith("415 ");
        assertThat(rest.with("X-Forwarded-For", "192.0.2.1").v3("untouched", record))
                .contains("403", "http.produce.remote.insecure");
        assertNothingStored();
    }

    @Test
    void thePortIsNotOpenedToOtherMachinesWithoutProtection() {
        var settings =
                Map.of(
                        "log.dir",
                        directory.resolve("open").toString(),
                        "http.produce.listen",
                        ":0");

        assertThatThrownBy(() -> InProcessNodes.startNode(settings).close())
                .hasMessageContainingAll("without a login", "http.produce.remote.insecure");
    }

    @Test
    void theLimitOfConnectionsPerAddressApplies() throws Exception {
        var settings = new HashMap<>(RestTestClient.ENABLED);
        settings.put("max.connections.per.ip", "0");
        settings.put("max.connections.per.ip.overrides", "127.0.0.1:1");
        settings.put("log.dir", directory.resolve("limited").toString());
        try (var node = InProcessNodes.startNode(settings)) {
            var client = RestTestClient.of(node);

            try (var first = new RestTestStream(client, "/")) {
                assertThat(first.status()).isEqualTo(405);
                assertThatThrownBy(() -> statusOfRoot(client)).isInstanceOf(IOException.class);
            }

            await().ignoreExceptions().until(() -> statusOfRoot(client) == 405);
        }
    }

    @Test
    void aNodeThatStopsRespondsToItsRunningRequests() throws Exception {
        var settings = new HashMap<>(RestTestClient.ENABLED);
        settings.put("log.dir", directory.resolve("stopping").toString());
        var node = InProcessNodes.startNode(settings);
        var stopping = new FutureTask<>(node::shutDown);
        var client = RestTestClient.of(node);
        try (var stream = client.stream("last")) {
            assertThat(stream.send(json(0)).status()).isEqualTo(200);
            assertThat(stream.chunk()).contains("'offset':0,");

            Thread.ofPlatform().start(stopping);

            assertThat(stream.chunk()).contains("50003", "stopping");
        } finally {
            stopping.run();
            stopping.get();
        }
    }

    private static int statusOfRoot(RestTestClient client) throws IOException {
        try (var request = new RestTestStream(client, "/")) {
            return request.status();
        }
    }

    @Test
    void theAdminApiStoresNoRecordForARequestWithoutABody() {
        var response =
                nodes.api(1).withToken().send("POST", "/api/v1/topics/untouched/records", "");

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.body()).contains("no body");
        assertNothingStored();
    }
}
