package io.moldau.broker.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.lag.value.GroupLag;
import io.moldau.broker.traffic.TrafficHistory;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class LagHistoryTest {
    private static final long START_MS = 1_800_000_000_000L;
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final LagHistory history = new LagHistory();

    private static long timeOf(int sample) {
        return START_MS + sample * TrafficHistory.INTERVAL_MS;
    }

    private static GroupLag lag(String group, long committed, long end) {
        return GroupLag.offsetLag(group, ORDERS, committed, 0, end, 0);
    }

    private void addSamples(int from, int to) {
        for (int i = from; i <= to; i++) {
            history.add(timeOf(i), List.of(lag("billing", i, 3L * i)));
        }
    }

    @Test
    void skipsAndSingleResetsAreNoRepeatedAdvance() {
        long[] offsets = {0, 1, 2, 3, 4, 500, 500, 600};
        for (int i = 0; i < offsets.length; i++) {
            history.add(timeOf(i), List.of(lag("billing", offsets[i], 1_000)));
        }

        assertThat(history.advancesRepeatedly("billing", ORDERS, timeOf(7))).isFalse();
    }

    @Test
    void aCommitEachMinuteIsARepeatedAdvanceUntilItEnds() {
        for (int i = 0; i <= 20; i++) {
            history.add(timeOf(i), List.of(lag("billing", 10L * (i / 6), 1_000)));
        }

        assertThat(history.advancesRepeatedly("billing", ORDERS, timeOf(24))).isTrue();
        assertThat(history.advancesRepeatedly("billing", ORDERS, timeOf(27))).isFalse();
    }

    @Test
    void hasEarlierOffsetsOnlyAfterAWholeWindow() {
        addSamples(0, 6);
        assertThat(history.earlier("billing", ORDERS, timeOf(6))).isNull();

        addSamples(7, 20);
        assertThat(history.earlier("billing", ORDERS, timeOf(20)))
                .isEqualTo(new LagHistory.Offsets(timeOf(13), 13, 39));
    }

    @Test
    void forgetsTheOffsetsOfAPartitionThatAnotherNodeLeadsButKeepsItsLag() {
        addSamples(0, 10);

        history.add(timeOf(11), List.of());

        assertThat(history.earlier("billing", ORDERS, timeOf(11))).isNull();
        assertThat(history.samples("billing", "orders")).hasSize(11);
    }

    @Test
    void keepsAnHourAndShowsNoOldValueInAGap() {
        addSamples(0, 400);
        addSamples(411, 411);

        assertThat(history.samples("billing", "orders"))
                .hasSize(350)
                .startsWith(new LagHistory.Sample(timeOf(52), 104, 1))
                .endsWith(
                        new LagHistory.Sample(timeOf(400), 800, 1),
                        new LagHistory.Sample(timeOf(411), 822, 1));
    }

    @Test
    void aWatchedGroupIsSampledBeyondTheLimit() {
        var lags =
                IntStream.rangeClosed(0, LagHistory.TOPICS_MAX)
                        .mapToObj(i -> lag("group-" + i, 0, 5))
                        .toList();
        var last = lags.getLast().group();
        history.add(timeOf(0), lags);
        assertThat(history.samples(last, "orders")).isEmpty();

        history.watch(last);
        history.add(timeOf(1), lags);

        assertThat(history.samples(last, "orders")).hasSize(1);
        assertThat(lags)
                .filteredOn(each -> !history.samples(each.group(), "orders").isEmpty())
                .hasSize(LagHistory.TOPICS_MAX);
    }
}
