package io.moldau.chaos.workload;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaException;

/// Creates the topics of a run before any fault is injected.
final class WorkloadTopicCreator {
    /// Nodes that have just started may need time to elect a controller.
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private WorkloadTopicCreator() {}

    /// @throws IllegalStateException if the topics cannot be created or have no leaders in time
    static void create(WorkloadConfig config, String prefix) {
        var names = IntStream.range(0, config.topics()).mapToObj(i -> prefix + i).toList();
        create(config, names, config.partitions());
    }

    static void create(WorkloadConfig config, List<String> names, int partitions) {
        var topics =
                names.stream()
                        .map(name ->
                                new NewTopic(name, partitions, config.replicationFactor())
                                        .configs(config.topicSettings()))
                        .toList();

        var settings = ClientSettings.admin(config, "chaos-topics", 10);
        settings.put("default.api.timeout.ms", Long.toString(TIMEOUT.toMillis()));
        try (var admin = Admin.create(settings)) {
            admin.createTopics(topics).all().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            awaitLeaders(admin, names);
        } catch (ExecutionException | TimeoutException | KafkaException e) {
            throw new IllegalStateException("cannot create the topics " + names, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while creating topics", e);
        }
    }

    private static void awaitLeaders(Admin admin, List<String> names) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!haveLeaders(admin, names)) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException("some partitions of " + names + " have no leader");
            }
            Thread.sleep(Duration.ofMillis(100));
        }
    }

    private static boolean haveLeaders(Admin admin, List<String> names)
            throws InterruptedException {
        try {
            return admin.describeTopics(names).allTopicNames().get().values().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .allMatch(partition -> partition.leader() != null);
        } catch (ExecutionException _) {
            return false; // The responding broker does not have the topics yet.
        }
    }
}
