package io.moldau.broker.http;

import io.moldau.broker.http.RequestFraming.Rejection;
import io.netty.handler.codec.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.Future;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// What the thread of a handler asks of its connection's event loop, one step at a time. A step is
/// cancelled if the request has timed out or has no connection.
@NullMarked
interface RequestSteps {
    /// Ends when the request has `bytes` of its body, or all of it.
    Future<?> readBody(int bytes);

    /// Ends when the request has more of its body, or after the timeout.
    Future<?> readStream(Duration timeout);

    Future<?> respond(HttpResponse head, ByteBuffer body);

    /// @param head null after the first piece
    Future<?> respondInPieces(@Nullable HttpResponse head, ByteBuffer piece, boolean isLast);

    /// @param head is sent with the first piece only
    Future<?> writeStream(@Nullable HttpResponse head, ByteBuffer piece);

    void endStream(boolean hasFailed);

    void reject(Rejection rejection);

    void close();
}
