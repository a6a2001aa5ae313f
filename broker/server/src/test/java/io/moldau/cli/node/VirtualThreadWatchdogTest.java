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
        Thread watchdog = null;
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

            fillSubmissionQueues();
            var releasing = Thread.startVirtualThread(() -> isReleased = true);
            watchdog = VirtualThreadWatchdog.start();

            assertThat(releasing.join(Duration.ofMinutes(1))).isTrue();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> scheduler.getParallelism() == carriers);
        } finally {
            isReleased = true;
            if (watchdog != null) {
                watchdog.interrupt();
            }
        }
    }

    /// The scheduler spreads platform threads over its queues, and a queue that is not empty takes
    /// a further virtual thread without starting a carrier.
    private static void fillSubmissionQueues() throws InterruptedException {
        for (int i = 0; i < 500; i++) {
            Thread.ofPlatform()
                    .start(() -> {
                        Thread.startVirtualThread(() -> {});
                        Thread.startVirtualThread(() -> {});
                    })
                    .join();
        }
    }
}
