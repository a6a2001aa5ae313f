package io.moldau.broker.http;

import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A request whose headers have arrived, and its connection.
///
/// @param version such as `HTTP/1.1`
/// @param target has an absolute path
/// @param stream an alternative to `body`; null unless that is chunked
/// @param responseHeaders receives headers in addition to those of the [HttpReply]
/// @param memory has counted the body; the service counts a large response
/// @param local the address that the client connected to
/// @param tls null on a connection without TLS
@NullMarked
public record HttpExchange(
        String version,
        String method,
        URI target,
        HttpHeaders headers,
        Body body,
        @Nullable HttpStream stream,
        HttpHeaders responseHeaders,
        ExchangeMemory memory,
        InetSocketAddress client,
        InetSocketAddress local,
        @Nullable SSLSession tls) {

    /// A large body stays in the socket until the handler reads it.
    @FunctionalInterface
    public interface Body {
        /// Waits for the body, and returns up to `bytesMax` of it. May be called once.
        ///
        /// @throws IOException if it is malformed, incomplete or too slow
        /// @throws MemoryShortageException if other requests hold the memory for too long
        byte[] read(int bytesMax) throws IOException;
    }
}
