package io.moldau.broker.http;

import io.netty.handler.codec.http.HttpRequest;
import java.io.ByteArrayOutputStream;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/// A request and the progress of its body. The event loop changes it only before the handler
/// starts, or while the handler waits for a step.
@NullMarked
final class PendingRequest {
    /// The start of a body, which is read before memory is reserved. Most bodies end there.
    static final int FIRST_BODY_BYTES = HttpMemory.UNCOUNTED_BYTES;

    final HttpRequest head;
    final ExchangeMemory memory;
    ByteArrayOutputStream received = new ByteArrayOutputStream();

    /// The transfer that the handler waits for.
    CompletableFuture<Void> step = CompletableFuture.completedFuture(null);

    int wantedBytes;
    int pieceBytes;
    boolean isComplete;

    /// Whether an [HttpStream] has sent the head of the response.
    boolean isStreaming;

    PendingRequest(HttpRequest head, ExchangeMemory memory) {
        this.head = head;
        this.memory = memory;
    }

    byte[] takeReceived() {
        var bytes = received.toByteArray();
        received = new ByteArrayOutputStream(0);
        return bytes;
    }
}
