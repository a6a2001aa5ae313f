package io.moldau.broker.app;

import static io.moldau.testing.TestClients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.testing.TestClients;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Consumers that return after their offsets have expired, or after their topic has grown.
class ExpiredOffsetsClientsTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir Path directory;
    @AutoClose private InProcessNodes nodes;
    @AutoClose private Admin admin;
    private TestClients clients;

    private void start(int count, Map<String, String> overrides) {
        var settings = new HashMap<>(overrides);
        settings.put("offsets.retention.check.interval.ms", "50");
        settings.put("group.initial.rebalance.delay.ms", "0");
        nodes = TestNodes.withApi(directory, count, settings);
        clients = nodes.clients();
        admin = clients.admin();
        clients.createTopic(new NewTopic("orders", count, (short) 1));
    }

    private void produce(int partition, int count) {
        try (var producer = clients.producer()) {
            for (int i = 0; i < count; i++) {
                var _ = producer.send(new ProducerRecord<>("orders", partition, null, "order"));
            }
        }
    }

    private List<String> listedGroups() {
        return get(admin.listGroups().all()).stream().map(GroupListing::groupId).toList();
    }

    private void expireAll() {
        nodes.advanceClock(Duration.ofDays(8));
        await().until(() -> listedGroups().isEmpty());
    }

    private Map<TopicPartition, OffsetAndMetadata> offsetsOf(String group) {
        return get(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata());
    }

    /// Reads to the end with the default `auto.offset.reset`, commits, and returns the offsets.
    private List<Long> runJob(String protocol, TopicPartition partition, long endOffset) {
        boolean isMember = !protocol.equals("none");
        var job =
                clients.with("group.id", "job")
                        .with("fetch.max.wait.ms", 10)
                        .with("group.protocol", isMember ? protocol : "classic");
        var read = new ArrayList<Long>();
        try (var consumer = job.consumer()) {
            if (isMember) {
                consumer.subscribe(List.of("orders"));
            } else {
                consumer.assign(List.of(partition));
            }
            await().pollInSameThread()
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(50))
                                .forEach(record -> read.add(record.offset()));
                        return consumer.assignment().contains(partition)
                                && consumer.position(partition) == endOffset;
                    });
            consumer.commitSync();
        }
        return read;
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer", "none"})
    void aJobThatReturnsAfterEightDaysReadsWhatHasArrivedMeanwhile(String protocol) {
        start(1, Map.of("log.retention.ms", "-1"));
        produce(0, 5);
        clients.commit("job", ORDERS, 0);
        assertThat(runJob(protocol, ORDERS, 5)).hasSize(5);
        produce(0, 3);
        expireAll();
        assertThat(admin.describeConsumerGroups(List.of("job")).all())
                .failsWithin(TestNodes.TIMEOUT);

        var read = runJob(protocol, ORDERS, 8);

        assertThat(read).containsExactly(5L, 6L, 7L);
        assertThat(listedGroups()).containsExactly("job");
    }

    @Test
    void aJobWhoseNextRecordIsDeletedReadsTheRemainingOnesFromEveryLeader() {
        start(3, Map.of("log.retention.ms", "-1"));
        var partitions =
                IntStream.range(0, 3)
                        .mapToObj(index -> new TopicPartition("orders", index))
                        .toList();
        for (var partition : partitions) {
            produce(partition.partition(), 6);
            var committed = new OffsetAndMetadata(1, Optional.of(0), "");
            get(admin.alterConsumerGroupOffsets("job", Map.of(partition, committed)).all());
        }
        expireAll();
        for (var partition : partitions) {
            get(admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(4))).all());
        }

        var read = partitions.stream().map(partition -> runJob("none", partition, 6)).toList();

        assertThat(read).containsOnly(List.of(4L, 5L));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGroupReadsAnAddedPartitionFromItsStart(boolean hasExpired) {
        start(1, Map.of("log.retention.ms", "-1"));
        clients.commit("job", ORDERS, 0);
        if (hasExpired) {
            expireAll();
        }
        get(admin.createPartitions(Map.of("orders", NewPartitions.increaseTo(2))).all());
        produce(1, 3);
        assertThat(offsetsOf("job")).containsOnlyKeys(ORDERS);

        var read = runJob("classic", new TopicPartition("orders", 1), 3);

        assertThat(read).containsExactly(0L, 1L, 2L);
    }

    @Test
    void aRetentionPeriodThatIsSetDeletesTheOffsets() {
        start(1, Map.of("offsets.retention.minutes", "10080"));
        clients.commit("job", ORDERS, 0);

        expireAll();

        assertThat(offsetsOf("job")).isEmpty();
    }

    @Test
    void expiredOffsetsCanBeDeletedAndReset() {
        start(1, Map.of("log.retention.ms", "-1"));
        produce(0, 5);
        List.of("a", "b", "c").forEach(group -> clients.commit(group, ORDERS, 3));
        expireAll();

        get(admin.deleteConsumerGroups(List.of("a")).all());
        get(admin.deleteConsumerGroupOffsets("b", Set.of(ORDERS)).all());
        nodes.commands().output("groups", "reset-offsets", "c", "--to", "-1", "--execute");

        assertThat(offsetsOf("a")).isEmpty();
        assertThat(offsetsOf("b")).isEmpty();
        assertThat(offsetsOf("c").get(ORDERS).offset()).isEqualTo(2);
        assertThat(listedGroups()).containsExactly("c");
    }

    @ParameterizedTest
    @ValueSource(strings = {"max.groups", "max.committed.offsets"})
    void theOldestExpiredOffsetsMakeRoomAtALimit(String limit) {
        start(1, Map.of(limit, "2"));
        clients.commit("old", ORDERS, 0);
        nodes.advanceClock(Duration.ofHours(1));
        clients.commit("later", ORDERS, 0);
        expireAll();

        clients.commit("new", ORDERS, 0);

        await().until(() -> offsetsOf("old").isEmpty());
        assertThat(offsetsOf("later")).containsOnlyKeys(ORDERS);
    }
}
