package io.moldau.broker.app;

import static io.moldau.broker.admin.resource.ApiTestClient.FIRST_PAGE;
import static io.moldau.broker.app.RegistryTestClient.record;
import static io.moldau.broker.validation.rule.ValidationRule.CONTEXT;
import static io.moldau.broker.validation.rule.ValidationRule.KEY_VALIDATION;
import static io.moldau.broker.validation.rule.ValidationRule.MODE;
import static io.moldau.broker.validation.rule.ValidationRule.PAYLOAD;
import static io.moldau.broker.validation.rule.ValidationRule.RECORD_NAME_STRATEGY;
import static io.moldau.broker.validation.rule.ValidationRule.REGISTRATION;
import static io.moldau.broker.validation.rule.ValidationRule.TOPIC_RECORD_NAME_STRATEGY;
import static io.moldau.broker.validation.rule.ValidationRule.VALUE_STRATEGY;
import static io.moldau.broker.validation.rule.ValidationRule.VALUE_VALIDATION;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.admin.model.AccessModel.AclEntry;
import io.moldau.broker.admin.model.AccessModel.SetPasswordRequest;
import io.moldau.broker.admin.model.ClusterModel.InvalidProducer;
import io.moldau.broker.admin.resource.ApiTestClient;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.client.ClusterClient;
import io.moldau.metadata.link.Links;
import io.moldau.testing.TestClients;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Which records a topic with validation accepts, and how producers go on after a rejection. The
/// schema of most topics has two integers, which are one byte each if they are small.
class SchemaValidationTest {
    private static final String PAIR = record("count", "price");
    private static final byte[] TEXT = "plain text".getBytes(UTF_8);

    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static ApiTestClient api;
    private static RegistryTestClient registry;
    private static ClusterClient root;

    @BeforeAll
    static void start() {
        var settings = new HashMap<>(TestNodes.SECURED);
        settings.putAll(RegistryTestClient.ENABLED);
        nodes = TestNodes.withApi(directory, 1, settings);
        api = nodes.api(1).login("root", TestNodes.PASSWORD);
        registry = RegistryTestClient.of(nodes.node(1)).as("root");
        root = new ClusterClient(nodes.clients().settings());
    }

    @AfterAll
    static void stop() {
        root.close();
        nodes.close();
    }

    @Test
    void aJavaProducerIsToldWhichRecordIsBadAndGoesOn() throws Exception {
        int id = createTopic("java", Map.of());
        try (var producer = nodes.clients().with("linger.ms", 60_000).bytesProducer()) {
            var good = producer.send(new ProducerRecord<>("java", value(id, 2, 2)));
            var bad = producer.send(new ProducerRecord<>("java", value(id, 2)));
            producer.flush();
            var again = producer.send(new ProducerRecord<>("java", value(id, 2, 2)));
            producer.flush();

            assertThatThrownBy(bad::get)
                    .cause()
                    .isInstanceOf(InvalidRecordException.class)
                    .hasMessageContaining("The value does not match the schema " + id)
                    .hasMessageContaining("Field 'price'");
            assertThatThrownBy(good::get).cause().isExactlyInstanceOf(KafkaException.class);
            assertThat(again.get().offset()).isZero();
        }
    }

