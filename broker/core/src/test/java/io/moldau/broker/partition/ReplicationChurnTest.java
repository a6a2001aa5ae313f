package io.moldau.broker.partition;

import static io.moldau.broker.partition.AppendResponses.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.replication.ReplicationSettings;
import io.moldau.log.AppendResult;
import io.moldau.log.segment.LogCorruption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes restart, are fenced while still running, and have disk failures, while a producer keeps
/// many requests in flight.
class ReplicationChurnTest {
    private static final int ROUNDS = 15;
    private static final int IN_FLIGHT_MAX = 20;
    private static final List<Integer> ALL = List.of(1, 2, 3);

    @TempDir Path root;
    private final Map<Integer, ReplicationTestCluster.Node> live = new ConcurrentHashMap<>();
    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
    private final Queue<String> unknown = new ConcurrentLinkedQueue<>();
    private final long seed = Long.getLong("moldau.seed", 1);
    private final Random random = new Random(seed);
    private ReplicationTestCluster cluster;
    private volatile boolean stopped;

    @AfterEach
    void close() {
        stopped = true;
        cluster.close();
    }

    @Test
    void acknowledgedRecordsEndUpOnEveryReplica() throws InterruptedException {
        // given
        cluster = new ReplicationTestCluster(root, ReplicationSettings.DEFAULT);
        ALL.forEach(id -> live.put(id, cluster.start(id)));
        cluster.setMinIsr(2);
        cluster.createTopic(1, 2, 3);
        var producer = Thread.ofVirtual().start(this::produce);

        // when
        for (int round = 0; round < ROUNDS; round++) {
            injectFault(1 + random.nextInt(ALL.size()));
            awaitProgress();
        }
        stopped = true;
        producer.join();

        // then
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() ->
                        assertThat(cluster.metadata().isr())
                                .as("seed %s", seed)
                                .containsExactlyInAnyOrderElementsOf(ALL));
        var first = live.get(1).values();
        assertThat(unknown)
                .as("requests without a response")
                .hasSizeLessThan(2 * ROUNDS * IN_FLIGHT_MAX);
        assertThat(first).as("seed %s", seed).containsAll(acknowledged).doesNotHaveDuplicates();
        assertThat(live.get(2).values()).as("seed %s", seed).isEqualTo(first);
        assertThat(live.get(3).values()).as("seed %s", seed).isEqualTo(first);
    }

    private void injectFault(int id) {
        switch (random.nextInt(4)) {
            case 0, 1 -> {
                live.remove(id).close();
                cluster.fence(id);
                if (random.nextBoolean()) {
                    awaitProgress();
                }
                live.put(id, cluster.start(id));
            }
            case 2 -> {
                cluster.fence(id); // The node is still running.
                if (random.nextBoolean()) {
                    awaitProgress();
                }
                cluster.unfence(id);
            }
            default -> {
                // The other replicas must be complete before the leader's log fails.
                eventually(() -> assertThat(cluster.metadata().isr()).hasSize(ALL.size()));
                awaitProgress();
                int leader = cluster.metadata().leader();
                var _ =
                        live.get(leader)
                                .onShard(partition ->
                                        injectLogFault(partition, cluster.directoryOf(leader)));
            }
        }
    }

    /// Injects either a disk failure or detected corruption.
    private boolean injectLogFault(Partition partition, Path directory) {
        long offset = random.nextLong(partition.log().logEndOffset() + 1);
        if (random.nextBoolean()) {
            partition
                    .replica()
                    .logHandle()
                    .fail(new UncheckedIOException(new IOException("a test")));
        } else {
            partition
                    .replica()
                    .logHandle()
                    .onCorruption(new LogCorruption(directory, 0, offset, -1, "a test"), false);
        }
        return true;
    }

    /// Waits briefly for the producer to make progress, which requires two in-sync replicas.
    private void awaitProgress() {
        int target = acknowledged.size() + random.nextInt(20);
        var deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(3);
        await().atMost(Duration.ofSeconds(10))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> acknowledged.size() >= target || System.nanoTime() > deadline);
    }

    private void produce() {
        var permits = new Semaphore(IN_FLIGHT_MAX);
        for (int i = 0; !stopped; i++) {
            var value = "v" + i;
            var leader = live.get(cluster.metadata().leader());
            if (leader == null) {
                Thread.onSpinWait();
                continue;
            }
            permits.acquireUninterruptibly();
            var _ =
                    send(leader, value)
                            .whenComplete((response, failure) -> {
                                if (failure != null) {
                                    unknown.add(value);
                                } else if (response instanceof AppendResult.Appended) {
                                    acknowledged.add(value);
                                }
                                permits.release();
                            });
        }
        permits.acquireUninterruptibly(IN_FLIGHT_MAX);
    }

    private static CompletableFuture<AppendResult> send(
            ReplicationTestCluster.Node leader, String value) {
        try {
            return leader.produce(true, 300, value).orTimeout(1, TimeUnit.SECONDS);
        } catch (RuntimeException nodeStopped) {
            return CompletableFuture.failedFuture(nodeStopped);
        }
    }
}
