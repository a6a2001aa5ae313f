package io.moldau.broker.app;

import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.env.TestCertificateAuthority;
import io.moldau.testing.TestClients;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Kafka's Java clients against a node with an authorizer. One client has the certificate of a
/// super user; the others are anonymous.
class AccessControlTest {
    @TempDir static Path directory;
    private static TestCertificateAuthority authority;
    private static BrokerNode node;
    private static Admin root;

    @BeforeAll
    static void start() throws Exception {
        authority = new TestCertificateAuthority(directory.resolve("certificates"));
        var settings =
                Map.of(
                        "listeners",
                        "PLAINTEXT://127.0.0.1:0,MUTUAL://127.0.0.1:0",
                        "listener.security.protocol.map",
                        "PLAINTEXT:PLAINTEXT,MUTUAL:SSL",
                        "listener.name.mutual.ssl.client.auth",
                        "required",
                        "authorizer.class.name",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users",
                        "User:CN=root,O=moldau");
        var all = new HashMap<>(settings);
        all.put("listener.name.mutual.ssl.keystore.type", "PEM");
        all.put("listener.name.mutual.ssl.keystore.location", authority.pem("node").toString());
        all.put("listener.name.mutual.ssl.truststore.type", "PEM");
        all.put("listener.name.mutual.ssl.truststore.location", authority.trusted().toString());
        all.put("log.dir", directory.resolve("data").toString());
        node = InProcessNodes.startNode(all);
        root =
                TestClients.of("127.0.0.1:" + port("MUTUAL"))
                        .with(
                                Map.of(
                                        "security.protocol",
                                        "SSL",
                                        "ssl.truststore.type",
                                        "PEM",
                                        "ssl.truststore.location",
                                        authority.trusted().toString(),
                                        "ssl.keystore.type",
                                        "PEM",
                                        "ssl.keystore.location",
                                        authority.pem("root").toString()))
                        .admin();
    }

    @AfterAll
    static void stop() {
        root.close(Duration.ZERO);
        node.close();
    }

    private static int port(String listener) {
        return node.listeners().stream()
                .filter(bound -> bound.name().equals(listener))
                .findFirst()
                .orElseThrow()
                .port();
    }

    private static Map<String, Object> anonymous() {
        return Map.of("bootstrap.servers", "127.0.0.1:" + port("PLAINTEXT"));
    }

    private static AclBinding allowed(AclOperation operation, ResourceType type, String prefix) {
        return new AclBinding(
                new ResourcePattern(type, prefix, PatternType.PREFIXED),
                new AccessControlEntry("User:ANONYMOUS", "*", operation, AclPermissionType.ALLOW));
    }

    private static void createTopics(String... names) throws Exception {
        root.createTopics(
                        List.of(names).stream()
                                .map(name ->
                                        new NewTopic(name, Optional.of(1), Optional.of((short) 1)))
                                .toList())
                .all()
                .get();
    }

    @Test
    void clientsAccessAndListOnlyTheTopicsThatAclsAllow() throws Exception {
        // given
        createTopics("shop-orders", "secret");
        root.createAcls(
                        List.of(
                                allowed(READ, ResourceType.TOPIC, "shop-"),
                                allowed(WRITE, ResourceType.TOPIC, "shop-"),
                                allowed(READ, ResourceType.GROUP, "shop-")))
                .all()
                .get();

        // when
        try (var producer = TestClients.of(anonymous()).producer()) {
            producer.send(new ProducerRecord<>("shop-orders", "one")).get();
            assertThatThrownBy(() -> producer.send(new ProducerRecord<>("secret", "two")).get())
                    .hasRootCauseInstanceOf(TopicAuthorizationException.class);
        }

        // then
        var settings = new HashMap<>(anonymous());
        settings.put("group.id", "shop-readers");
        settings.put("auto.offset.reset", "earliest");
        try (var consumer = TestClients.of(settings).consumer()) {
            assertThat(consumer.listTopics()).containsOnlyKeys("shop-orders");
            consumer.subscribe(List.of("shop-orders"));
            var records = consumer.poll(Duration.ofSeconds(20));
            assertThat(records).singleElement().matches(record -> record.value().equals("one"));
        }
    }

    @Test
    void deletingAnAclStopsARunningConsumer() throws Exception {
        // given
        createTopics("news");
        var acl = allowed(READ, ResourceType.TOPIC, "news");
        root.createAcls(List.of(acl)).all().get();

        // when
        try (var consumer = TestClients.of(anonymous()).consumer()) {
            var partition = new TopicPartition("news", 0);
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            assertThat(consumer.poll(Duration.ofMillis(100))).isEmpty();
            root.deleteAcls(List.of(acl.toFilter())).all().get();

            // then
            assertThatThrownBy(
                            () -> {
                                while (true) {
                                    consumer.poll(Duration.ofSeconds(1));
                                }
                            })
                    .isInstanceOf(TopicAuthorizationException.class);
        }
    }

    @Test
    void describingOnlyDeniedTopicsDisclosesNoTopic() throws Exception {
        createTopics("hidden-a", "hidden-b");

        try (var admin = Admin.create(anonymous())) {
            assertThatThrownBy(
                            () -> admin.describeTopics(List.of("hidden-a")).allTopicNames().get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
    }

    @Test
    void creatingAclsRequiresAlterOnTheCluster() throws Exception {
        try (var admin = Admin.create(anonymous())) {
            var everything = List.of(allowed(AclOperation.ALL, ResourceType.TOPIC, "a"));
            assertThatThrownBy(() -> admin.createAcls(everything).all().get())
                    .isInstanceOf(ExecutionException.class)
                    .hasRootCauseInstanceOf(ClusterAuthorizationException.class);
        }
    }
}
