package io.moldau.broker.app;

import io.moldau.broker.net.NetConfig;
import io.moldau.env.MemoryBudget;

/// Derives a node's [MemoryBudget] from the limits of this JVM and of its container.
final class ProcessMemory {
    /// The launcher sets this to the memory of the container or the machine, in MB.
    private static final String TOTAL_PROPERTY = "moldau.memory";

    /// The launcher gives the heap this fraction of a small machine's memory.
    private static final int HEAPS_PER_TOTAL = 4;

    private ProcessMemory() {}

    static MemoryBudget budget() {
        long heapBytes = Runtime.getRuntime().maxMemory();
        var totalMb = Long.getLong(TOTAL_PROPERTY);
        return MemoryBudget.of(
                heapBytes,
                NetConfig.directBytesMax(),
                totalMb == null ? HEAPS_PER_TOTAL * heapBytes : totalMb << 20);
    }
}
