package io.moldau.broker.app;

import static io.moldau.broker.app.ExamplePlugins.AUTHORIZER;
import static io.moldau.broker.app.ExamplePlugins.CONFIG_POLICY;
import static io.moldau.broker.app.ExamplePlugins.TOPIC_POLICY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.testing.TestClients;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AlterConfigsResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Real clients with SASL on a node with an authorizer, a topic policy and a config policy.
class AccessPluginsTest {
    @TempDir static Path directory;
    private static ExamplePlugins plugins;
    private static BrokerNode node;
    private static Admin root;
    private static Admin alice;

    @BeforeAll
    static void start() throws Exception {
        plugins = ExamplePlugins.compile(directory, Map.of());
        var settings =
                Map.of(
                        "authorizer.class.name", AUTHORIZER,
                        "create.topic.policy.class.name", TOPIC_POLICY,
                        "alter.config.policy.class.name", CONFIG_POLICY,
                        "example.forbidden.suffix", "-tmp",
                        "access.plugin.timeout.ms", "3000",
                        "num.network.threads", "1",
                        "super.users", "User:bob");
        node = InProcessNodes.startNode(plugins.settings(directory.resolve("data"), settings));
        root = Admin.create(as("root"));
        alice = Admin.create(as("alice"));
    }

    @AfterAll
    static void stop() throws Exception {
        root.close(Duration.ZERO);
        alice.close(Duration.ZERO);
        node.close();
        assertThat(plugins.events(AUTHORIZER))
                .contains("close")
                .noneMatch(event -> event.startsWith("wrong thread"));
    }

    private static int port() {
        return node.listeners().getFirst().port();
    }

    private static Map<String, Object> as(String user) {
        return ExamplePlugins.client(port(), user);
    }

    private static NewTopic topic(String name) {
        return new NewTopic(name, 1, (short) 1);
    }

    private static void create(NewTopic... topics) throws Exception {
        root.createTopics(List.of(topics)).all().get();
    }

    private static KafkaProducer<String, String> producer(String user, Map<String, Object> more) {
        var settings = as(user);
        settings.putAll(more);
        return TestClients.of(settings).producer();
    }

    private static KafkaConsumer<String, String> consumer(String user, Map<String, Object> more) {
        var settings = as(user);
        settings.put("auto.offset.reset", "earliest");
        settings.put("isolation.level", "read_committed");
        settings.putAll(more);
        return TestClients.of(settings).consumer();
    }

    private static List<String> read(KafkaConsumer<String, String> consumer, int count) {
        var values = new ArrayList<String>();
        while (values.size() < count) {
            var records = consumer.poll(Duration.ofSeconds(30));
            assertThat(records).isNotEmpty();
            records.forEach(record -> values.add(record.value()));
        }
        return values;
    }

