package io.moldau.env;

import java.util.concurrent.atomic.AtomicLong;

/// The memory that one [MemoryUse] holds, and its limit. The user of the account decides what
/// happens at the limit. Thread-safe.
public final class MemoryAccount {
    private final AtomicLong usedBytes = new AtomicLong();
    private volatile long limitBytes;

    public MemoryAccount(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    public static MemoryAccount unlimited() {
        return new MemoryAccount(Long.MAX_VALUE);
    }

    /// Reserves `bytes` unless that would exceed the limit.
    public boolean tryReserve(long bytes) {
        return tryReserve(bytes, limitBytes);
    }

    /// Reserves `bytes` unless the account would then hold more than `totalBytesMax`.
    public boolean tryReserve(long bytes, long totalBytesMax) {
        for (long before = usedBytes.get();
                bytes <= totalBytesMax - before;
                before = usedBytes.get()) {
            if (usedBytes.compareAndSet(before, before + bytes)) {
                return true;
            }
        }
        return false;
    }

    /// Counts memory that is already allocated or cannot be refused, even above the limit.
    public void reserve(long bytes) {
        usedBytes.addAndGet(bytes);
    }

    public void release(long bytes) {
        usedBytes.addAndGet(-bytes);
    }

    /// For a use that is measured as a whole instead of being reserved in parts.
    public void setUsedBytes(long bytes) {
        usedBytes.set(bytes);
    }

    public long usedBytes() {
        return usedBytes.get();
    }

    public long limitBytes() {
        return limitBytes;
    }

    /// Replaces the derived limit with that of a setting.
    public void setLimitBytes(long bytes) {
        limitBytes = bytes;
    }
}
