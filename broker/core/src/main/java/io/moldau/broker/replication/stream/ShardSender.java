package io.moldau.broker.replication.stream;

import io.moldau.broker.shard.Shard;
import io.moldau.broker.shard.ShardTimer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds the frames that one shard sends to a follower node, serving the queued cursors in
/// round-robin order. Cursors with low priority get one frame per shard task, after the others, and
/// leave half of the window to them. Confined to the shard thread, except where noted.
final class ShardSender {

    /// The time that an update without records waits to be sent together with records.
    private static final long LINGER_MS = 5;

    private final Shard shard;
    private final FollowerStream stream;
    private final ArrayDeque<FollowerCursor> ready = new ArrayDeque<>();
    private final ArrayDeque<FollowerCursor> lowPriority = new ArrayDeque<>(0);
    private final List<FollowerCursor> delayed = new ArrayList<>();
    private @Nullable ShardTimer linger;
    private boolean scheduled;
    private volatile boolean blocked;
    private volatile boolean lowPriorityBlocked;

    ShardSender(Shard shard, FollowerStream stream) {
        this.shard = shard;
        this.stream = stream;
    }

    Shard shard() {
        return shard;
    }

    /// Queues a cursor. Cursors that are queued within one round of shard tasks share a frame.
    void enqueue(FollowerCursor cursor) {
        (cursor.hasLowPriority() ? lowPriority : ready).add(cursor);
        if (!scheduled && !blocked) {
            scheduled = true;
            shard.execute(this::send);
        }
    }

    /// Moves a queued cursor out of the low-priority queue.
    void promote(FollowerCursor cursor) {
        if (lowPriority.remove(cursor)) {
            enqueue(cursor);
        }
    }

    void enqueueDelayed(FollowerCursor cursor) {
        delayed.add(cursor);
        if (linger == null) {
            linger = shard.schedule(LINGER_MS, this::enqueueAllDelayed);
        }
    }

    private void enqueueAllDelayed() {
        if (linger != null) {
            linger.cancel();
            linger = null;
            delayed.forEach(FollowerCursor::onDelayExpired);
            delayed.clear();
        }
    }

    /// Resumes sending, because credit may be available again. May be called from any thread.
    void unblock() {
        if (blocked || lowPriorityBlocked) {
            shard.offer(this::send);
        }
    }

    private void send() {
        scheduled = true;
        blocked = false;
        try {
            enqueueAllDelayed(); // A frame is sent anyway.

            while (!ready.isEmpty() && hasCredit()) {
                sendOne(ready, ready.size());
            }
            if (ready.isEmpty() && hasSpareCredit()) {
                sendOne(lowPriority, 1);
            }
        } finally {
            scheduled = false;
        }
        if (!blocked && (!ready.isEmpty() || hasSpareCredit())) {
            scheduled = shard.offer(this::send);
        }
    }

    /// Returns true if a cursor with low priority is queued and may be served. Sets the flag before
    /// it reads the credit, like [#hasCredit()].
    private boolean hasSpareCredit() {
        if (lowPriority.isEmpty()) {
            if (lowPriorityBlocked) {
                lowPriorityBlocked = false;
            }
            return false;
        }
        lowPriorityBlocked = true;
        boolean hasSpare = stream.hasSpareCredit();
        lowPriorityBlocked = !hasSpare;
        return hasSpare;
    }

    private void sendOne(ArrayDeque<FollowerCursor> queue, int cursors) {
        var frame = new FrameBuilder(Math.min(FrameBuilder.RECORDS_BYTES_MAX, stream.credit()));
        fill(frame, queue, cursors);
        if (!frame.isEmpty()) {
            stream.send(frame.build());
        }
    }

    /// Checks the credit again after setting the flag, so that either this thread sees new credit
    /// or the thread that adds it sees the flag.
    private boolean hasCredit() {
        if (stream.credit() > 0) {
            return true;
        }
        blocked = true;
        if (stream.credit() <= 0) {
            return false;
        }
        blocked = false;
        return true;
    }

    private static void fill(FrameBuilder frame, ArrayDeque<FollowerCursor> queue, int cursors) {
        for (int i = cursors; i > 0 && !frame.isFull(); i--) {
            var cursor = queue.poll();
            cursor.onDequeued();
            if (!cursor.isClosed()) {
                cursor.partition().fill(cursor, frame);
            }
        }
    }
}
