package io.moldau.quorum.progress;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.StampedLock;

/// Keeps threads from waiting for Ratis's lock while its holder waits for the disk.
///
/// Ratis writes the term, a vote or a received snapshot under the lock that every call needs. A
/// call that may write therefore passes the gate alone. Other calls are rejected meanwhile, at once
/// or after a short wait, and their senders retry. A hung disk then blocks no event loop, and only
/// a bounded number of other threads.
public final class RaftCallGate {
    /// Long enough for a write to a working disk.
    private static final long WAIT_MS = 250;

    /// Ratis also writes on its own threads, when it starts an election or steps down. The gate
    /// cannot see that, and only limits the calls that then wait.
    private static final int CALLS_MAX = 32;

    /// A call into Ratis.
    public interface Call<T> {
        T run() throws IOException;
    }

    /// The call was not made.
    public static final class BlockedException extends IOException {
        private static final long serialVersionUID = 1;

        public BlockedException() {
            super("this node is waiting for its metadata disk");
        }
    }

    private final StampedLock lock = new StampedLock();

    /// Makes a call that may write under Ratis's lock.
    public <T> T callExclusively(Call<T> call) throws IOException {
        return call(lock.asWriteLock(), call);
    }

    /// Makes a call that does not write under Ratis's lock.
    public <T> T call(Call<T> call) throws IOException {
        if (lock.getReadLockCount() >= CALLS_MAX) {
            throw new BlockedException();
        }
        return call(lock.asReadLock(), call);
    }

    /// Like [#call(Call)], for a thread that must not wait.
    public <T> T callWithoutWaiting(Call<T> call) throws IOException {
        long stamp = lock.getReadLockCount() < CALLS_MAX ? lock.tryReadLock() : 0;
        if (stamp == 0) {
            throw new BlockedException();
        }
        try {
            return call.run();
        } finally {
            lock.unlockRead(stamp);
        }
    }

    private static <T> T call(Lock mode, Call<T> call) throws IOException {
        try {
            if (!mode.tryLock(WAIT_MS, TimeUnit.MILLISECONDS)) {
                throw new BlockedException();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the call was interrupted");
        }
        try {
            return call.run();
        } finally {
            mode.unlock();
        }
    }
}
