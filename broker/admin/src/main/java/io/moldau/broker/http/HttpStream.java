package io.moldau.broker.http;

import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Reads a chunked body in parts, and responds before it has ended. The service counts the memory
/// of what it has read, and decides how long it waits. Confined to the request's thread.
@NullMarked
public interface HttpStream {
    /// Returns the next bytes, of which there are about 16 KB at most. Returns none after
    /// `timeout`, and null after the end of the body.
    ///
    /// @throws IOException if the body is malformed or incomplete
    byte @Nullable [] read(Duration timeout) throws IOException;

    /// Sends a part of the response, with a chunk for each line. The first part has its status and
    /// headers, and the reply of the service is the last. If that is an error, the response lacks
    /// its last chunk, so that the client does not take it for a success.
    ///
    /// @throws IOException if the client does not read it
    void write(HttpReply part) throws IOException;
}
