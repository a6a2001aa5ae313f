package io.moldau.chaos.restore;

import static org.awaitility.Awaitility.await;

import io.moldau.cli.CommandResult;
import io.moldau.testing.TestClients;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;

/// The clients of a cluster that requires SCRAM. Each user's password is its name followed by
/// `-secret`.
record SecuredCluster(String bootstrap) {
    static final List<String> SETTINGS =
            List.of(
                    "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT",
                    "sasl.enabled.mechanisms=SCRAM-SHA-512",
                    "cluster.secret=the-secret-between-the-nodes-of-this-test",
                    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer");

    Map<String, Object> settings(String user, String... more) {
        var settings = new HashMap<String, Object>();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("security.protocol", "SASL_PLAINTEXT");
        settings.put("sasl.mechanism", "SCRAM-SHA-512");
        settings.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s-secret\";"
                        .formatted(user, user));
        Stream.of(more)
                .map(setting -> setting.split("=", 2))
                .forEach(setting -> settings.put(setting[0], setting[1]));
        return settings;
    }

    Admin admin() {
        return Admin.create(settings("admin"));
    }

    KafkaProducer<String, String> producer(String user, String... more) {
        return TestClients.of(settings(user, more)).producer();
    }

    /// @param passwords a directory with a file for each user
    CommandResult run(String user, Path passwords, String line) {
        return CommandResult.of(
                "%s -b %s --user %s --user-password-file %s"
                        .formatted(line, bootstrap, user, passwords.resolve(user)));
    }

    /// Returns each committed record of a topic with its position, sorted.
    List<String> read(String user, String topic) {
        return TestClients.of(settings(user)).readCommitted().read(topic).stream()
                .map(SecuredCluster::describe)
                .sorted()
                .toList();
    }

    private static String describe(ConsumerRecord<String, String> record) {
        return "%s@%s %s %s=%s"
                .formatted(
                        record.partition(),
                        record.offset(),
                        record.timestamp(),
                        record.key(),
                        Objects.hashCode(record.value()));
    }

    /// Receives and accepts records as a member of a share group, and returns their offsets.
    List<Long> share(String group, String topic, int count) {
        var offsets = new ArrayList<Long>();
        try (var consumer =
                TestClients.of(settings("admin", "group.id=" + group)).shareConsumer()) {
            consumer.subscribe(List.of(topic));
            await().pollInSameThread()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(100))
                                .forEach(record -> offsets.add(record.offset()));
                        return offsets.size() >= count;
                    });
            consumer.commitSync();
        }
        return offsets;
    }
}
