package io.moldau.chaos.run;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;

/// Creates topics for tests.
public final class TopicFixtures {
    private TopicFixtures() {}

    /// Creates a topic and waits until the leaders of all its partitions serve requests.
    ///
    /// Kafka advertises a leader before that leader is ready. If a producer's first batch arrives
    /// too early and its second does not, its sequence numbers are permanently out of order, and a
    /// test would fail through no fault of the client.
    public static void create(String bootstrap, String name, int partitions) {
        create(bootstrap, new NewTopic(name, partitions, (short) 1));
    }

    /// Creates a topic with the given replicas and configuration, and waits for its leaders.
    public static void create(String bootstrap, NewTopic topic) {
        var name = topic.name();
        int partitions = topic.numPartitions();
        try (var admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            get(admin.createTopics(List.of(topic)).all());
            var queries =
                    IntStream.range(0, partitions)
                            .mapToObj(p -> new TopicPartition(name, p))
                            .collect(
                                    Collectors.toMap(
                                            Function.identity(), _ -> OffsetSpec.latest()));
            await(name + " has leaders")
                    .atMost(Duration.ofSeconds(30))
                    .ignoreExceptions()
                    .until(() -> get(admin.listOffsets(queries).all()).size() == partitions);
        }
    }

    private static <T> T get(KafkaFuture<T> future) {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
