package io.moldau.broker.records.registry;

import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.JsonValues;
import io.moldau.env.ExponentialBackoff;
import io.moldau.env.HttpUrl;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Reaches a schema registry over HTTP. It follows no redirect, so it calls only the configured
/// addresses. Thread-safe.
public final class RegistryHttp implements RegistryTransport {
    private record Call(String method, String path, @Nullable String body) {}

    /// The statuses that Confluent's client retries.
    private static final Set<Integer> RETRIABLE = Set.of(408, 429, 500, 502, 503, 504);

    private static final int RETRIES_MAX = 4;
    private static final long FIRST_BACKOFF_MS = 200;

    /// A request may succeed if it is repeated.
    private static final class Retriable extends Exception {
        private static final long serialVersionUID = 1;

        final RegistryUnavailableException failure;

        /// The delay that the registry has asked for, or -1.
        final long delayMs;

        Retriable(RegistryUnavailableException failure, long delayMs) {
            super(null, null, false, false);
            this.failure = failure;
            this.delayMs = delayMs;
        }
    }

    private final RegistryConfig config;

    private final ExecutorService exchanges = Executors.newVirtualThreadPerTaskExecutor();

    /// The index of the URL that responded last.
    private volatile int preferred;

    public RegistryHttp(RegistryConfig config) {
        this.config = config;
    }

    @Override
    public String name() {
        return "The schema registry at " + config.urls().getFirst();
    }

    @Override
    public Response send(String method, String path, @Nullable String body, long deadlineNanos) {
        for (int retry = 0; ; retry++) {
            try {
                return sendToAny(new Call(method, path, body), deadlineNanos);
            } catch (Retriable retriable) {
                long backoffMs = ExponentialBackoff.doubled(FIRST_BACKOFF_MS, retry);
                var delay =
                        Duration.ofMillis(
                                retriable.delayMs >= 0
                                        ? retriable.delayMs
                                        : ThreadLocalRandom.current()
                                                .nextLong(backoffMs / 2, backoffMs));
                if (retry == RETRIES_MAX || delay.toNanos() >= deadlineNanos - System.nanoTime()) {
                    throw retriable.failure;
                }
                try {
                    Thread.sleep(delay);
                } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                    throw retriable.failure;
                }
            }
        }
    }

    /// @param deadlineNanos shared equally among the URLs that remain to be tried
    private Response sendToAny(Call call, long deadlineNanos) throws Retriable {
        int count = config.urls().size();
        int first = preferred;
        Retriable retriable = null;
        for (int attempt = 0; attempt < count; attempt++) {
            int index = (first + attempt) % count;
            try {
                var timeout =
                        Duration.ofNanos((deadlineNanos - System.nanoTime()) / (count - attempt));
                var response = sendTo(config.urls().get(index), call, timeout);
                preferred = index;
                return response;
            } catch (Retriable failure) {
                retriable = failure;
            } catch (SchemaLookupException failure) {
                if (attempt == count - 1
                        && (retriable == null
                                || !(failure instanceof RegistryUnavailableException))) {
                    throw failure;
                }
            }
        }
        throw retriable;
    }

    private Response sendTo(URI base, Call call, Duration timeout) throws Retriable {
        var response = exchange(base, call, timeout);
        int status = response.status();
        if (status == 401) {
            throw new RegistryUnavailableException(
                    describe(
                            base,
                            config.authorization() == null
                                    ? "requires a login (status 401); set schema.registry.basic.auth.user.info or schema.registry.bearer.auth.token"
                                    : "rejected the login with status 401; check schema.registry.basic.auth.user.info or schema.registry.bearer.auth.token"),
                    false);
        }
        if (status == 403) {
            throw new SchemaLookupException(
                    describe(
                            base,
                            "denied the request for %s with status 403; check the permissions of the registry's user"
                                    .formatted(CodecException.quote(call.path()))));
        }
        if (RETRIABLE.contains(status)) {
            var seconds = response.retryAfter();
            throw new Retriable(
                    new RegistryUnavailableException(
                            describe(base, "responded with status " + status), false),
                    seconds.matches("[0-9]{1,6}") ? Long.parseLong(seconds) * 1_000 : -1);
        }
        try {
            var body = JsonValues.parse(response.body());
            if (status == 200 && body != null) {
                return new Response(0, body);
            }
            // A plain 404 means a wrong path.
            if (status >= 400
                    && body instanceof Map<?, ?> error
                    && error.get("error_code") instanceof Long code
                    && (status == 404
                            ? code / 100 == 404
                            : status != 405 && status != 501 && code > 0)) {
                return new Response(code.intValue(), String.valueOf(error.get("message")));
            }
        } catch (CodecException _) {
            // Reported below.
        }
        var message =
                describe(
                        base,
                        "did not respond like a schema registry (status %s); check its URL"
                                .formatted(status));
        throw status == 404 || status == 405 || status == 501
                ? new UnknownRouteException(message)
                : new SchemaLookupException(message);
    }

    private RegistryExchange.Reply exchange(URI base, Call call, Duration timeout)
            throws Retriable {
        var url = HttpUrl.of(base + call.path());
        Future<RegistryExchange.Reply> response;
        try {
            response =
                    exchanges.submit(
                            new RegistryExchange(config, url, call.method(), call.body())::send);
        } catch (RejectedExecutionException _) {
            throw unavailable(base, "was not asked: the client is closed");
        }
        try {
            return response.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException _) {
            throw unavailable(base, "did not respond in time");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw unavailable(base, "was not awaited: the request was interrupted");
        } catch (ExecutionException failure) {
            switch (failure.getCause()) {
                case UnknownHostException _ ->
                        throw new Retriable(
                                unavailable(
                                        base,
                                        "cannot be reached, because its host name is not known; check its URL"),
                                -1);
                case ConnectException _, NoRouteToHostException _ ->
                        throw new Retriable(
                                unavailable(base, "cannot be reached; check its URL"), -1);
                case SSLException tls ->
                        throw new RegistryUnavailableException(
                                describe(
                                        base,
                                        "failed the TLS handshake; check the settings schema.registry.ssl.*",
                                        tls),
                                true);
                // A connection was lost, or this response is malformed or too large.
                case Throwable other ->
                        throw new Retriable(
                                new RegistryUnavailableException(
                                        describe(base, "failed", other), false),
                                -1);
            }
        } finally {
            response.cancel(true);
        }
    }

    private static RegistryUnavailableException unavailable(URI base, String what) {
        return new RegistryUnavailableException(describe(base, what), true);
    }

    private static String describe(URI base, String what) {
        return "The schema registry at %s %s.".formatted(base, what);
    }

    private static String describe(URI base, String what, Throwable cause) {
        return CodecException.of("The schema registry at %s %s".formatted(base, what), cause)
                .getMessage();
    }

    @Override
    public void close() {
        exchanges.shutdownNow();
    }
}
