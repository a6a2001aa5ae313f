package io.moldau.chaos.console;

import static io.moldau.testing.TestClients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Measures the console's list pages in a browser, on a node with 10,000 partitions and 10,000
/// groups. Each group has offsets for two partitions. The first load of a page counts too, and no
/// request for that list precedes it.
@Tag(Tier.NIGHT)
class ConsolePageTimesIT {
    private static final int TOPICS = 900;
    private static final int TOPIC_PARTITIONS = 10;
    private static final int WIDE_PARTITIONS = 1_000;
    private static final int GROUPS = 10_000;
    private static final int CLIENTS = 10;
    private static final int COMMITS_IN_FLIGHT = 50;
    private static final int TIMEOUT_MS = 120_000;
    private static final int PAGE_TIMEOUT_MS = 10_000;

    @Test
    void eachListPageLoads() throws Exception {
        var script = BrowserScript.named("page-times.js");
        try (var cluster = AcceptanceSupport.startCluster("console-page-times", 1)) {
            createTopics(cluster.bootstrap());
            createGroups(cluster.bootstrap());

            var output = script.run(cluster.adminUri(1), _ -> {});

            cluster.node(1).kill(); // A clean shutdown would flush 10,000 logs.
            assertThat(output)
                    .filteredOn(line -> line.startsWith("page "))
                    .hasSize(6)
                    .allSatisfy(line ->
                            assertThat(Double.parseDouble(line.split(" ", -1)[3]))
                                    .as(line)
                                    .isLessThan(PAGE_TIMEOUT_MS));
        }
    }

    /// The timeouts are long because the retry of a creation fails if the topic exists.
    private static Admin newAdmin(String bootstrap) {
        return TestClients.of(bootstrap)
                .with(
                        Map.of(
                                "request.timeout.ms",
                                TIMEOUT_MS,
                                "default.api.timeout.ms",
                                TIMEOUT_MS))
                .admin();
    }

    private static void createTopics(String bootstrap) {
        var topics = new ArrayList<>(List.of(new NewTopic("wide", WIDE_PARTITIONS, (short) 1)));
        IntStream.range(0, TOPICS)
                .forEach(i -> topics.add(new NewTopic("topic-" + i, TOPIC_PARTITIONS, (short) 1)));
        try (var admin = newAdmin(bootstrap)) {
            get(admin.createTopics(topics).all());
        }
    }

    /// An admin client has one request in flight per node, so several clients share the work.
    private static void createGroups(String bootstrap) {
        var admins = Stream.generate(() -> newAdmin(bootstrap)).limit(CLIENTS).toList();
        try {
            for (int first = 0; first < GROUPS; first += COMMITS_IN_FLIGHT) {
                IntStream.range(first, first + COMMITS_IN_FLIGHT)
                        .mapToObj(i -> commit(admins.get(i % CLIENTS), i))
                        .toList()
                        .forEach(TestClients::get);
            }
        } finally {
            admins.forEach(Admin::close);
        }
    }

    private static KafkaFuture<Void> commit(Admin admin, int group) {
        var wide = new TopicPartition("wide", group % WIDE_PARTITIONS);
        var other =
                new TopicPartition("topic-" + group % TOPICS, group / TOPICS % TOPIC_PARTITIONS);
        var start = new OffsetAndMetadata(0);
        return admin.alterConsumerGroupOffsets("group-" + group, Map.of(wide, start, other, start))
                .all();
    }
}
