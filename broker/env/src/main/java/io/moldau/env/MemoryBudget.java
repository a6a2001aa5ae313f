package io.moldau.env;

import java.util.EnumMap;
import java.util.Map;
import java.util.function.ToLongFunction;

/// Divides a node's memory among the uses that clients can make large. The rest of the heap and of
/// the direct memory is for small requests, replication, bounded histories and the garbage
/// collector.
public final class MemoryBudget {
    private static final long MB = 1024 * 1024;

    private final Map<MemoryUse, MemoryAccount> accounts = new EnumMap<>(MemoryUse.class);

    private MemoryBudget(ToLongFunction<MemoryUse> limitBytes) {
        for (var use : MemoryUse.values()) {
            accounts.put(use, new MemoryAccount(limitBytes.applyAsLong(use)));
        }
    }

    /// @param totalBytes the memory of the container or the machine
    public static MemoryBudget of(long heapBytes, long directBytes, long totalBytes) {
        long nativeBytes = totalBytes - heapBytes - directBytes;
        return new MemoryBudget(use ->
                switch (use) {
                    case REQUESTS -> Math.max(16 * MB, directBytes / 3);
                    case RESPONSES -> Math.min(heapBytes / 6, directBytes / 3);
                    case DECOMPRESSION -> Math.clamp(nativeBytes / 8, 16 * MB, 1024 * MB);
                    case METADATA -> heapBytes / 4;
                    case PRODUCER_STATE -> heapBytes / 8;
                    case GROUP_MEMBERS, CONNECTIONS, RECORD_COPIES -> heapBytes / 16;
                    case SESSIONS, COMPACTION, HTTP, SCHEMA_PARSING -> heapBytes / 24;
                    case CLIENT_METRICS -> heapBytes / 48;
                    case TASK_OFFSETS -> heapBytes / 64;
                    case QUOTA_USAGE -> heapBytes / 128;
                });
    }

    public MemoryAccount account(MemoryUse use) {
        return accounts.get(use);
    }

    /// Returns the size of the largest batch that may be copied to the heap, where it is needed
    /// about twice.
    public int copiedBatchBytesMax() {
        return Math.clamp(
                account(MemoryUse.RECORD_COPIES).limitBytes() / 2, 2 * (int) MB, Integer.MAX_VALUE);
    }
}