    /// With its large key, each record is a batch, so that several are in flight behind a rejected
    /// one.
    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void theBatchesBehindARejectedOneAreStoredOnceAndInOrder(int firstBad) throws Exception {
        var topic = "pipelined" + firstBad;
        int id = createTopic(topic, Map.of());
        var results = new ArrayList<Future<RecordMetadata>>();
        var clients =
                nodes.clients()
                        .with(Map.of("batch.size", 0, "linger.ms", 0, "retry.backoff.ms", 5));
        try (var producer = clients.bytesProducer()) {
            for (int i = 0; i < 30; i++) {
                var value = i % 10 == firstBad ? TEXT : value(id, i, 0);
                results.add(producer.send(new ProducerRecord<>(topic, new byte[200], value)));
            }
        }

        var good = IntStream.range(0, 30).filter(i -> i % 10 != firstBad).boxed().toList();
        assertThat(IntStream.range(0, 30).filter(i -> !hasFailed(results.get(i)))).isEqualTo(good);
        assertThat(counts(nodes.clients(), topic)).isEqualTo(good);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTransactionalProducerIsToldWhichRecordIsBadAndAborts(boolean isFirst) throws Exception {
        var topic = "transactions" + isFirst;
        int id = createTopic(topic, Map.of());
        var clients =
                nodes.clients()
                        .with(
                                Map.of(
                                        "transactional.id",
                                        topic,
                                        "batch.size",
                                        0,
                                        "retry.backoff.ms",
                                        5));
        try (var producer = clients.bytesProducer()) {
            producer.initTransactions();
            producer.beginTransaction();
            if (!isFirst) {
                producer.send(new ProducerRecord<>(topic, value(id, 1, 0))).get();
            }
            var bad = producer.send(new ProducerRecord<>(topic, value(id, 2)));
            assertThatThrownBy(
                            () -> {
                                var _ = producer.send(new ProducerRecord<>(topic, value(id, 3, 0)));
                                producer.commitTransaction();
                            })
                    .isInstanceOf(KafkaException.class);
            assertThatThrownBy(bad::get).hasMessageContaining("Field 'price'");

            producer.abortTransaction();
            producer.beginTransaction();
            var _ = producer.send(new ProducerRecord<>(topic, value(id, 4, 0)));
            producer.commitTransaction();
        }

        assertThat(counts(nodes.clients().readCommitted(), topic)).containsExactly(4);
    }

    @ParameterizedTest
    @EnumSource
    void eachBadRecordOfABatchGetsItsIndexAndCause(CompressionType codec) throws IOException {
        int id = createTopic(codec.name, Map.of());
        int foreign = registry.add("foreign-value", "'string'", "");
        var batch =
                MemoryRecords.withRecords(
                        Compression.of(codec).build(),
                        new SimpleRecord(TEXT, value(id, 2, 2)),
                        new SimpleRecord(TEXT),
                        new SimpleRecord(TEXT, null),
                        new SimpleRecord(value(foreign, 0)),
                        new SimpleRecord(new byte[0]),
                        new SimpleRecord(value(999_999, 2, 2)),
                        new SimpleRecord(value(id)));

        var response = send(root, codec.name, batch);

        assertThat(response.errorCode()).isEqualTo(Errors.INVALID_RECORD.code());
        assertThat(response.recordErrors())
                .map(each -> each.batchIndex() + " " + each.batchIndexErrorMessage())
                .satisfiesExactly(
                        each ->
                                assertThat(each)
                                        .startsWith("1 The value does not start with a schema id"),
                        each ->
                                assertThat(each)
                                        .startsWith("3 ")
                                        .contains("'%s-value'".formatted(codec.name)),
                        each -> assertThat(each).startsWith("4 The value does not start"),
                        each ->
                                assertThat(each)
                                        .startsWith(
                                                "5 The value has the schema 999999, which the registry does not have"),
                        each -> assertThat(each).startsWith("6 ").contains("Field 'count'"));
    }

    @Test
    void withoutThePayloadCheckOnlyTheIdsOfTheValidatedPartsCount() throws IOException {
        int id = createTopic("ids", Map.of(PAYLOAD, "false", KEY_VALIDATION, "true"));
        int keyId = registry.add("ids-key", "'long'", "");

        assertThat(errorOf("ids", new SimpleRecord(value(keyId), value(id)))).isNull();
        assertThat(errorOf("ids", new SimpleRecord(value(id)))).isNull();
        assertThat(errorOf("ids", new SimpleRecord(value(id), value(id))))
                .contains("The key has the schema", "'ids-key'");
    }

    @Test
    void aHeaderWithAGuidTakesPrecedenceOverAPrefix() throws IOException {
        int id = createTopic("guids", Map.of());
        var guid = nodes.node(1).image().schemas().schema("", id).guid();
        var prefix =
                ByteBuffer.allocate(17)
                        .put((byte) 1)
                        .putLong(guid.getMostSignificantBits())
                        .putLong(guid.getLeastSignificantBits())
                        .array();
        var unknown = prefix.clone();
        unknown[16]++;

        assertThat(errorOf("guids", withHeader(prefix, new byte[] {2, 2}))).isNull();
        assertThat(errorOf("guids", withHeader(null, value(id, 2, 2)))).isNull();
        assertThat(errorOf("guids", withHeader(prefix, new byte[] {2}))).contains("Field 'price'");
        assertThat(errorOf("guids", withHeader(unknown, value(id, 2, 2))))
                .contains("the registry does not have");
        assertThat(errorOf("guids", withHeader(TEXT, value(id, 2, 2))))
                .contains("__value_schema_id");
    }

    @Test
    void theStrategyDecidesWhichSubjectMustHaveTheSchema() throws IOException {
        int id = createTopic("by-record", Map.of(VALUE_STRATEGY, RECORD_NAME_STRATEGY));
        createTopic("by-both", Map.of(VALUE_STRATEGY, TOPIC_RECORD_NAME_STRATEGY));
        var record = new SimpleRecord(value(id, 2, 2));
        assertThat(errorOf("by-record", record)).contains("under the name of its record type");

        registry.add("Order", PAIR, "");
        assertThat(errorOf("by-record", record)).isNull();
        assertThat(errorOf("by-both", record)).contains("under 'by-both-' and the name of its");

        registry.add("by-both-Order", PAIR, "");
        assertThat(errorOf("by-both", record)).isNull();
    }

    @Test
    void anIdNamesASchemaOfTheTopicsContextOnly() throws IOException {
        createTopic("scoped", Map.of(CONTEXT, ".shop"));
        int id = registry.add(":.shop:scoped-value", record("count"), "");

        assertThat(errorOf("scoped", new SimpleRecord(value(id, 2)))).isNull();
        assertThat(errorOf("scoped", new SimpleRecord(value(id, 2, 2)))).contains("does not match");
        assertThat(errorOf("scoped", new SimpleRecord(value(id + 1, 2))))
                .contains("does not have in the context '.shop'");
        int other = registry.add(":.shop:other-value", record("other"), "");
        assertThat(errorOf("scoped", new SimpleRecord(value(other, 2))))
                .contains("':.shop:scoped-value'");
    }

    @Test
    void theSubjectOfATopicCanBeAnAlias() throws IOException {
        createTopic("aliased", Map.of());
        int id = registry.add("shared", record("amount"), "");

        registry.send("PUT /config/aliased-value", "{'alias':'shared'}");

        assertThat(errorOf("aliased", new SimpleRecord(value(id, 2)))).isNull();
    }

    @Test
    void theSchemaOfADeletedVersionIsRejected() throws IOException {
        int id = createTopic("deleted", Map.of());

        registry.send("DELETE /subjects/deleted-value");

        assertThat(errorOf("deleted", new SimpleRecord(value(id, 2, 2))))
                .contains("is not a version");
    }

    @Test
    void theCheckOfIdsForgetsASchemaWhenItsVersionIsDeleted() throws IOException {
        int id = createTopic("forgotten", Map.of(PAYLOAD, "false"));
        assertThat(errorOf("forgotten", new SimpleRecord(value(id)))).isNull();

        registry.send("DELETE /subjects/forgotten-value");

        assertThat(errorOf("forgotten", new SimpleRecord(value(id)))).contains("is not a version");
    }

    @Test
    void aReportStoresTheRecordsAndNamesTheClientToThoseWhoMayDescribeTheTopic()
            throws IOException {
        int id = createTopic("reported", Map.of(MODE, "report"));
        user("auditor", ResourceType.CLUSTER, "kafka-cluster", AclOperation.DESCRIBE);

        var error = errorOf("reported", new SimpleRecord(value(id, 2)), new SimpleRecord(TEXT));

        assertThat(error).isNull();
        assertThat(invalidProducers(api))
                .filteredOn(each -> each.topic().equals("reported"))
                .singleElement()
                .satisfies(each -> {
                    assertThat(
                                    List.of(
                                            each.principal(),
                                            each.host(),
                                            each.stored(),
                                            each.rejected()))
                            .isEqualTo(List.of("User:root", "127.0.0.1", 2L, 0L));
                    assertThat(each.reason()).contains("Field 'price'");
                });
        assertThat(invalidProducers(nodes.api(1).login("auditor", TestNodes.PASSWORD))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"{'ann@example.org': 'x'}", "{'ann@example.org': 1, 'ann@example.org': 1}"})
    void onlyTheProducerGetsTheNamesOfAJsonObjectsMembers(String json) throws IOException {
        var topic = "json" + json.length();
        nodes.clients()
                .createTopic(
                        new NewTopic(topic, 1, (short) 1)
                                .configs(Map.of(VALUE_VALIDATION, "true")));
        int id =
                registry.add(
                        topic + "-value",
                        "{'additionalProperties':{'type':'integer'}}",
                        ",'schemaType':'JSON'");

        var error =
                errorOf(
                        topic,
                        new SimpleRecord(value(id, json.replace('\'', '"').chars().toArray())));

        assertThat(error).contains("ann@example.org");
        assertThat(invalidProducers(api))
                .filteredOn(each -> each.topic().equals(topic))
                .singleElement()
                .extracting(InvalidProducer::reason)
                .asString()
                .containsAnyOf("rule: #/additionalProperties/type.", "repeats")
                .doesNotContain("ann@");
    }

    @Test
    void onlyAClientWithTheRightsOfALinkCanWriteAsOne() throws IOException {
        createTopic("linked", Map.of());
        user("impostor", ResourceType.TOPIC, "linked", AclOperation.WRITE);
        var batch =
                MemoryRecords.withIdempotentRecords(
                        Compression.NONE,
                        Links.REVERSE_PRODUCER_ID,
                        (short) 0,
                        0,
                        new SimpleRecord(TEXT));
        var settings = nodes.clients().settings();
        var login = settings.get("sasl.jaas.config").toString().replace("root", "impostor");

        try (var impostor =
                new ClusterClient(nodes.clients().with("sasl.jaas.config", login).settings())) {
            assertThat(send(impostor, "linked", batch).errorCode())
                    .isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED.code());
        }
        assertThat(send(root, "linked", batch).baseOffset()).isZero();
    }