    private static void awaitEvent(String plugin, String event) throws Exception {
        for (String next = ""; !next.equals(event); ) {
            next = plugins.events(plugin).poll(30, TimeUnit.SECONDS);
            assertThat(next).isNotNull().doesNotStartWith("wrong thread");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void transactionsAndGroupsWork(String protocol) throws Exception {
        var name = "alice-" + protocol;
        var partition = new TopicPartition(name, 0);
        create(topic(name));

        try (var producer = producer("alice", Map.of("transactional.id", name));
                var consumer =
                        consumer(
                                "alice",
                                Map.of(
                                        "group.id",
                                        name,
                                        "group.protocol",
                                        protocol,
                                        "enable.auto.commit",
                                        false))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(name, "one")).get();
            producer.commitTransaction();
            consumer.subscribe(List.of(name));
            assertThat(read(consumer, 1)).containsExactly("one");
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(
                    Map.of(partition, new OffsetAndMetadata(1)), consumer.groupMetadata());
            producer.commitTransaction();

            assertThat(consumer.committed(Set.of(partition)).get(partition).offset()).isEqualTo(1);
        }
    }

    @Test
    void requestsOfOneConnectionKeepTheirOrder() throws Exception {
        create(topic("alice-order"));
        var values = IntStream.range(0, 300).mapToObj(Integer::toString).toList();

        try (var producer =
                        producer(
                                "alice",
                                Map.of(
                                        "enable.idempotence",
                                        false,
                                        "batch.size",
                                        0,
                                        "max.in.flight.requests.per.connection",
                                        50,
                                        "retries",
                                        0));
                var consumer = consumer("alice", Map.of())) {
            values.forEach(value -> {
                var _ = producer.send(new ProducerRecord<>("alice-order", value));
            });
            producer.flush();
            consumer.assign(List.of(new TopicPartition("alice-order", 0)));

            assertThat(read(consumer, values.size())).isEqualTo(values);
        }
    }

    @Test
    void deniedRequestsAreRejectedEvenForSuperUsers() throws Exception {
        create(topic("alice-private"), topic("bob-own"));

        try (var bob = Admin.create(as("bob"));
                var transactional = producer("bob", Map.of("transactional.id", "alice-id"));
                var idempotent = producer("bob", Map.of())) {
            assertThat(bob.listTopics().names().get()).containsExactly("bob-own");
            assertThatThrownBy(() -> bob.deleteTopics(List.of("alice-private")).all().get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            assertThatThrownBy(() -> bob.listConsumerGroupOffsets("alice-group").all().get())
                    .hasCauseInstanceOf(GroupAuthorizationException.class);
            assertThatThrownBy(() -> bob.describeAcls(AclBindingFilter.ANY).values().get())
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
            assertThatThrownBy(transactional::initTransactions)
                    .isInstanceOf(TransactionalIdAuthorizationException.class);
            // Denied by authorizeByResourceType, although bob may write to the topic.
            assertThatThrownBy(() -> idempotent.send(new ProducerRecord<>("bob-own", "x")).get())
                    .hasRootCauseInstanceOf(ClusterAuthorizationException.class);
        }
    }

    private static AclBinding acl(AclOperation operation, AclPermissionType permission) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "shared", PatternType.LITERAL),
                new AccessControlEntry("User:alice", "a host name", operation, permission));
    }

    @Test
    void aclRequestsGoToTheAuthorizerAndARevocationEndsAFetchSession() throws Exception {
        create(topic("shared"));
        var read = acl(AclOperation.READ, AclPermissionType.ALLOW);
        var describe = acl(AclOperation.DESCRIBE, AclPermissionType.ALLOW);
        var deny = acl(AclOperation.WRITE, AclPermissionType.DENY);

        var created = root.createAcls(List.of(read, deny, describe)).values();

        assertThatThrownBy(() -> created.get(deny).get())
                .hasMessageContaining("DENY is not supported");
        assertThat(root.describeAcls(AclBindingFilter.ANY).values().get())
                .containsOnly(read, describe);
        var options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
        assertThat(
                        alice.describeTopics(List.of("shared"), options)
                                .allTopicNames()
                                .get()
                                .get("shared")
                                .authorizedOperations())
                .containsOnly(AclOperation.READ, AclOperation.DESCRIBE);
        try (var producer = producer("root", Map.of());
                var consumer = consumer("alice", Map.of())) {
            producer.send(new ProducerRecord<>("shared", "one")).get();
            consumer.assign(List.of(new TopicPartition("shared", 0)));
            assertThat(read(consumer, 1)).containsExactly("one");

            assertThat(root.deleteAcls(List.of(read.toFilter())).all().get()).containsOnly(read);

            assertThatThrownBy(() -> consumer.poll(Duration.ofSeconds(30)))
                    .isInstanceOf(TopicAuthorizationException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"alice-throws", "alice-error", "alice-short"})
    void anAuthorizerThatFailsDenies(String name) throws Exception {
        assertThatThrownBy(() -> alice.createTopics(List.of(topic(name))).all().get())
                .hasCauseInstanceOf(TopicAuthorizationException.class);

        assertThat(plugins.events(TOPIC_POLICY)).noneMatch(event -> event.startsWith(name));
    }

    @Test
    void anAuthorizerThatBlocksDeniesAndDelaysNoOtherConnection() throws Exception {
        root.listTopics().names().get();
        var blocked = alice.createTopics(List.of(topic("alice-blocks"))).all();
        awaitEvent(AUTHORIZER, "blocked");

        root.listTopics().names().get();

        assertThat(blocked.isDone()).isFalse();
        assertThatThrownBy(blocked::get).hasCauseInstanceOf(TopicAuthorizationException.class);
        awaitEvent(AUTHORIZER, "interrupted");
        assertThat(root.listTopics().names().get()).doesNotContain("alice-blocks");
    }

    /// The expected values are those that Kafka 4.4.0 passes.
    @Test
    void theTopicPolicyReceivesWhatKafkaPasses() throws Exception {
        create(
                new NewTopic("defaults", Optional.empty(), Optional.empty())
                        .configs(Map.of("retention.ms", "5")),
                new NewTopic("assigned", Map.of(0, List.of(node.nodeId()))));
        assertThatThrownBy(() -> create(topic("defaults")))
                .hasCauseInstanceOf(TopicExistsException.class);

        assertThat(plugins.events(TOPIC_POLICY))
                .contains("defaults 1 1 null {retention.ms=5}", "assigned null null {0=[1]} {}")
                .doesNotContain("defaults 1 1 null {}");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void policiesRejectNewTopics(boolean validateOnly) throws Exception {
        var endless = topic("endless").configs(Map.of("retention.ms", "-1"));
        var good = "good-" + validateOnly;

        var results =
                root.createTopics(
                                List.of(topic("a-tmp"), endless, topic("broken"), topic(good)),
                                new CreateTopicsOptions().validateOnly(validateOnly))
                        .values();

        assertThatThrownBy(results.get("a-tmp")::get)
                .cause()
                .isInstanceOf(PolicyViolationException.class)
                .hasMessage("No temporary topics.");
        assertThatThrownBy(results.get("endless")::get)
                .cause()
                .isInstanceOf(PolicyViolationException.class)
                .hasMessage("Retention must be limited.");
        assertThatThrownBy(results.get("broken")::get)
                .hasCauseInstanceOf(UnknownServerException.class);
        results.get(good).get();
        var names = root.listTopics().names().get();
        assertThat(names).doesNotContain("a-tmp", "endless", "broken");
        assertThat(names.contains(good)).isEqualTo(!validateOnly);
    }

    @Test
    void aPolicyThatBlocksCreatesNothing() throws Exception {
        assertThatThrownBy(() -> create(topic("slow")))
                .cause()
                .isInstanceOf(TimeoutException.class)
                .hasMessageContaining(TOPIC_POLICY);
        awaitEvent(TOPIC_POLICY, "interrupted");

        create(topic("after-slow"));

        assertThat(root.listTopics().names().get()).doesNotContain("slow");
    }

    @Test
    void theTopicPolicyAppliesToAutomaticallyCreatedTopics() throws Exception {
        try (var consumer = consumer("root", Map.of())) {
            assertThat(consumer.partitionsFor("auto-tmp")).isEmpty();
            awaitEvent(TOPIC_POLICY, "auto-tmp 1 1 null {}");
        }
        try (var producer = producer("root", Map.of())) {
            assertThat(producer.partitionsFor("auto")).hasSize(1);
        }

        assertThat(root.listTopics().names().get()).doesNotContain("auto-tmp");
    }

    private static AlterConfigOp op(OpType type, String name, String value) {
        return new AlterConfigOp(new ConfigEntry(name, value), type);
    }

    /// The expected values are those that Kafka 4.4.0 passes.
    @Test
    void theConfigPolicyReceivesTheChangedValues() throws Exception {
        create(topic("tuned").configs(Map.of("retention.ms", "5", "flush.ms", "7")));
        var changes =
                List.of(
                        op(OpType.APPEND, "cleanup.policy", "compact"),
                        op(OpType.DELETE, "retention.ms", null),
                        op(OpType.DELETE, "segment.ms", null),
                        op(OpType.SET, "flush.ms", "7"));

        root.incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "tuned"), changes))
                .all()
                .get();

        assertThat(plugins.events(CONFIG_POLICY))
                .contains("tuned {cleanup.policy=delete,compact, retention.ms=null}");
    }

    @ParameterizedTest
    @CsvSource({"'', false", "'', true", "1, false"})
    void theConfigPolicyRejectsIncrementalChanges(String broker, boolean validateOnly)
            throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.BROKER, broker);
        var changes = List.of(op(OpType.SET, "log.retention.ms", "-1"));

        var result =
                root.incrementalAlterConfigs(
                        Map.of(resource, changes),
                        new AlterConfigsOptions().validateOnly(validateOnly));

        assertThatThrownBy(result.all()::get)
                .cause()
                .isInstanceOf(PolicyViolationException.class)
                .hasMessage("Retention must be limited.");
        assertThat(root.describeConfigs(List.of(resource)).all().get().get(resource).entries())
                .noneMatch(entry ->
                        entry.name().equals("log.retention.ms") && "-1".equals(entry.value()));
    }

    /// The Java client no longer sends this request.
    @Test
    void theConfigPolicyRejectsTheLegacyAlterConfigs() throws Exception {
        create(topic("legacy"));
        var resource =
                new AlterConfigsResource()
                        .setResourceType(ConfigResource.Type.TOPIC.id())
                        .setResourceName("legacy");
        resource.configs().add(new AlterableConfig().setName("retention.ms").setValue("-1"));
        var request = new AlterConfigsRequestData();
        request.resources().add(resource);

        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port())) {
            send(socket, new SaslHandshakeRequestData().setMechanism("PLAIN"));
            send(
                    socket,
                    new SaslAuthenticateRequestData()
                            .setAuthBytes("\0root\0pw".getBytes(StandardCharsets.UTF_8)));
            var response = (AlterConfigsResponse) send(socket, request);

            assertThat(response.data().responses())
                    .singleElement()
                    .matches(result -> result.errorCode() == Errors.POLICY_VIOLATION.code())
                    .matches(result -> result.errorMessage().equals("Retention must be limited."));
        }
    }

    private static AbstractResponse send(Socket socket, ApiMessage request) throws IOException {
        short version = 1;
        var header = new RequestHeader(ApiKeys.forId(request.apiKey()), version, "test", 1);
        var frame = RequestUtils.serialize(header.data(), header.headerVersion(), request, version);
        var out = new DataOutputStream(socket.getOutputStream());
        out.writeInt(frame.remaining());
        out.write(Utils.toArray(frame));
        var in = new DataInputStream(socket.getInputStream());
        return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
    }
}
