package io.moldau.broker.link.schema;

import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.Signal;
import io.moldau.broker.link.peer.PeerClient;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Tells the sessions of one node when the standby has the schemas of the records that they have
/// fetched. Thread-safe.
///
/// A schema is registered before a record has its ID. A [SchemaSync] that begins after a response
/// therefore covers all records below the high watermarks in that response. Each costs the primary
/// a barrier, so the sessions share them, and those that have caught up wait for an interval.
@NullMarked
public final class SchemaGate implements AutoCloseable {
    private static final long INTERVAL_MS = 100;
    private static final long IDLE_WAIT_MS = 60_000;

    private final LinkContext link;
    private final PeerClient peer;
    private final Signal signal = new Signal();

    /// The check that has not begun yet. Guarded by this, like the next one.
    private @Nullable CompletableFuture<String> next;

    private boolean isUrgent;

    public SchemaGate(LinkContext link, SourceConfig source) {
        this.link = link;
        this.peer = new PeerClient(source);
        Thread.ofPlatform()
                .name("link-%s-schemas".formatted(link.name()))
                .daemon(true)
                .start(this::run);
    }

    /// Returns the result of a check that begins after this call: why it has failed, or an empty
    /// string.
    public synchronized CompletableFuture<String> nextCheck() {
        if (signal.isStopped()) {
            return CompletableFuture.completedFuture("the link has stopped");
        }
        if (next == null) {
            next = new CompletableFuture<>();
            signal.wake();
        }
        return next;
    }

    /// Lets the next check begin without its interval.
    public synchronized void expedite() {
        if (next != null) {
            isUrgent = true;
            signal.wake();
        }
    }

    private void run() {
        long dueMs = link.nowMs();
        while (!signal.isStopped()) {
            long waitMs = dueMs - link.nowMs();
            var check = take(waitMs <= 0);
            if (check == null) {
                signal.await(waitMs > 0 ? waitMs : IDLE_WAIT_MS);
            } else {
                dueMs = link.nowMs() + INTERVAL_MS;
                check(check);
            }
        }
        var last = take(true);
        if (last != null) {
            last.complete("the link has stopped");
        }
    }

    private synchronized @Nullable CompletableFuture<String> take(boolean isDue) {
        var check = isDue || isUrgent ? next : null;
        if (check != null) {
            next = null;
            isUrgent = false;
        }
        return check;
    }

    private void check(CompletableFuture<String> check) {
        try {
            var _ = SchemaSync.run(link, peer);
            check.complete("");
        } catch (LinkException e) {
            check.complete("the records wait for their schemas: " + e.getMessage());
        } catch (RuntimeException | Error e) {
            check.completeExceptionally(e); // The session logs it.
        }
    }

    /// Makes the checks fail.
    @Override
    public void close() {
        signal.stop();
        peer.close();
    }
}