    @Test
    void aTopicCanKeepItsWritersFromRegisteringNewVersions() {
        int id = createTopic("governed", Map.of(REGISTRATION, "AlterConfigs"));
        var writer = user("writer", ResourceType.TOPIC, "governed", AclOperation.WRITE);
        var evolved = record("count", "price", "tax?");

        assertThat(writer.add("governed-value", PAIR, "")).isEqualTo(id);
        assertThat(writer.register("governed-value", evolved)).startsWith("40301");

        user("writer", ResourceType.TOPIC, "governed", AclOperation.ALTER_CONFIGS);
        assertThat(writer.add("governed-value", evolved, "")).isNotEqualTo(id);
    }

    /// Returns the id of the topic's schema.
    private static int createTopic(String name, Map<String, String> more) {
        var settings = new HashMap<>(more);
        settings.put(VALUE_VALIDATION, "true");
        nodes.clients().createTopic(new NewTopic(name, 1, (short) 1).configs(settings));
        return registry.add(name + "-value", PAIR, "");
    }

    private static RegistryTestClient user(
            String name, ResourceType type, String resource, AclOperation operation) {
        api.call(ApiRoutes.SET_PASSWORD, new SetPasswordRequest(name, TestNodes.PASSWORD));
        api.call(
                ApiRoutes.CREATE_ACL,
                new AclEntry(
                        "User:" + name,
                        "*",
                        operation,
                        AclPermissionType.ALLOW,
                        type,
                        resource,
                        PatternType.LITERAL));
        return registry.as(name);
    }

