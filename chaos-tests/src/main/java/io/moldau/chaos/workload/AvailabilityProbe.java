package io.moldau.chaos.workload;

import io.moldau.chaos.timeline.Outage;
import io.moldau.chaos.timeline.Outage.Service;
import io.moldau.chaos.timeline.RunClock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Measures when writes and offset commits are unavailable. It writes to each partition of its own
/// topic and commits for each of its own groups twice per second, and has enough of both to use
/// every node and log directory.
///
/// The workload's clients cannot measure this: they wait ten seconds for a node that does not
/// respond, crash, and rebalance. The probe's clients have short timeouts and no group membership.
public final class AvailabilityProbe implements AutoCloseable {
    public static final String TOPIC = "probe";

    private static final String GROUP_PREFIX = "chaos-probe-";
    private static final int PARTITIONS_PER_NODE = 4;
    private static final int GROUPS_PER_NODE = 3;
    private static final Duration INTERVAL = Duration.ofMillis(500);
    private static final Duration RETRY_BACKOFF = Duration.ofMillis(250);
    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(30);

    private final RunClock clock;
    private final Consumer<String> failures;
    private final int partitions;
    private final KafkaProducer<byte[], byte[]> producer;

    private final List<ProbeCommitter> committers = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final Set<String> inFlight = ConcurrentHashMap.newKeySet();
    private final OutageTracker writes = new OutageTracker(Service.WRITES);
    private final OutageTracker commits = new OutageTracker(Service.COMMITS);
    private volatile boolean isClosed;

    private AvailabilityProbe(
            WorkloadConfig config, int nodes, RunClock clock, Consumer<String> failures) {
        this.clock = clock;
        this.failures = failures;
        partitions = PARTITIONS_PER_NODE * nodes;
        producer = PlainProducers.create(ClientSettings.probeProducer(config));
        threads.add(Thread.ofPlatform().name("probe").unstarted(this::writeUntilClosed));
        for (int i = 0; i < GROUPS_PER_NODE * nodes; i++) {
            var group = GROUP_PREFIX + i;
            var committer = new ProbeCommitter(config, group);
            committers.add(committer);
            threads.add(
                    Thread.ofPlatform()
                            .name(group)
                            .unstarted(() -> commitUntilClosed(committer, group)));
        }
    }

    /// Creates the topic, starts the clients, and waits until they work, so that their startup is
    /// not counted for the first fault.
    ///
    /// @param failures receives a line for each failed attempt
    /// @throws IllegalStateException if the topic cannot be created
    static AvailabilityProbe start(
            WorkloadConfig config, int nodes, RunClock clock, Consumer<String> failures) {
        WorkloadTopicCreator.create(config, List.of(TOPIC), PARTITIONS_PER_NODE * nodes);
        var probe = new AvailabilityProbe(config, nodes, clock, failures);
        probe.threads.forEach(Thread::start);
        probe.awaitFirstSuccesses();
        return probe;
    }

    private void awaitFirstSuccesses() {
        long deadlineNanos = clock.nanos() + STARTUP_TIMEOUT.toNanos();
        while (writes.succeeded() + commits.succeeded() < partitions + committers.size()
                && clock.nanos() < deadlineNanos) {
            Threads.pause(INTERVAL.dividedBy(10));
        }
    }

    private void writeUntilClosed() {
        while (!isClosed) {
            for (int partition = 0; partition < partitions; partition++) {
                write(partition);
            }
            Threads.pause(INTERVAL);
        }
    }

    private void write(int partition) {
        var name = TOPIC + "-" + partition;
        if (!inFlight.add(name)) {
            return;
        }
        writes.onAttempt(name, clock.nanos());
        var _ =
                producer.send(
                        new ProducerRecord<>(TOPIC, partition, null, new byte[1]),
                        (_, failure) -> {
                            if (failure == null) {
                                writes.onSuccess(name, clock.nanos());
                            } else {
                                onFailure(name, failure);
                            }
                            inFlight.remove(name);
                        });
    }

    private void commitUntilClosed(ProbeCommitter committer, String group) {
        for (long offset = 0; !isClosed; offset++) {
            commits.onAttempt(group, clock.nanos());
            try {
                committer.commit(offset);
                commits.onSuccess(group, clock.nanos());
                Threads.pause(INTERVAL);
            } catch (IOException e) {
                onFailure(group, e);
                Threads.pause(RETRY_BACKOFF);
            }
        }
    }

    private void onFailure(String name, Throwable failure) {
        if (!isClosed) {
            failures.accept(
                    "probe of %s failed at second %s: %s"
                            .formatted(
                                    name, TimeUnit.NANOSECONDS.toSeconds(clock.nanos()), failure));
        }
    }

    /// Returns the partitions and groups whose latest attempt has not succeeded yet.
    public List<Outage> openOutages() {
        long nowNanos = clock.nanos();
        return Stream.of(writes, commits).flatMap(of -> of.open(nowNanos).stream()).toList();
    }

    /// Returns the outages of at least half a second.
    public List<Outage> outages() {
        long nowNanos = clock.nanos();
        return Stream.of(writes, commits).flatMap(of -> of.all(nowNanos).stream()).toList();
    }

    @Override
    public void close() {
        isClosed = true;
        committers.forEach(ProbeCommitter::abort);
        threads.forEach(Threads::join);
        producer.close(Duration.ZERO);
        committers.forEach(ProbeCommitter::close);
    }
}
