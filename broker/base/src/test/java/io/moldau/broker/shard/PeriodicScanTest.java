package io.moldau.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.env.Clock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeriodicScanTest {
    private final Shard shard = Shards.driven(1, "scan", Clock.system()).all().getFirst();
    private final PeriodicScan scan = new PeriodicScan(shard, 2);
    private final List<String> events = new ArrayList<>();

    private void start(String... items) {
        scan.start(List.of(items).iterator(), events::add, () -> events.add("end"));
    }

    @Test
    void aRequestOvertakesTheRestOfAScan() {
        start("a", "b", "c", "d", "e");

        shard.execute(() -> events.add("request"));
        shard.runDue();

        assertThat(events).containsExactly("a", "b", "request", "c", "d", "e", "end");
    }

    @Test
    void scansDoNotPileUp() {
        start("a", "b", "c");

        start("x");
        shard.runDue();
        start("y");

        assertThat(events).containsExactly("a", "b", "c", "end", "y", "end");
    }

    @Test
    void aFailureEndsOnlyItsOwnScan() {
        assertThatThrownBy(() -> scan.start(List.of("a").iterator(), Integer::parseInt, () -> {}))
                .isInstanceOf(NumberFormatException.class);

        start("b");

        assertThat(events).containsExactly("b", "end");
    }
}
