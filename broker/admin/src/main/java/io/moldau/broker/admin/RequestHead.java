package io.moldau.broker.admin;

import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.http.HttpExchange;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/// The rules of RFC 9110 and RFC 9112 for a request that the server could parse. A rejection leaves
/// the connection open.
public final class RequestHead {
    /// Enough for a large Kerberos ticket, or for the cookies of a proxy's login.
    public static final int HEADER_BYTES_MAX = 64 << 10;

    private static final int TARGET_BYTES_MAX = 16 << 10;

    private RequestHead() {}

    /// @throws ApiException if no route may serve the request
    public static void check(HttpExchange exchange) {
        var version = exchange.version();
        if (!version.startsWith("HTTP/1.")) {
            throw rejection(505, "The request must use HTTP/1.1 or HTTP/1.0.");
        }
        int hosts = exchange.headers().getAll("Host").size();
        if (hosts > 1 || (hosts == 0 && !version.equals("HTTP/1.0"))) {
            throw rejection(400, "The request must have one Host header.");
        }
        if (exchange.target().toString().length() > TARGET_BYTES_MAX) {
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
            exchange.responseHeaders().set("Accept-Encoding", "identity");
            throw rejection(415, "The body must not be compressed.");
        }
    }

    private static int headerBytes(HttpExchange exchange) {
        int bytes = 0;
        for (var header : exchange.headers()) {
            bytes += header.getKey().length() + header.getValue().length();
        }
        return bytes;
    }

    private static Stream<String> tokens(HttpExchange exchange, String header) {
        if (!exchange.headers().contains(header)) {
            return Stream.empty();
        }
        return exchange.headers().getAll(header).stream()
                .flatMap(line -> Stream.of(line.split(",")))
                .map(String::strip)
                .filter(token -> !token.isEmpty());
    }

    private static ApiException rejection(int status, String message) {
        return new ApiException(status, Errors.INVALID_REQUEST.name(), message);
    }
}
