package io.moldau.broker.link.copy;

import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.schema.SchemaGate;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.env.RateLimit;
import io.moldau.proto.link.Link;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// The state that the sessions of one link share on one node. Thread-safe.
final class CopyContext {
    private static final int THROTTLE_BURST_MS = 250;
    private static final int REQUEST_BYTES_MIN = 16 * 1024;
    private static final int REQUEST_BYTES_MAX = 8 * 1024 * 1024;

    final LinkContext link;
    final SourceConfig source;

    private final ReplicaManager replicaManager;
    private final LongAdder copiedBytes;
    private final @Nullable RateLimit throttle;

    /// Null until a session of a pair needs it. Guarded by this.
    private @Nullable SchemaGate schemaGate;

    CopyContext(
            LinkContext link,
            SourceConfig source,
            ReplicaManager replicaManager,
            LongAdder copiedBytes) {
        this.replicaManager = replicaManager;
        this.link = link;
        this.source = source;
        this.copiedBytes = copiedBytes;
        long rate = source.settings().getThrottleBytes();
        this.throttle =
                rate > 0
                        ? RateLimit.uncapped(
                                (double) rate, THROTTLE_BURST_MS, link.clock().monotonicNanos())
                        : null;
    }

    /// Returns the link as the partitions see it, so a cutover in the result already blocks writes.
    @Nullable Link currentLink() {
        return replicaManager.image().links().link(link.name());
    }

    synchronized SchemaGate schemaGate() {
        if (schemaGate == null) {
            schemaGate = new SchemaGate(link, source);
        }
        return schemaGate;
    }

    /// Ends the sessions' waits for schemas.
    synchronized void closeSchemaGate() {
        if (schemaGate != null) {
            schemaGate.close();
            schemaGate = null;
        }
    }

    boolean isThrottled() {
        return throttle != null;
    }

    /// Returns the most bytes of records for one request.
    int requestBytes() {
        return throttle == null
                ? REQUEST_BYTES_MAX
                : Math.clamp(
                        (long) throttle.amountIn(THROTTLE_BURST_MS),
                        REQUEST_BYTES_MIN,
                        REQUEST_BYTES_MAX);
    }

    void onCopied(int bytes) {
        copiedBytes.add(bytes);
        if (throttle != null) {
            throttle.record(bytes, link.clock().monotonicNanos());
        }
    }

    /// Returns the time until the throttle allows the next request.
    long throttleMs() {
        return throttle == null ? 0 : throttle.throttleMs(link.clock().monotonicNanos());
    }
}
