package io.moldau.broker.admin;

import com.sun.net.httpserver.HttpExchange;
import io.moldau.broker.admin.route.ApiException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/// The rules of RFC 9110 and RFC 9112 for a request line and its headers that the JDK's server does
/// not apply.
final class RequestHead {
    /// Enough for a large Kerberos ticket, or for the cookies of a proxy's login.
    static final int HEADER_BYTES_MAX = 64 << 10;

    private static final int TARGET_BYTES_MAX = 16 << 10;

    private RequestHead() {}

    /// @throws ApiException if no route may serve the request
    static void check(HttpExchange exchange) {
        var version = exchange.getProtocol().toUpperCase(Locale.ROOT);
        if (!version.startsWith("HTTP/1.")) {
            throw rejection(
                    version.startsWith("HTTP/") ? 505 : 400,
                    "The request must use HTTP/1.1 or HTTP/1.0.");
        }
        int hosts = exchange.getRequestHeaders().getOrDefault("Host", List.of()).size();
        if (hosts > 1 || (hosts == 0 && !version.equals("HTTP/1.0"))) {
            throw rejection(400, "The request must have one Host header.");
        }
        if (exchange.getRequestURI().toString().length() > TARGET_BYTES_MAX) {
            throw rejection(
                    414,
                    "The path and the query must not exceed %s bytes.".formatted(TARGET_BYTES_MAX));
        }
        if (headerBytes(exchange) > HEADER_BYTES_MAX) {
            throw rejection(
                    431,
                    "The headers must not exceed %s bytes. Delete the cookies of this host."
                            .formatted(HEADER_BYTES_MAX));
        }
        if (!tokens(exchange, "Expect").allMatch("100-continue"::equalsIgnoreCase)) {
            throw rejection(417, "The Expect header can only be 100-continue.");
        }
        if (!tokens(exchange, "Content-Encoding").allMatch("identity"::equalsIgnoreCase)) {
            exchange.getResponseHeaders().set("Accept-Encoding", "identity");
            throw rejection(415, "The body must not be compressed.");
        }
    }

    /// Whether the client expects the connection to end after the response. The JDK's server
    /// recognizes `close` only if it is the only option.
    static boolean isLast(HttpExchange exchange) {
        return tokens(exchange, "Connection").anyMatch("close"::equalsIgnoreCase);
    }

    private static int headerBytes(HttpExchange exchange) {
        int bytes = 0;
        for (var header : exchange.getRequestHeaders().entrySet()) {
            for (var value : header.getValue()) {
                bytes += header.getKey().length() + value.length();
            }
        }
        return bytes;
    }

    private static Stream<String> tokens(HttpExchange exchange, String header) {
        return exchange.getRequestHeaders().getOrDefault(header, List.of()).stream()
                .flatMap(line -> Stream.of(line.split(",")))
                .map(String::strip)
                .filter(token -> !token.isEmpty());
    }

    private static ApiException rejection(int status, String message) {
        return new ApiException(status, Errors.INVALID_REQUEST.name(), message);
    }
}
