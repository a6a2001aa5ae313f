package io.moldau.env;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MemoryQueueTest {
    private final MemoryAccount account = new MemoryAccount(100);
    private final MemoryQueue queue = new MemoryQueue(account);

    @Test
    void aTaskAboveTheLimitRunsAloneAndIsNotOvertaken() {
        var first = queue.reserve(10).join();
        var large = queue.reserve(500);
        var small = queue.reserve(10);
        assertThat(large).isNotDone();

        first.close();

        assertThat(large).isDone();
        assertThat(small).isNotDone();
        large.join().shrinkTo(90);
        assertThat(small).isDone();
        assertThat(account.usedBytes()).isEqualTo(100);
    }

    @Test
    void otherUsersOfTheAccountDoNotBlockTheQueue() {
        account.reserve(100);

        queue.reserve(10).getNow(null).close();

        assertThat(account.usedBytes()).isEqualTo(100);
    }
}
