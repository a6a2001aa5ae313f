package org.apache.kafka.clients.consumer.internals;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.LogContext;

/// Wraps the part of Kafka's consumer that extracts records from a fetch response and filters out
/// aborted transactions. It is in Kafka's package because it needs package-private access.
public final class CommittedReader {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final Metrics METRICS = new Metrics();
    private static final FetchMetricsManager MANAGER =
            new FetchMetricsManager(METRICS, new FetchMetricsRegistry());
    private static final FetchConfig CONFIG =
            new FetchConfig(
                    1,
                    1 << 20,
                    0,
                    1 << 20,
                    Integer.MAX_VALUE,
                    true,
                    "",
                    IsolationLevel.READ_COMMITTED);

    private final SubscriptionState subscriptions =
            new SubscriptionState(new LogContext(), AutoOffsetResetStrategy.EARLIEST);
    private final List<String> values = new ArrayList<>();

    public CommittedReader() {
        subscriptions.assignFromUser(Set.of(PARTITION));
    }

    /// Consumes the response to a fetch at `offset`. Returns the next fetch offset.
    public long consume(PartitionData response, long offset) {
        var fetch =
                new CompletedFetch(
                        new LogContext().logger(CommittedReader.class),
                        subscriptions,
                        BufferSupplier.NO_CACHING,
                        PARTITION,
                        response,
                        new FetchMetricsAggregator(MANAGER, Set.of(PARTITION)),
                        offset);
        try (var strings =
                new Deserializers<>(new StringDeserializer(), new StringDeserializer(), METRICS)) {
            var records = fetch.fetchRecords(CONFIG, strings, 100);
            while (!records.isEmpty()) {
                records.forEach(record -> values.add(record.offset() + "=" + record.value()));
                records = fetch.fetchRecords(CONFIG, strings, 100);
            }
        }
        return fetch.nextFetchOffset();
    }

    /// Returns all consumed records, as `offset=value`.
    public List<String> values() {
        return values;
    }
}
