package io.moldau.chaos.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.testing.TestClients;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.awaitility.core.ConditionFactory;

/// The clients and commands for one side of a link.
record LinkedCluster(String bootstrap, Supplier<Admin> admins) {
    LinkedCluster(String bootstrap) {
        this(bootstrap, () -> TestClients.of(bootstrap).with("retry.backoff.ms", "10").admin());
    }

    /// Returns a view that uses one admin client, and leaves it open.
    LinkedCluster sharing(Admin admin) {
        var shared =
                (Admin)
                        Proxy.newProxyInstance(
                                Admin.class.getClassLoader(),
                                new Class<?>[] {Admin.class},
                                (_, method, arguments) ->
                                        method.getName().equals("close")
                                                ? null
                                                : method.invoke(admin, arguments));
        return new LinkedCluster(bootstrap, () -> shared);
    }

    static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(3))
                .pollInterval((count, _) -> Duration.ofMillis(Math.min(200, 10L * count)))
                .pollInSameThread();
    }

    record Output(int status, String text) {}

    /// Runs a `moldau` command in this process.
    Output attempt(String line) {
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        var words = (line + " -b " + bootstrap).split(" ", -1);
        int status = ExecutableCommands.run(out, words);
        return new Output(status, bytes.toString(StandardCharsets.UTF_8));
    }

    String run(int expectedStatus, String line) {
        var output = attempt(line);
        assertThat(output.status()).as("%s: %s", line, output.text()).isEqualTo(expectedStatus);
        return output.text();
    }

    String run(String line) {
        return run(0, line);
    }

    /// Waits until the status of the link `old` matches, and prints it.
    void awaitStatus(String regex) {
        eventually().untilAsserted(() -> assertThat(run("link status old")).containsPattern(regex));
        System.out.println(run("link status old"));
    }

    Admin admin() {
        return admins.get();
    }

    KafkaProducer<String, String> producer() {
        return producer("acks", "all");
    }

    KafkaProducer<String, String> producer(String setting, String value) {
        return TestClients.of(bootstrap)
                .with(Map.of("retry.backoff.ms", "10", setting, value))
                .producer();
    }

    /// Produces one batch per value to partition 0.
    void produce(String topic, String... values) throws Exception {
        try (var producer = producer()) {
            for (var value : values) {
                producer.send(new ProducerRecord<>(topic, 0, null, value)).get();
            }
        }
    }

    /// Commits a group's offset for partition 0.
    void commit(String group, String topic, long offset) throws Exception {
        try (var admin = admin()) {
            admin.alterConsumerGroupOffsets(
                            group,
                            Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)))
                    .all()
                    .get();
        }
    }

    /// Returns a group's offset for partition 0, or -1.
    long committed(String group, String topic) throws Exception {
        try (var admin = admin()) {
            var offset =
                    admin.listConsumerGroupOffsets(group)
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .get(new TopicPartition(topic, 0));
            return offset == null ? -1 : offset.offset();
        }
    }

    /// Returns a producer that has begun a transaction.
    KafkaProducer<String, String> beginTransaction(String transactionalId) {
        var producer =
                TestClients.of(bootstrap)
                        .with(Map.of("transactional.id", transactionalId, "retry.backoff.ms", "10"))
                        .producer();
        producer.initTransactions();
        producer.beginTransaction();
        return producer;
    }

    /// Adds a group's offset for partition 0 to the producer's transaction.
    void sendOffset(
            KafkaProducer<String, String> producer, String group, String topic, long offset) {
        try (var consumer = TestClients.of(bootstrap).with("group.id", group).consumer()) {
            producer.sendOffsetsToTransaction(
                    Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)),
                    consumer.groupMetadata());
        }
    }

    /// Returns the last stable offset of partition 0.
    long stableOffset(String topic) throws Exception {
        var partition = new TopicPartition(topic, 0);
        try (var admin = admin()) {
            return admin.listOffsets(
                            Map.of(partition, OffsetSpec.latest()),
                            new ListOffsetsOptions(IsolationLevel.READ_COMMITTED))
                    .partitionResult(partition)
                    .get()
                    .offset();
        }
    }

    /// Returns the committed records of a topic.
    List<ConsumerRecord<String, String>> read(String topic) {
        var clients = TestClients.of(bootstrap).readCommitted();
        try (var admin = clients.admin()) {
            boolean exists = TestClients.get(admin.listTopics().names()).contains(topic);
            return exists ? clients.read(topic) : List.of();
        }
    }

    /// Returns the committed records as `offset=value`.
    List<String> values(String topic) {
        return read(topic).stream().map(record -> record.offset() + "=" + record.value()).toList();
    }

    void awaitValues(String topic, String... expected) {
        eventually().untilAsserted(() -> assertThat(values(topic)).containsExactly(expected));
    }

    static AclBinding allow(String user, AclOperation operation, ResourceType type, String prefix) {
        return new AclBinding(
                new ResourcePattern(type, prefix, PatternType.PREFIXED),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    Collection<AclBinding> acls() throws Exception {
        try (var admin = admin()) {
            return admin.describeAcls(AclBindingFilter.ANY).values().get();
        }
    }

    /// Creates or deletes an ACL, and waits until a broker shows the change.
    void setAcl(AclBinding acl, boolean exists) throws Exception {
        try (var admin = admin()) {
            if (exists) {
                admin.createAcls(List.of(acl)).all().get();
            } else {
                admin.deleteAcls(List.of(acl.toFilter())).all().get();
            }
        }
        eventually().until(() -> acls().contains(acl) == exists);
    }

    /// Returns the effective value of a topic setting.
    String setting(String topic, String name) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        try (var admin = admin()) {
            return admin.describeConfigs(List.of(resource))
                    .all()
                    .get()
                    .get(resource)
                    .get(name)
                    .value();
        }
    }

    /// Changes a topic setting, and waits until a broker shows the change.
    void set(String topic, String name, String value) {
        run("configs set topic %s %s=%s --yes".formatted(topic, name, value));
        eventually().until(() -> setting(topic, name).equals(value));
    }

    void deleteRecords(String topic, long beforeOffset) throws Exception {
        try (var admin = admin()) {
            admin.deleteRecords(
                            Map.of(
                                    new TopicPartition(topic, 0),
                                    RecordsToDelete.beforeOffset(beforeOffset)))
                    .all()
                    .get();
        }
    }
}
