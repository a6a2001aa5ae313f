package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.clean.CompactedTopicReader;
import io.moldau.chaos.clean.KeyCounterProducer;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests a follower that was offline while its leader compacted records that it had not yet
/// replicated.
class CompactedFollowerIT {
    private static final String TOPIC = "balances";
    private static final int KEYS = 1_000;
    private static final int OFFLINE_NODE = 1;
    private static final int RECORDS = 15_000;

    @Test
    @Tag(Tier.FULL)
    void catchesUpAcrossOffsetGapsAndServesEveryLatestValue() {
        try (var cluster =
                        AcceptanceSupport.startCluster(
                                "compacted", 3, "log.cleaner.backoff.ms=100");
                var view = new ClusterView(cluster.bootstrap())) {
            view.create(
                    new NewTopic(TOPIC, Map.of(0, List.of(OFFLINE_NODE, 2, 3)))
                            .configs(
                                    Map.of(
                                            "cleanup.policy", "compact",
                                            "segment.bytes", "1048576",
                                            "min.cleanable.dirty.ratio", "0.01",
                                            "min.insync.replicas", "2")));
            try (var producer = new KeyCounterProducer(cluster.bootstrap(), TOPIC, KEYS)) {
                awaitRecords(producer, KEYS);
                cluster.node(OFFLINE_NODE).kill();
                view.awaitIsr(TOPIC, 2);
                awaitRecords(producer, RECORDS);
                var leader = cluster.node(view.leader(TOPIC, 0));
                await("compaction")
                        .atMost(Duration.ofMinutes(1))
                        .until(() -> cleanerCheckpoint(leader) > RECORDS / 2);

                cluster.node(OFFLINE_NODE).start();
                view.awaitFullIsr(TOPIC);
                producer.stop();
                electPreferredLeader(view);

                check(cluster.bootstrap(), producer);
            }
        }
    }

    private static void electPreferredLeader(ClusterView view) {
        var partition = new TopicPartition(TOPIC, 0);
        await("election")
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> {
                    var _ =
                            view.admin()
                                    .electLeaders(ElectionType.PREFERRED, Set.of(partition))
                                    .all();
                    return view.leader(TOPIC, 0) == OFFLINE_NODE;
                });
    }

    private static void check(String bootstrap, KeyCounterProducer producer) {
        assertThat(producer.failures()).isEmpty();
        try (var reader = new CompactedTopicReader(bootstrap, TOPIC)) {
            var latestValues = reader.readAll().latestValues();
            assertThat(reader.orderViolations()).isEmpty();
            producer.assertLatestValues(latestValues);
            assertThat(reader.count()).isLessThan(producer.acknowledgedCount() / 2);
        }
    }

    private static void awaitRecords(KeyCounterProducer producer, long count) {
        await(count + " records")
                .atMost(Duration.ofMinutes(2))
                .until(() -> producer.acknowledgedCount() >= count);
    }

    private static long cleanerCheckpoint(BrokerProcess broker) {
        var file = broker.data().resolve("cleaner-offset-checkpoint");
        try {
            return Files.exists(file)
                    ? Files.readString(file)
                            .lines()
                            .filter(line -> line.startsWith(TOPIC + " 0 "))
                            .mapToLong(line ->
                                    Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
                            .findFirst()
                            .orElse(0)
                    : 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
