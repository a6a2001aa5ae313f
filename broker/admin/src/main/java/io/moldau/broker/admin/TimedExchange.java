package io.moldau.broker.admin;

import com.sun.net.httpserver.HttpExchange;
import io.moldau.broker.admin.route.ApiException;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves one request within the [HttpTimeouts]. The handler has a thread of its own, so that the
/// client receives a response even if the handler or the request's body does not end.
///
/// An exchange that fails must throw, because `HttpExchange.close` hides a failure from the JDK's
/// server, which then keeps counting the connection against its limit.
final class TimedExchange {
    private static final Logger LOGGER = LoggerFactory.getLogger(TimedExchange.class);
    private static final int DISCARDED_BYTES_MAX = 16 << 20;
    private static final Map<String, String> DEFAULT_HEADERS =
            Map.of("Cache-Control", "no-store", "X-Content-Type-Options", "nosniff");

    private final HttpExchange exchange;
    private final HttpTimeouts timeouts;
    private final Function<ApiException, AdminResponse> errors;
    private final RequestBody body;

    /// @param errors renders an error in the format of the route
    TimedExchange(
            HttpExchange exchange,
            HttpTimeouts timeouts,
            Function<ApiException, AdminResponse> errors) {
        this.exchange = exchange;
        this.timeouts = timeouts;
        this.errors = errors;
        this.body = new RequestBody(exchange.getRequestBody(), timeouts);
        exchange.setStreams(body, null);
    }

    /// @throws IOException if the server must close the connection
    void serve(Callable<AdminResponse> handler) throws IOException {
        var response = responseOf(handler);
        if (RequestHead.isLast(exchange)) {
            exchange.getResponseHeaders().set("Connection", "close");
        }
        if (hasContent(response)) {
            send(response);
            discardBody();
        } else {
            discardBody(); // Sending such a response ends the exchange.
            send(response);
        }
        exchange.close();
    }

    private AdminResponse responseOf(Callable<AdminResponse> handler) throws IOException {
        var task =
                new FutureTask<>(() -> {
                    RequestHead.check(exchange);
                    return handler.call();
                });
        NoReverseLookups.start(task);
        long checkNanos = Math.min(timeouts.piece().toNanos(), timeouts.handler().toNanos());
        while (true) {
            try {
                return task.get(Math.min(checkNanos, body.remainingNanos()), TimeUnit.NANOSECONDS);
            } catch (TimeoutException _) {
                if (body.remainingNanos() <= 0) {
                    throw abort(timeout());
                }
            } catch (ExecutionException failure) {
                return errorResponse(failure.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("the headers arrived too late", e);
            }
        }
    }

    private AdminResponse errorResponse(Throwable failure) throws IOException {
        return switch (failure) {
            case ApiException known -> errors.apply(known);
            case IOException _ ->
                    throw abort(
                            ApiException.invalid(
                                    "The body is incomplete, or has a malformed chunk or a trailer."));
            default -> {
                LOGGER.atError().setCause(failure).log("admin request failed");
                yield errors.apply(
                        ApiException.of(
                                Errors.UNKNOWN_SERVER_ERROR,
                                "The request failed. See the node's log."));
            }
        };
    }

    private ApiException timeout() {
        return body.isArriving()
                ? new ApiException(
                        408,
                        Errors.REQUEST_TIMED_OUT.name(),
                        "The body arrived too slowly. Send at least %s bytes every %s s."
                                .formatted(HttpTimeouts.PIECE_BYTES, timeouts.piece().toSeconds()))
                : ApiException.of(
                        Errors.REQUEST_TIMED_OUT,
                        "The node did not complete the request within %s s. A change may still take effect."
                                .formatted(timeouts.handler().toSeconds()));
    }

    /// Sends the last response of the connection, and returns the exception that closes it.
    private IOException abort(ApiException cause) throws IOException {
        var response = errors.apply(cause).withHeader("Connection", "close");
        // After a response without content, the server would wait for the handler's read.
        if (hasContent(response) || !body.isArriving()) {
            send(response);
        }
        return new IOException(cause);
    }

    private boolean hasContent(AdminResponse response) {
        return response.length() > 0 && !exchange.getRequestMethod().equals("HEAD");
    }

    private void send(AdminResponse response) throws IOException {
        var headers = exchange.getResponseHeaders();
        DEFAULT_HEADERS.forEach(headers::set);
        response.headers().forEach(headers::set);
        headers.set("Content-Type", response.contentType());
        headers.set("Content-Length", Integer.toString(response.length()));
        int length = hasContent(response) ? response.length() : -1;
        try (var _ = new SocketDeadline(timeouts.piece())) {
            exchange.sendResponseHeaders(response.status(), length);
        }
        var out = exchange.getResponseBody();
        for (int at = 0; at < length; at += HttpTimeouts.PIECE_BYTES) {
            try (var _ = new SocketDeadline(timeouts.piece())) {
                out.write(response.body(), at, Math.min(HttpTimeouts.PIECE_BYTES, length - at));
                out.flush();
            }
        }
    }

    /// Many clients read the response only after they have sent the whole body, and lose it if the
    /// connection is reset (RFC 9112, section 9.6).
    private void discardBody() throws IOException {
        for (int bytes = 0; bytes <= DISCARDED_BYTES_MAX; bytes += HttpTimeouts.PIECE_BYTES) {
            try (var _ = new SocketDeadline(timeouts.piece())) {
                if (body.readNBytes(HttpTimeouts.PIECE_BYTES).length < HttpTimeouts.PIECE_BYTES) {
                    return;
                }
            }
        }
        throw new IOException("the body is too large to discard");
    }
}
