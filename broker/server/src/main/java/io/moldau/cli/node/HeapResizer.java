package io.moldau.cli.node;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Applies the [HeapPolicy] to the JVM, unless the user has chosen the collector or its sizing.
///
/// The samples do not block, so they run on the JDK's timer thread.
final class HeapResizer {
    /// Below the sample interval, so that a cycle starts before the next sample ends the request.
    private static final long COLLECT_AFTER_MS = 500;

    private final HotSpotDiagnosticMXBean options =
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private final HeapPolicy policy = new HeapPolicy(Runtime.getRuntime().maxMemory());
    private final MemoryPoolMXBean oldGeneration;
    private HeapPolicy.Sizing applied = HeapPolicy.IDLE;
    private long allocatedBytes = threads.getTotalThreadAllocatedBytes();

    private HeapResizer(MemoryPoolMXBean oldGeneration) {
        this.oldGeneration = oldGeneration;
    }

    static void start() {
        if (Boolean.getBoolean("moldau.heap.resize")) {
            ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getName().equals("G1 Old Gen"))
                    .forEach(pool -> new HeapResizer(pool).scheduleSample());
        }
    }

    private void scheduleSample() {
        CompletableFuture.delayedExecutor(
                        HeapPolicy.SAMPLE_INTERVAL_MS, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(this::sample);
    }

    private void sample() {
        long total = threads.getTotalThreadAllocatedBytes();
        var sizing = policy.onSample(total - allocatedBytes, oldGeneration.getUsage().getUsed());
        allocatedBytes = total;
        if (!sizing.equals(applied)) {
            // The JVM rejects a minimum above the maximum, also between the two changes.
            set("MaxHeapFreeRatio", Math.max(sizing.freePercentMax(), applied.freePercentMax()));
            set("MinHeapFreeRatio", sizing.freePercentMin());
            set("MaxHeapFreeRatio", sizing.freePercentMax());
            set("G1PeriodicGCInterval", sizing.collect() ? COLLECT_AFTER_MS : 0);
            applied = sizing;
        }
        scheduleSample();
    }

    private void set(String option, long value) {
        options.setVMOption(option, Long.toString(value));
    }
}
