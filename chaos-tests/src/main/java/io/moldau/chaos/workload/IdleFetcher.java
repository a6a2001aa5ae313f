package io.moldau.chaos.workload;

import io.moldau.broker.client.ClusterClient;
import io.moldau.broker.client.RemoteMetadata.Leader;
import io.moldau.chaos.timeline.LateFetch;
import io.moldau.chaos.timeline.RunClock;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Fetches an empty partition from its leader on one connection, with a maximum wait of 1 and 10 ms
/// in turn, so that only the node's timer can complete a request. Unlike a consumer, which retries
/// silently, it records each response that is late or missing.
final class IdleFetcher implements AutoCloseable {
    /// The last version with topic names.
    private static final int VERSION = 12;

    private static final Duration BACKOFF = Duration.ofMillis(200);

    private final ClusterClient client;
    private final TopicPartition partition;
    private final Duration margin;
    private final RunClock clock;
    private final List<LateFetch> lateResponses = new CopyOnWriteArrayList<>();
    private final Thread thread = Thread.ofPlatform().name("idle-fetcher").unstarted(this::run);
    private final AtomicLong responses = new AtomicLong();
    private volatile boolean isClosed;

    /// Starts to fetch.
    ///
    /// @param margin the time after which a response is late; the fetcher waits three times as long
    IdleFetcher(
            Map<String, Object> settings,
            TopicPartition partition,
            Duration margin,
            RunClock clock) {
        var all = new HashMap<>(settings);
        all.put("request.timeout.ms", Long.toString(3 * margin.toMillis()));
        this.client = new ClusterClient(all);
        this.partition = partition;
        this.margin = margin;
        this.clock = clock;
        thread.start();
    }

    private void run() {
        while (!isClosed) {
            try {
                var metadata = client.metadata(List.of(partition.topic()));
                var leader = metadata.leaderOf(partition);
                client.versionsOf(leader.address());
                while (fetch(leader, responses() % 2 == 0 ? 1 : 10)) {
                    responses.incrementAndGet();
                }
            } catch (IOException _) {
                // The node is down, or the partition has no leader.
            }
            Threads.pause(BACKOFF);
        }
    }

    /// Returns false if the response has an error.
    private boolean fetch(Leader leader, int maxWaitMs) throws IOException {
        var position =
                new FetchPartition().setPartition(partition.partition()).setPartitionMaxBytes(1024);
        var topic = new FetchTopic().setTopic(partition.topic()).setPartitions(List.of(position));
        var request =
                new FetchRequestData()
                        .setMaxWaitMs(maxWaitMs)
                        .setMinBytes(1)
                        .setTopics(List.of(topic));
        long fromNanos = clock.nanos();
        try {
            return client
                    .send(leader.address(), request, VERSION, FetchResponseData.class)
                    .responses()
                    .stream()
                    .flatMap(response -> response.partitions().stream())
                    .anyMatch(response -> response.errorCode() == Errors.NONE.code());
        } finally {
            long toNanos = clock.nanos();
            if (toNanos - fromNanos > margin.toNanos()) {
                lateResponses.add(
                        new LateFetch(leader.id(), partition.partition(), fromNanos, toNanos));
            }
        }
    }

    /// Returns the number of responses without an error.
    long responses() {
        return responses.get();
    }

    List<LateFetch> lateResponses() {
        return List.copyOf(lateResponses);
    }

    @Override
    public void close() {
        isClosed = true;
        client.abort();
        Threads.join(thread);
        client.close();
    }
}
