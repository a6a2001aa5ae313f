package io.moldau.chaos.cluster;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.RestProducer;
import io.moldau.testing.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Clients produce over HTTP to node 1 while the leaders of their partitions hang, die and stop.
@Tag(Tier.FULL)
class HttpProduceFailoverIT {
    private static final int CLIENTS = 4;
    private static final int RECORDS_PER_REQUEST = 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final JsonMapper JSON = new JsonMapper();

    private final AtomicBoolean isDone = new AtomicBoolean();

    /// Has a permit for each response.
    private final Semaphore responses = new Semaphore(0);

    @Test
    void everyRequestSucceedsAndEachRecordIsStoredOnceAtItsOffset() throws Exception {
        try (var cluster =
                        AcceptanceSupport.startCluster("http-failover", 3, RestProducer.SETTING);
                var view = new ClusterView(cluster.node(1).bootstrap());
                var rest = new RestProducer(cluster.node(1));
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            view.awaitNodes(3);
            view.create(new NewTopic("orders", Map.of(0, List.of(2, 3, 1), 1, List.of(3, 2, 1))));
            view.awaitFullIsr("orders");
            var clients = new ArrayList<Future<Map<String, String>>>();
            try {
                for (int i = 0; i < CLIENTS; i++) {
                    int client = i;
                    clients.add(threads.submit(() -> produce(rest, client)));
                }
                awaitResponses();

                // Partition 1 has appended batches that wait for this follower.
                cluster.node(2).pause();
                view.awaitLeader("orders", 0, 3);
                awaitResponses();
                cluster.node(2).resume();
                view.awaitFullIsr("orders");

                cluster.node(3).kill();
                awaitResponses();
                cluster.node(3).start();
                view.awaitFullIsr("orders");

                cluster.node(2).stop();
                awaitResponses();
            } finally {
                isDone.set(true);
            }

            var acknowledged = new HashMap<String, String>();
            for (var client : clients) {
                acknowledged.putAll(client.get());
            }
            var stored = new HashMap<String, String>();
            for (var record : AcceptanceSupport.clients(cluster).read("orders")) {
                stored.put(record.partition() + "@" + record.offset(), record.value());
            }
            assertThat(stored).hasSameSizeAs(acknowledged).isEqualTo(acknowledged);
        }
    }

    private void awaitResponses() {
        responses.drainPermits();
        await().atMost(TIMEOUT).until(() -> responses.availablePermits() > 10 * CLIENTS);
    }

    /// Returns the values by their acknowledged positions.
    private Map<String, String> produce(RestProducer rest, int client) throws Exception {
        var values = new HashMap<String, String>();
        long[] lastOffsets = {-1, -1};
        for (int next = 0; !isDone.get(); next += RECORDS_PER_REQUEST) {
            var numbers = IntStream.range(next, next + RECORDS_PER_REQUEST).boxed().toList();
            var records =
                    numbers.stream()
                            .map(n ->
                                    "{\"partition\":%s,\"value\":[%s,%s]}"
                                            .formatted(n % 2, client, n))
                            .collect(joining(","));
            var response = rest.send("orders", records);
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            var offsets = JSON.readTree(response.body()).get("offsets");
            for (int n : numbers) {
                long offset = offsets.get(n - next).get("offset").asLong();
                assertThat(offset).isGreaterThan(lastOffsets[n % 2]);
                lastOffsets[n % 2] = offset;
                values.put(n % 2 + "@" + offset, "[%s,%s]".formatted(client, n));
            }
            responses.release();
        }
        return values;
    }
}