    private static List<InvalidProducer> invalidProducers(ApiTestClient client) {
        return client.call(ApiRoutes.INVALID_PRODUCERS, FIRST_PAGE).items();
    }

    private static byte[] value(int id, int... payload) {
        var bytes = ByteBuffer.allocate(5 + payload.length).put((byte) 0).putInt(id);
        IntStream.of(payload).forEach(each -> bytes.put((byte) each));
        return bytes.array();
    }

    private static SimpleRecord withHeader(byte[] header, byte[] value) {
        return new SimpleRecord(
                -1, null, value, new Header[] {new RecordHeader("__value_schema_id", header)});
    }

    /// Returns the first byte of each stored payload.
    private static List<Integer> counts(TestClients clients, String topic) {
        return clients.readValues(topic, 0).stream().map(value -> (int) value.charAt(5)).toList();
    }

    private static boolean hasFailed(Future<RecordMetadata> result) {
        try {
            return result.get() == null;
        } catch (ExecutionException | InterruptedException _) {
            return true;
        }
    }

    private static String errorOf(String topic, SimpleRecord... records) throws IOException {
        var response = send(root, topic, MemoryRecords.withRecords(Compression.NONE, records));
        assertThat(response.errorCode() == 0).isEqualTo(response.errorMessage() == null);
        return response.errorMessage();
    }

    private static PartitionProduceResponse send(
            ClusterClient client, String topic, MemoryRecords batch) throws IOException {
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
        var data = new PartitionProduceData().setRecords(batch);
        request.topicData()
                .add(new TopicProduceData().setName(topic).setPartitionData(List.of(data)));
        var response = client.send(client.anyBroker(), request, 12, ProduceResponseData.class);
        return response.responses().iterator().next().partitionResponses().getFirst();
    }
}
