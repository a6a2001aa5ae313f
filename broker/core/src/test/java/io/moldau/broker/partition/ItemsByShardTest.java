package io.moldau.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.shard.Shards;
import io.moldau.env.Clock;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ItemsByShardTest {
    @Test
    void aQueryForThousandsOfItemsLetsOtherWorkTakeItsTurn() {
        var shard = Shards.driven(1, "query", Clock.system()).all().getFirst();
        var all = IntStream.range(0, 5_000).boxed().toList();
        var items = new ItemsByShard<Integer>();
        all.forEach(item -> items.add(shard, item));
        var mapped = new AtomicInteger();
        var mappedBeforeTurn = new AtomicInteger();

        var result = items.query(_ -> mapped.getAndIncrement());
        shard.executeInTurn(() -> mappedBeforeTurn.set(mapped.get()));
        shard.runDue();

        assertThat(result).isCompletedWithValue(all);
        assertThat(mappedBeforeTurn).hasValueLessThan(1_000);
    }
}
