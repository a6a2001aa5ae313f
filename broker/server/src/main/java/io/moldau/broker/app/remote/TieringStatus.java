package io.moldau.broker.app.remote;

import io.moldau.broker.metrics.RemoteStats;
import io.moldau.broker.metrics.RemoteStats.Failure;
import io.moldau.broker.objectstore.StoreStats;
import io.moldau.broker.tiering.TieredStorage;
import io.moldau.env.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Collects the state of a node's tiered storage for the metrics and the admin API. It reads only
/// memory, so it also works while the store or a disk hangs.
public record TieringStatus(
        TieredStorage tiering, StoreStats requests, StartupProbe probe, Clock clock) {
    /// Reads count as failing for this long after a failure, because nothing repeats them.
    private static final long READ_FAILURE_MS = 60_000;

    public RemoteStats snapshot() {
        var topics = new TreeMap<String, RemoteStats.Counters>();
        var partitions = tiering.partitions();
        partitions.forEach(led -> topics.put(led.name().topic(), RemoteStats.Counters.NONE));
        tiering.stats()
                .topics()
                .forEach((topic, counters) ->
                        topics.put(
                                topic,
                                new RemoteStats.Counters(
                                        counters.uploads().sum(),
                                        counters.uploadErrors().sum(),
                                        counters.uploadedBytes().sum(),
                                        counters.deletions().sum(),
                                        counters.deletionErrors().sum(),
                                        counters.fetches().sum(),
                                        counters.fetchErrors().sum(),
                                        counters.fetchedBytes().sum())));
        return new RemoteStats(
                partitions,
                topics,
                Stream.of(StoreStats.Operation.values()).map(this::requestsOf).toList(),
                failures(),
                tiering.cache().usedBytes(),
                tiering.reads().pending() + tiering.cache().waitingDownloads());
    }

    private RemoteStats.Requests requestsOf(StoreStats.Operation operation) {
        return new RemoteStats.Requests(
                operation.name().toLowerCase(Locale.ROOT),
                requests.requests(operation),
                requests.errors(operation),
                requests.bytes(operation));
    }

    private List<Failure> failures() {
        var failures = new ArrayList<Failure>();
        probe.failure()
                .ifPresent(reason ->
                        failures.add(new Failure("probe the object store", null, reason)));
        var read = tiering.reads().lastFailure();
        if (read != null && clock.wallMs() - read.atMs() < READ_FAILURE_MS) {
            failures.add(new Failure(RemoteStats.READING, null, read.message()));
        }
        tiering.failures()
                .forEach(failure ->
                        failures.add(
                                new Failure(
                                        failure.activity(),
                                        partitionOf(failure.subject()),
                                        failure.reason())));
        return failures;
    }

    private static @Nullable TopicPartition partitionOf(String subject) {
        int dash = subject.lastIndexOf('-');
        var number = subject.substring(dash + 1);
        return dash > 0 && number.matches("\\d{1,9}")
                ? new TopicPartition(subject.substring(0, dash), Integer.parseInt(number))
                : null;
    }
}
