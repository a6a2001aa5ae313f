package io.moldau.chaos.workload;

import io.moldau.chaos.timeline.LateFetch;
import io.moldau.chaos.timeline.RunClock;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/// Runs an [IdleFetcher] for each partition of a topic that has no records and one partition per
/// node.
public final class IdleFetchProbe implements AutoCloseable {
    /// How long after its deadline a response is late, on a busy machine.
    public static final Duration MARGIN = Duration.ofSeconds(10);

    private static final String TOPIC = AvailabilityProbe.TOPIC + "-idle";

    private final List<IdleFetcher> fetchers;

    /// Creates the topic and starts the fetchers.
    IdleFetchProbe(WorkloadConfig config, int nodes, RunClock clock) {
        WorkloadTopicCreator.create(config, List.of(TOPIC), nodes);
        var settings = ClientSettings.probe(config, TOPIC);
        fetchers =
                IntStream.range(0, nodes)
                        .mapToObj(i ->
                                new IdleFetcher(
                                        settings, new TopicPartition(TOPIC, i), MARGIN, clock))
                        .toList();
    }

    public long responses() {
        return fetchers.stream().mapToLong(IdleFetcher::responses).sum();
    }

    /// Returns the fetches that waited for longer than [#MARGIN].
    public List<LateFetch> lateResponses() {
        return fetchers.stream().flatMap(fetcher -> fetcher.lateResponses().stream()).toList();
    }

    @Override
    public void close() {
        fetchers.forEach(IdleFetcher::close);
    }
}
