package io.moldau.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.ManualClock;
import org.junit.jupiter.api.Test;

class WorkersTest {
    @Test
    void countsTheBusyTimeOfOtherThreadsOnce() {
        var clock = new ManualClock();
        var workers = new Workers(clock);
        workers.countBusyTimeOf(() -> 600);
        clock.advance(1);
        assertThat(workers.addBusyTime(100, 2)).isEqualTo(400);

        clock.advance(1);

        assertThat(workers.addBusyTime(150, 2)).isEqualTo(450);
    }
}
