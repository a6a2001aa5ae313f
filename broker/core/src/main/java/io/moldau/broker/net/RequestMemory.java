package io.moldau.broker.net;

import io.moldau.env.MemoryAccount;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// Limits the total memory that the request frames of all connections hold.
///
/// A frame reserves the capacity of its buffer, and reserves more as the buffer grows. If a
/// reservation fails, the connection waits in the queue of its [Priority] and is not read until the
/// memory is granted. Each priority has a share that the others cannot take, so the total can
/// exceed the limit by half.
///
/// If waiters held all memory of large frames they would deadlock, so the first waiter may then
/// exceed the limit until its frame completes. This also admits a frame that is larger than the
/// limit.
///
/// Thread-safe. A small frame takes no lock while nothing waits.
final class RequestMemory {
    /// Smaller frames have [Priority#SMALL]. The others reserve at least this much.
    static final int LARGE_FRAME_BYTES = 32 * 1024;

    enum Priority {
        /// Heartbeats and most other requests. They may exceed the limit by half.
        SMALL,
        /// A prompt frame of moderate size, which is the only frame of its connection. These may
        /// exceed the limit by three eighths.
        MODERATE,
        /// A large frame whose bytes arrive quickly, so that it will soon release its memory.
        PROMPT,
        /// A large frame from a slow link. These leave a quarter of the limit to prompt frames.
        SLOW
    }

    private final MemoryAccount account;
    private final Map<Priority, Deque<Reservation>> queues = new EnumMap<>(Priority.class);
    private volatile int waiters;

    /// The bytes of the large frames that are not waiting. Guarded by this.
    private long activeLargeBytes;

    /// The part of [#activeLargeBytes] that slow frames hold while they arrive. Guarded by this.
    private long activeSlowBytes;

    RequestMemory(MemoryAccount account) {
        this.account = account;
        for (var priority : Priority.values()) {
            queues.put(priority, new ArrayDeque<>());
        }
    }

    /// The memory of the frame that a connection is receiving. It is reused for the next frame.
    /// Only the connection's event loop calls its methods.
    final class Reservation {
        private final Runnable onGranted;
        private int bytes;
        private int wantedBytes;
        private Priority priority = Priority.SMALL;

        /// @param onGranted runs on any thread when a wait has ended
        Reservation(Runnable onGranted) {
            this.onGranted = onGranted;
        }

        /// Must not be called during a wait.
        int bytes() {
            return bytes;
        }

        /// Grows the reservation to `totalBytes`, or begins to wait for that and returns false.
        boolean growTo(int totalBytes, Priority newPriority) {
            if (newPriority == Priority.SMALL
                    && waiters == 0
                    && account.tryReserve(totalBytes, smallBytesMax())) {
                bytes = totalBytes;
                return true;
            }
            return growOrEnqueue(this, totalBytes, newPriority);
        }

        /// Counts a small frame that has arrived completely, even above the limit. A wait would not
        /// free its memory.
        void takeSmall(int frameBytes) {
            account.reserve(frameBytes);
            bytes = frameBytes;
        }

        /// Passes the bytes to the complete frame; see [RequestMemory#release].
        void transferToFrame() {
            if (priority == Priority.SLOW) {
                onSlowFrameArrived(bytes);
            }
            bytes = 0;
            priority = Priority.SMALL;
        }

        /// Ends the wait, if any, and releases the bytes.
        void cancel() {
            stopWaiting(this);
            int heldBytes = bytes;
            transferToFrame();
            release(heldBytes);
        }
    }

    private boolean growOrEnqueue(Reservation frame, int totalBytes, Priority priority) {
        synchronized (this) {
            // A frame that has begun at this priority goes first: it frees memory only by
            // completing.
            boolean continues = frame.bytes > 0 && frame.priority == priority;
            count(frame, -1);
            frame.priority = priority;
            frame.wantedBytes = totalBytes;
            var queue = queues.get(priority);
            if ((continues || queue.isEmpty()) && tryGrow(frame)) {
                return true;
            }
            if (continues) {
                queue.addFirst(frame);
            } else {
                queue.addLast(frame);
            }
            countWaiters();
        }
        grant(); // Other frames may have waited for this one to stop, or just released memory.
        return false;
    }

    private boolean tryGrow(Reservation frame) {
        long bytes = (long) frame.wantedBytes - frame.bytes;
        if (!account.tryReserve(bytes, totalBytesMax(frame, bytes))) {
            return false;
        }
        frame.bytes = frame.wantedBytes;
        count(frame, 1);
        return true;
    }

    private long totalBytesMax(Reservation frame, long bytes) {
        long limit = account.limitBytes();
        long quarter = limit / 4;
        return switch (frame.priority) {
            case SMALL -> account.usedBytes() == 0 ? Long.MAX_VALUE : smallBytesMax();
            case MODERATE, PROMPT, SLOW -> {
                if (activeLargeBytes == 0) {
                    yield Long.MAX_VALUE;
                } else if (frame.priority == Priority.MODERATE) {
                    yield limit + quarter + quarter / 2;
                } else if (frame.priority == Priority.PROMPT) {
                    yield limit + Math.min(activeSlowBytes, quarter);
                }
                boolean isWithinShare = activeSlowBytes == 0 || activeSlowBytes + bytes <= quarter;
                yield isWithinShare ? limit + frame.wantedBytes : limit - quarter;
            }
        };
    }

    private long smallBytesMax() {
        return account.limitBytes() + account.limitBytes() / 2;
    }

    /// Adds the frame to the active bytes, or with a negative `sign` removes it.
    private void count(Reservation frame, int sign) {
        activeLargeBytes += frame.priority == Priority.SMALL ? 0 : (long) sign * frame.bytes;
        activeSlowBytes += frame.priority == Priority.SLOW ? (long) sign * frame.bytes : 0;
    }

    private void countWaiters() {
        waiters = queues.values().stream().mapToInt(Deque::size).sum();
    }

    private synchronized void stopWaiting(Reservation frame) {
        if (queues.get(frame.priority).remove(frame)) {
            count(frame, 1);
            countWaiters();
        }
    }

    private synchronized void onSlowFrameArrived(int bytes) {
        activeSlowBytes -= bytes;
    }

    /// Releases the memory of one frame.
    void release(int frameBytes) {
        account.release(frameBytes);
        if (frameBytes >= LARGE_FRAME_BYTES) {
            synchronized (this) {
                activeLargeBytes -= frameBytes;
            }
        }
        if (waiters > 0) {
            grant();
        }
    }

    private void grant() {
        List<Reservation> granted = new ArrayList<>(0);
        synchronized (this) {
            for (var queue : queues.values()) {
                while (!queue.isEmpty() && tryGrow(queue.peekFirst())) {
                    granted.add(queue.pollFirst());
                }
            }
            if (!granted.isEmpty()) {
                countWaiters();
            }
        }
        granted.forEach(frame -> frame.onGranted.run());
    }

    /// Returns true if `bytes` more would fill over half of the limit.
    boolean isScarce(long bytes) {
        return account.usedBytes() + bytes > account.limitBytes() / 2;
    }

    int waiters() {
        return waiters;
    }

    long usedBytes() {
        return account.usedBytes();
    }
}
