package io.moldau.broker.admin;

import java.time.Duration;

/// How long the admin endpoint waits. A body is limited by its rate, so a large one may take
/// longer.
///
/// @param head for the TLS handshake, the request line and the headers
/// @param piece for each [#PIECE_BYTES] of the body of a request or a response
/// @param handler for the node's own work
record HttpTimeouts(Duration head, Duration piece, Duration handler) {
    /// Also the size of a write, which the JDK's server copies into a buffer of the connection.
    static final int PIECE_BYTES = 64 << 10;

    static final HttpTimeouts DEFAULT =
            new HttpTimeouts(
                    Duration.ofSeconds(10), Duration.ofSeconds(30), Duration.ofSeconds(30));
}
