package io.moldau.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.Test;

class VirtualThreadWatchdogTest {
    private volatile boolean isReleased;

    @Test
    void aVirtualThreadRunsAlthoughAllCarriersWaitForIt() throws Exception {
        var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
        int carriers = scheduler.getParallelism();
        var occupied = new CountDownLatch(carriers);
        var watchdog = VirtualThreadWatchdog.start();
        try {
            for (int i = 0; i < carriers; i++) {
                Thread.startVirtualThread(() -> {
                    occupied.countDown();
                    while (!isReleased) {
                        Thread.onSpinWait();
                    }
                });
            }
            occupied.await();

            var releasing = Thread.startVirtualThread(() -> isReleased = true);

            assertThat(releasing.join(Duration.ofMinutes(1))).isTrue();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> scheduler.getParallelism() == carriers);
        } finally {
            isReleased = true;
            watchdog.interrupt();
        }
    }
}
