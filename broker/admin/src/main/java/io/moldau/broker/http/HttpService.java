package io.moldau.broker.http;

import java.io.IOException;
import java.net.InetAddress;
import org.jspecify.annotations.NullMarked;

/// Computes the responses of an [HttpServer].
@NullMarked
public interface HttpService {
    /// Handles a request on a thread of its own. May block.
    ///
    /// @throws IOException if the body does not arrive; the server has then responded
    HttpReply respond(HttpExchange exchange) throws IOException;

    /// Returns how many connections one address may have. Must not block.
    default int connectionsMaxOf(InetAddress address) {
        return Integer.MAX_VALUE;
    }

    /// Renders an error that the server has detected. Must not block, and must return bytes.
    ///
    /// @param target as in the request line, or empty if that has not been parsed
    HttpReply error(String target, int status, String message);
}
