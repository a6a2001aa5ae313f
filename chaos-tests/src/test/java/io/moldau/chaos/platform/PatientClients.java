package io.moldau.chaos.platform;

import static org.awaitility.Awaitility.await;

import io.moldau.testing.TestClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;

/// Java clients whose timeouts allow for an emulated node, for topics with one partition.
///
/// @param connection the bootstrap servers and the security settings
record PatientClients(Map<String, Object> connection) {
    private static final int TIMEOUT_MS = (int) Emulation.TIMEOUT.toMillis();

    void createTopic(String name, Map<String, String> config)
            throws ExecutionException, InterruptedException {
        try (var admin = Admin.create(settings(Map.of("default.api.timeout.ms", TIMEOUT_MS)))) {
            admin.createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(config)))
                    .all()
                    .get();
        }
    }

    KafkaProducer<String, String> producer(String compression) {
        var settings =
                settings(
                        Map.of(
                                "compression.type", compression,
                                "max.block.ms", TIMEOUT_MS,
                                "delivery.timeout.ms", TIMEOUT_MS));
        return TestClients.of(settings).producer();
    }

    KafkaConsumer<String, String> consumer() {
        var settings =
                settings(
                        Map.of(
                                "group.id",
                                "readers",
                                "enable.auto.commit",
                                false,
                                "default.api.timeout.ms",
                                TIMEOUT_MS));
        return TestClients.of(settings).consumer();
    }

    List<String> readAll(String topic) {
        var partition = new TopicPartition(topic, 0);
        var values = new ArrayList<String>();
        try (var consumer = consumer()) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            await().atMost(Emulation.TIMEOUT)
                    .pollInSameThread()
                    .until(() -> {
                        consumer.poll(Duration.ofSeconds(1))
                                .forEach(record -> values.add(record.value()));
                        return consumer.position(partition) >= end;
                    });
        }
        return values;
    }

    private Map<String, Object> settings(Map<String, Object> own) {
        var settings = new HashMap<>(connection);
        settings.put("request.timeout.ms", TIMEOUT_MS / 4);
        settings.put("socket.connection.setup.timeout.ms", TIMEOUT_MS / 4);
        settings.put("socket.connection.setup.timeout.max.ms", TIMEOUT_MS / 4);
        settings.putAll(own);
        return settings;
    }
}
