package io.moldau.quorum.replication;

import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// On the leader, decides when the observers receive the committed entries.
///
/// Most entries go to all observers at once. [PacedEntries] wait for the observer's turn, which it
/// has once per round, so that their cost is mostly that of the voters. The turns are spread over
/// the round. No timer runs while all observers have all entries.
///
/// See `docs/internals/decisions/0044-paced-observers.md`.
@NullMarked
public final class ObserverFeed {
    /// Below `broker.slow.threshold.ms`, so that the controller does not consider an observer slow.
    public static final long ROUND_MS = 250;

    /// More observers share a turn.
    private static final int TURNS_MAX = 16;

    private static final int ENCODED_BYTES_MAX = 4 << 20;

    /// The stream to one observer.
    interface Observer {
        /// Sends the committed entries up to `index`. Called on the observers' event loop.
        void sendUpTo(long index);
    }

    private final List<Observer> observers = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isSendScheduled = new AtomicBoolean();
    private final AtomicBoolean isPacing = new AtomicBoolean();
    private volatile @Nullable ScheduledExecutorService loop;

    /// The last entry that was passed to [#onCommitted].
    private volatile long committedIndex = RaftLog.INVALID_LOG_INDEX;

    /// The last of those entries that is not paced.
    private volatile long unpacedIndex = RaftLog.INVALID_LOG_INDEX;

    /// The committed index at the start of the previous round.
    private volatile long dueIndex = RaftLog.INVALID_LOG_INDEX;

    // Confined to the event loop.
    private final NavigableMap<Long, ByteString> encoded = new TreeMap<>();
    private long encodedBytes;
    private long roundStartIndex = RaftLog.INVALID_LOG_INDEX;
    private List<Observer> round = List.of();

    /// @param observerLoop the same for all observers
    void add(Observer observer, ScheduledExecutorService observerLoop) {
        loop = observerLoop;
        observers.add(observer);
    }

    void remove(Observer observer) {
        observers.remove(observer);
    }

    /// Called on the apply thread, before it applies an entry.
    ///
    /// @param content `null` for an entry without commands, such as a membership
    public void onCommitted(long index, @Nullable ByteString content) {
        committedIndex = index;
        if (observers.isEmpty()) {
            return;
        }
        if (content == null || !PacedEntries.isPaced(content)) {
            unpacedIndex = index;
            sendToAll();
        }
        if (!isPacing.get() && isPacing.compareAndSet(false, true)) {
            schedule(0, this::startRound);
        }
    }

    /// Sends all committed entries to all observers without waiting for their turns.
    public void sendToAll() {
        if (!observers.isEmpty() && isSendScheduled.compareAndSet(false, true)) {
            execute(() -> {
                isSendScheduled.set(false);
                long index = committedIndex;
                observers.forEach(observer -> observer.sendUpTo(index));
            });
        }
    }

    /// Returns the last entry that an observer must write before it applies it. The event loop may
    /// not have run [#sendToAll] for it yet.
    long unpacedIndex() {
        return unpacedIndex;
    }

    /// Returns the index up to which an observer that keeps up has the log.
    public long dueIndex(long commitIndex) {
        return isPacing.get() ? Math.min(dueIndex, commitIndex) : commitIndex;
    }

    private void startRound() {
        dueIndex = roundStartIndex;
        roundStartIndex = committedIndex;
        while (!encoded.isEmpty() && encoded.firstKey() <= dueIndex) {
            evictOldest();
        }
        if (roundStartIndex == dueIndex || observers.isEmpty()) {
            isPacing.set(false);
            // An entry that was committed meanwhile has not started a round.
            if (committedIndex == roundStartIndex || !isPacing.compareAndSet(false, true)) {
                return;
            }
        }
        round = List.copyOf(observers);
        scheduleTurn(0);
    }

    private int turns() {
        return Math.clamp(round.size(), 1, TURNS_MAX);
    }

    private void scheduleTurn(int turn) {
        schedule(TimeUnit.MILLISECONDS.toNanos(ROUND_MS) / turns(), () -> takeTurn(turn));
    }

    private void takeTurn(int turn) {
        long index = committedIndex;
        for (int i = turn; i < round.size(); i += turns()) {
            round.get(i).sendUpTo(index);
        }
        if (turn + 1 < turns()) {
            scheduleTurn(turn + 1);
        } else {
            startRound();
        }
    }

    /// Returns a committed entry as it is sent, or `null` if it was purged. The observers share the
    /// result. Must run on their event loop.
    @Nullable ByteString encoded(RaftLog log, long index) throws RaftLogIOException {
        var bytes = encoded.get(index);
        if (bytes != null) {
            return bytes;
        }
        var entry = log.get(index);
        if (entry == null) {
            return null;
        }
        bytes = entry.toByteString();
        while (!encoded.isEmpty() && encodedBytes + bytes.size() > ENCODED_BYTES_MAX) {
            evictOldest();
        }
        encoded.put(index, bytes);
        encodedBytes += bytes.size();
        return bytes;
    }

    private void evictOldest() {
        encodedBytes -= encoded.pollFirstEntry().getValue().size();
    }

    private void execute(Runnable task) {
        try {
            Objects.requireNonNull(loop).execute(task);
        } catch (RejectedExecutionException _) {
            // The node is stopping.
        }
    }

    private void schedule(long nanos, Runnable task) {
        try {
            var _ = Objects.requireNonNull(loop).schedule(task, nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException _) {
            // The node is stopping.
        }
    }
}
