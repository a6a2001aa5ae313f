package io.moldau.testing;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/// Counts allocated bytes, as a measure of work that does not depend on the machine's speed.
public final class Allocations {
    /// Its lookup allocates.
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private Allocations() {}

    /// Returns the bytes that the current thread has allocated since it started.
    public static long ofThisThread() {
        return THREADS.getCurrentThreadAllocatedBytes();
    }
}
