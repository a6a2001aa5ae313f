package io.moldau.broker.replication.stream;

import io.moldau.broker.shard.Shard;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// Builds the frames that one shard sends to a follower node, serving the queued cursors in
/// round-robin order. Confined to the shard thread, except where noted.
final class ShardSender {
    private static final int FRAME_BYTES_MAX = 1024 * 1024;

    /// The time that an update without records waits to be sent together with records.
    private static final long SOON_MS = 5;

    private final Shard shard;
    private final FollowerStream stream;
    private final ArrayDeque<Cursor> ready = new ArrayDeque<>();
    private List<Cursor> soon = new ArrayList<>();
    private boolean scheduled;
    private volatile boolean blocked;

    ShardSender(Shard shard, FollowerStream stream) {
        this.shard = shard;
        this.stream = stream;
    }

    Shard shard() {
        return shard;
    }

    /// Queues a cursor. Cursors that are queued within one round of shard tasks share a frame.
    void enqueue(Cursor cursor) {
        ready.add(cursor);
        if (!scheduled && !blocked) {
            scheduled = true;
            shard.execute(this::send);
        }
    }

    void enqueueSoon(Cursor cursor) {
        soon.add(cursor);
        if (soon.size() == 1) {
            shard.schedule(SOON_MS, this::enqueueLate);
        }
    }

    private void enqueueLate() {
        var due = soon;
        soon = new ArrayList<>();
        due.forEach(Cursor::onSoon);
    }

    /// Resumes sending, because credit may be available again. May be called from any thread.
    void unblock() {
        if (blocked) {
            shard.offer(this::send);
        }
    }

    private void send() {
        scheduled = true;
        blocked = false;
        try {
            while (!ready.isEmpty() && hasRoom()) {
                sendOne();
            }
        } finally {
            scheduled = false;
        }
    }

    private void sendOne() {
        var draft = new FrameDraft(Math.min(FRAME_BYTES_MAX, stream.credit()));
        fill(draft);
        if (draft.isEmpty()) {
            draft.drop();
        } else {
            stream.send(draft.finish());
        }
    }

    /// Checks the credit again after setting the flag, so that either this thread sees new credit
    /// or the thread that adds it sees the flag.
    private boolean hasRoom() {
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

    private void fill(FrameDraft draft) {
        for (int i = ready.size(); i > 0 && !draft.isFull(); i--) {
            var cursor = ready.poll();
            cursor.dequeued();
            if (!cursor.isEnded()) {
                cursor.partition().fill(cursor, draft);
            }
        }
    }
}
