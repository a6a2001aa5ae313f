package io.moldau.broker.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.storage.ShardWaits.Interval;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardWaitsTest {
    private static final Interval HUNG = new Interval(true, 1, 0, 0, 0);

    private boolean isDirectMemoryFull;
    private final ShardWaits waits = new ShardWaits(625, () -> isDirectMemoryFull);

    private void add(int count, Interval interval, ThreadActivity activity) {
        for (int i = 0; i < count; i++) {
            waits.add(interval, () -> activity);
        }
    }

    @Test
    void collectionsWhileDirectMemoryIsFullAreAShortageOfThat() {
        isDirectMemoryFull = true;

        add(50, new Interval(false, 1, 0.2, 0, 0.8), ThreadActivity.RUNNING);

        assertThat(waits.overload()).isEqualTo(OverloadCause.DIRECT_MEMORY);
    }

    /// A sample can find a loaded thread inside a file operation that does not wait.
    @ParameterizedTest
    @CsvSource({
        "true,  1,    0,    0,    RUNNING,       LONG_TASKS",
        "true,  0.9,  0.1,  0,    DISK,          LONG_TASKS",
        "true,  0.05, 0.95, 0,    DISK,          CPU_SHORTAGE",
        "true,  0,    0,    0,    RUNNING,       CPU_SHORTAGE",
        "true,  0.1,  0,    0.9,  DISK,          GARBAGE_COLLECTION",
        "false, 0.2,  0,    0.8,  DISK,          GARBAGE_COLLECTION",
        "true,  0,    0,    0.3,  DIRECT_MEMORY, DIRECT_MEMORY",
        "false, 0.1,  0,    0,    DIRECT_MEMORY, DIRECT_MEMORY",
        "true,  0,    0,    0,    WAITING,       OTHER_THREAD"
    })
    void loadIsOverloadAndNoWaitForTheDisk(
            boolean isLate,
            double running,
            double queued,
            double collecting,
            ThreadActivity activity,
            OverloadCause cause) {
        add(50, new Interval(isLate, 1, running, queued, collecting), activity);

        assertThat(waits.diskWaitMs()).isZero();
        assertThat(waits.overload()).isEqualTo(cause);
    }

    @Test
    void timeThatAHypervisorTakesIsNoWaitForTheDisk() {
        add(50, new Interval(false, 1, 0.3, 0, 0), ThreadActivity.RUNNING);

        assertThat(waits.diskWaitMs()).isZero();
    }

    @Test
    void aHungDiskCountsInFullAlsoDuringCollections() {
        add(6, HUNG, ThreadActivity.DISK);
        add(7, new Interval(true, 1, 0, 0, 0.8), ThreadActivity.DISK);

        assertThat(waits.diskWaitMs()).isEqualTo(2_600);
        assertThat(waits.overload()).isNull();
    }

    @Test
    void aHungDiskIsFoundWithoutSchedulerStatistics() {
        add(13, new Interval(true, 1, 0, Double.NaN, 0), ThreadActivity.DISK);

        assertThat(waits.diskWaitMs()).isEqualTo(2_600);
    }

    @Test
    void shortWaitsAddUpAlthoughSomeSamplesFindTheThreadRunning() {
        var slow = new Interval(false, 1, 0.3, 0, 0);
        for (int i = 0; i < 5; i++) {
            add(1, slow, ThreadActivity.DISK);
            add(2, slow, ThreadActivity.RUNNING);
        }

        assertThat(waits.diskWaitMs()).isEqualTo(625);
    }

    @Test
    void overloadEndsOnceTheShardIsOnTime() {
        add(50, HUNG, ThreadActivity.WAITING);

        add(40, new Interval(false, 0.1, 0.1, 0, 0), ThreadActivity.RUNNING);

        assertThat(waits.overload()).isNull();
    }
}
