package io.moldau.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.lang.management.ManagementFactory;
import java.net.spi.InetAddressResolverProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

    @Test
    void addsACarrierWhileDnsLookupsArePending(@TempDir Path directory) throws Exception {
        assertSucceedsWithPendingLookups(directory, 4, true);
    }

    @Test
    void startsALimitedNumberOfThreadsIfNoCarrierCanBeAdded(@TempDir Path directory)
            throws Exception {
        assertSucceedsWithPendingLookups(directory, 256, false);
    }

    private static void assertSucceedsWithPendingLookups(
            Path directory, int lookups, boolean canAddCarrier) throws Exception {
        var services = Files.createDirectories(directory.resolve("META-INF/services"));
        Files.writeString(
                services.resolve(InetAddressResolverProvider.class.getName()),
                PendingLookups.class.getName());
        var output = directory.resolve("output");
        var process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx64m",
                                "-XX:+ExitOnOutOfMemoryError",
                                "-XX:TieredStopAtLevel=1",
                                "-Djdk.virtualThreadScheduler.parallelism=2",
                                "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED",
                                "-cp",
                                directory
                                        + File.pathSeparator
                                        + System.getProperty("java.class.path"),
                                PendingLookups.class.getName(),
                                String.valueOf(lookups),
                                String.valueOf(canAddCarrier))
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            int status = process.waitFor();
            assertThat(status).as(Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly();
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
