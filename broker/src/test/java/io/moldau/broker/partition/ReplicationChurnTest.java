package io.moldau.broker.partition;

import static io.moldau.broker.partition.Answers.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.replication.ReplicationSettings;
import io.moldau.log.AppendResult;
import io.moldau.log.segment.LogDamage;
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
    private static final int UNDER_WAY_MAX = 20;
    private static final List<Integer> ALL = List.of(1, 2, 3);

    @TempDir Path root;
    private final Map<Integer, ReplicationRig.Node> live = new ConcurrentHashMap<>();
    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
    private final Queue<String> unknown = new ConcurrentLinkedQueue<>();
    private final long seed = Long.getLong("moldau.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private ReplicationRig rig;
    private volatile boolean stopped;

    @AfterEach
    void close() {
        stopped = true;
        rig.close();
    }

    @Test
    void whatWasAcknowledgedIsOnEveryReplicaInTheEnd() throws InterruptedException {
        // given
        rig = new ReplicationRig(root, ReplicationSettings.DEFAULT);
        ALL.forEach(id -> live.put(id, rig.start(id)));
        rig.requireInSync(2);
        rig.createTopic(1, 2, 3);
        var producer = Thread.ofVirtual().start(this::produce);

        // when
        for (int round = 0; round < ROUNDS; round++) {
            disturb(1 + random.nextInt(ALL.size()));
            awaitSome();
        }
        stopped = true;
        producer.join();

        // then
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() ->
                        assertThat(rig.metadata().isr())
                                .as("seed %s", seed)
                                .containsExactlyInAnyOrderElementsOf(ALL));
        var first = live.get(1).values();
        assertThat(unknown)
                .as("requests without a response")
                .hasSizeLessThan(2 * ROUNDS * UNDER_WAY_MAX);
        assertThat(first).as("seed %s", seed).containsAll(acknowledged).doesNotHaveDuplicates();
        assertThat(live.get(2).values()).as("seed %s", seed).isEqualTo(first);
        assertThat(live.get(3).values()).as("seed %s", seed).isEqualTo(first);
    }

    private void disturb(int id) {
        switch (random.nextInt(4)) {
            case 0, 1 -> {
                live.remove(id).close();
                rig.fence(id);
                if (random.nextBoolean()) {
                    awaitSome();
                }
                live.put(id, rig.start(id));
            }
            case 2 -> {
                rig.fence(id); // The node is still running.
                if (random.nextBoolean()) {
                    awaitSome();
                }
                rig.unfence(id);
            }
            default -> {
                // The other replicas must be complete before the leader's log fails.
                eventually(() -> assertThat(rig.metadata().isr()).hasSize(ALL.size()));
                awaitSome();
                int leader = rig.metadata().leader();
                var _ = live.get(leader).ask(partition -> spoil(partition, rig.folder(leader)));
            }
        }
    }

    /// Injects either a disk failure or detected corruption.
    private boolean spoil(Partition partition, Path folder) {
        long offset = random.nextLong(partition.log().logEndOffset() + 1);
        if (random.nextBoolean()) {
            partition.replica().keeper().fail(new UncheckedIOException(new IOException("a test")));
        } else {
            partition
                    .replica()
                    .keeper()
                    .onDamage(new LogDamage(folder, 0, offset, -1, "a test"), false);
        }
        return true;
    }

    /// Waits briefly for the producer to make progress, which requires two in-sync replicas.
    private void awaitSome() {
        int target = acknowledged.size() + random.nextInt(20);
        var deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(3);
        await().atMost(Duration.ofSeconds(10))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> acknowledged.size() >= target || System.nanoTime() > deadline);
    }

    private void produce() {
        var free = new Semaphore(UNDER_WAY_MAX);
        for (int i = 0; !stopped; i++) {
            var value = "v" + i;
            var leader = live.get(rig.metadata().leader());
            if (leader == null) {
                Thread.onSpinWait();
                continue;
            }
            free.acquireUninterruptibly();
            var _ =
                    send(leader, value)
                            .whenComplete((answer, failure) -> {
                                if (failure != null) {
                                    unknown.add(value);
                                } else if (answer instanceof AppendResult.Appended) {
                                    acknowledged.add(value);
                                }
                                free.release();
                            });
        }
        free.acquireUninterruptibly(UNDER_WAY_MAX);
    }

    private static CompletableFuture<AppendResult> send(ReplicationRig.Node leader, String value) {
        try {
            return leader.produce(true, 300, value).orTimeout(1, TimeUnit.SECONDS);
        } catch (RuntimeException stoppedMeanwhile) {
            return CompletableFuture.failedFuture(stoppedMeanwhile);
        }
    }
}
