package io.moldau.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.env.Clock;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupHistoryTest {
    private static final Pattern PLACE = Pattern.compile("was@\\S+Z");

    private static final TopicPartition ZERO = new TopicPartition("orders", 0);

    @TempDir Path folder;

    private final AtomicLong aheadMs = new AtomicLong();

    private MeasuredNode node() throws Exception {
        var clock =
                new Clock() {
                    @Override
                    public long wallMs() {
                        return Clock.system().wallMs() + aheadMs.get();
                    }

                    @Override
                    public long monotonicNanos() {
                        return Clock.system().monotonicNanos();
                    }
                };
        return new MeasuredNode(folder, clock, Map.of());
    }

    @Test
    void aGroupGoesBackToWhereItWas() throws Exception {
        try (var node = node()) {
            node.run("topics", "create", "orders", "-p", "1");
            node.produce("orders", 0, false);
            // A new cluster keeps no history for a short time after it starts.
            await().untilAsserted(() -> node.run("groups", "history", "billing"));
            node.commit("billing", "orders", 4);
            aheadMs.addAndGet(TimeUnit.MINUTES.toMillis(2));
            node.commit("billing", "orders", 9);

            var history = node.run("groups", "history", "billing");
            var place = PLACE.matcher(history);
            assertThat(place.find()).as(history).isTrue();
            assertThat(history).containsPattern("orders +1 +5\\b");
            assertThat(node.run("groups", "history", "billing", "--partitions"))
                    .containsPattern("orders +0 +4\\b");

            node.run("groups", "reset-offsets", "billing", "--to", place.group(), "--execute");

            assertThat(node.run("groups", "describe", "billing"))
                    .containsPattern("orders +0 +4\\b");
        }
    }

    private static SortedMap<TopicPartition, Long> place(long offset) {
        var place =
                new TreeMap<TopicPartition, Long>(Comparator.comparing(TopicPartition::toString));
        place.put(ZERO, offset);
        return place;
    }

    @Test
    void aMomentStandsForTheLastPlaceBefore() {
        var one = new TopicPartition("orders", 1);
        var past = new OffsetsPast(new TreeMap<>(Map.of(1_000L, place(10), 2_000L, place(20))));

        assertThat(past.at(1_999, List.of())).isEqualTo(Map.of(ZERO, 10L));
        assertThat(past.at(2_000, List.of())).isEqualTo(Map.of(ZERO, 20L));
        assertThat(past.at(2_000, List.of(one))).isEmpty();
        assertThatThrownBy(() -> past.at(999, List.of()))
                .hasMessageContaining("the oldest entry is was@1970-01-01T00:00:01Z");
    }
}
