package io.moldau.chaos.clients;

import io.moldau.chaos.workload.Threads;
import io.moldau.testing.TestClients;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;

/// A group member that a test can block between two polls, to simulate slow processing.
final class BlockableConsumer implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(100);

    private final KafkaConsumer<String, String> consumer;
    private final Thread thread;
    private final Object lock = new Object();
    private boolean blocked;
    private volatile int ownedCount;
    private volatile boolean stopping;

    BlockableConsumer(String topic, Map<String, Object> settings) {
        consumer = TestClients.of(new HashMap<>(settings)).consumer();
        consumer.subscribe(List.of(topic));
        thread = Thread.ofPlatform().name("worker").start(this::run);
    }

    private void run() {
        try (consumer) {
            while (!stopping) {
                consumer.poll(POLL);
                ownedCount = consumer.assignment().size();
                waitWhileBlocked();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void waitWhileBlocked() throws InterruptedException {
        synchronized (lock) {
            while (blocked) {
                lock.wait();
            }
        }
    }

    int ownedCount() {
        return ownedCount;
    }

    /// Blocks the member after its current poll until [#unblock()] is called.
    void block() {
        synchronized (lock) {
            blocked = true;
        }
    }

    void unblock() {
        synchronized (lock) {
            blocked = false;
            lock.notifyAll();
        }
    }

    /// Leaves the group.
    @Override
    public void close() {
        stopping = true;
        unblock();
        Threads.join(thread);
    }
}
