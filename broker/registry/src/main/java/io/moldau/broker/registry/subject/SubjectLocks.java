package io.moldau.broker.registry.subject;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Keeps this node's changes of one subject from invalidating each other. Subjects share no lock,
/// because a change holds it during its check. Thread-safe.
@NullMarked
final class SubjectLocks {
    private final Map<String, Entry> entries = new ConcurrentHashMap<>();

    private record Entry(Semaphore turn, int users) {
        @Nullable Entry plus(int more) {
            return users + more == 0 ? null : new Entry(turn, users + more);
        }
    }

    /// Returns false after the timeout or an interruption.
    boolean tryLock(String subject, long timeoutNanos) {
        var first = new Entry(new Semaphore(1, true), 1);
        var entry = entries.merge(subject, first, (present, _) -> present.plus(1));
        try {
            if (entry != null && entry.turn().tryAcquire(timeoutNanos, TimeUnit.NANOSECONDS)) {
                return true;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        entries.computeIfPresent(subject, (_, present) -> present.plus(-1));
        return false;
    }

    void unlock(String subject) {
        entries.computeIfPresent(
                subject,
                (_, present) -> {
                    present.turn().release();
                    return present.plus(-1);
                });
    }
}
