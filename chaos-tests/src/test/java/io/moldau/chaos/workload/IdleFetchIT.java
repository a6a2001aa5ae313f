package io.moldau.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.timeline.RunClock;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The timer of a fetch runs on the connection's thread, while the partition's thread delays it.
@Tag(Tier.FULL)
class IdleFetchIT {
    private static final String TOPIC = "idle";
    private static final int PARTITIONS = 8;
    private static final int CONNECTIONS = 100;
    private static final int FETCHES_EACH = 300;

    @Test
    void everyFetchWithAShortWaitGetsAResponse() {
        try (var broker = AcceptanceSupport.startBroker("idle-fetch", "num.io.threads=8")) {
            TestClients.of(broker.bootstrap()).createTopic(TOPIC, PARTITIONS);
            var fetchers =
                    IntStream.range(0, CONNECTIONS)
                            .mapToObj(i -> fetcher(broker.bootstrap(), i % PARTITIONS))
                            .toList();

            try {
                await().atMost(Duration.ofMinutes(3)).until(() -> haveFinished(fetchers));
            } finally {
                fetchers.parallelStream().forEach(IdleFetcher::close);
            }

            assertThat(fetchers).flatMap(IdleFetcher::lateResponses).isEmpty();
        }
    }

    private static IdleFetcher fetcher(String bootstrap, int partition) {
        return new IdleFetcher(
                Map.of("bootstrap.servers", bootstrap),
                new TopicPartition(TOPIC, partition),
                IdleFetchProbe.MARGIN,
                RunClock.start());
    }

    private static boolean haveFinished(List<IdleFetcher> fetchers) {
        return fetchers.stream().allMatch(fetcher -> fetcher.responses() >= FETCHES_EACH)
                || fetchers.stream().anyMatch(fetcher -> !fetcher.lateResponses().isEmpty());
    }
}
