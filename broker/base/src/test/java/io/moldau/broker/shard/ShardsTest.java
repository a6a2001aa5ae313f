package io.moldau.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.Clock;
import java.util.IntSummaryStatistics;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.AlphaChars;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.StringLength;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ShardsTest {
    @ParameterizedTest
    @ValueSource(strings = {"orders", "t"})
    void eachOf31ShardsHasTwoOf62Partitions(String topic) {
        var shards = shards(31);

        var load = load(shards, 62, i -> shards.of(new TopicPartition(topic, i)));

        assertThat(load.getMin()).isEqualTo(2);
        assertThat(load.getMax()).isEqualTo(2);
    }

    @Property(tries = 300)
    void theShardsDifferByAtMostOnePartitionOfATopic(
            @ForAll @AlphaChars @StringLength(min = 1, max = 20) String topic,
            @ForAll @IntRange(min = 1, max = 128) int count,
            @ForAll @IntRange(min = 1, max = 2000) int partitions) {
        var shards = shards(count);

        var load = load(shards, partitions, i -> shards.of(new TopicPartition(topic, i)));

        assertThat(load.getMax() - load.getMin()).isLessThanOrEqualTo(1);
    }

    /// A node of a cluster of `stride` nodes leads such a subset.
    @Property(tries = 300, seed = "1")
    void everyNthPartitionUsesAllShards(
            @ForAll @AlphaChars @StringLength(min = 1, max = 20) String topic,
            @ForAll @IntRange(min = 1, max = 64) int count,
            @ForAll @IntRange(min = 2, max = 32) int stride,
            @ForAll @IntRange(max = 31) int first) {
        var shards = shards(count);
        int average = 32;

        var load =
                load(
                        shards,
                        average * count,
                        i -> shards.of(new TopicPartition(topic, first + i * stride)));

        assertThat(load.getMin()).isPositive();
        assertThat(load.getMax()).isLessThanOrEqualTo(2 * average);
    }

    @ParameterizedTest
    @CsvSource({"3, 3", "15, 3", "31, 3", "31, 31", "32, 2", "32, 4"})
    void aStrideThatDividesTheShardCountLeavesNoShardIdle(int count, int stride) {
        var shards = shards(count);

        var load = load(shards, 8 * count, i -> shards.of(new TopicPartition("t", i * stride)));

        assertThat(load.getMin()).isPositive();
        assertThat(load.getMax()).isLessThanOrEqualTo(16);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 31, 32})
    void topicsAndGroupsWithSimilarNamesUseAllShards(int count) {
        var shards = shards(count);
        int average = 30;
        int names = average * count;

        var topics = load(shards, names, i -> shards.of(new TopicPartition(i + "a", 0)));
        var groups = load(shards, names, i -> shards.of((i + "a").hashCode()));

        assertThat(Math.min(topics.getMin(), groups.getMin())).isGreaterThan(average / 3);
        assertThat(Math.max(topics.getMax(), groups.getMax())).isLessThan(2 * average);
    }

    private static Shards shards(int count) {
        return Shards.driven(count, "test", Clock.system());
    }

    /// Returns the statistics of the number of items per shard.
    private static IntSummaryStatistics load(Shards shards, int items, IntFunction<Shard> owner) {
        var counts = new int[shards.all().size()];
        IntStream.range(0, items).forEach(item -> counts[owner.apply(item).index()]++);
        return IntStream.of(counts).summaryStatistics();
    }
}
