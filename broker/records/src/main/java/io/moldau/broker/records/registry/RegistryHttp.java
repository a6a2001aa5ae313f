package io.moldau.broker.records.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.JsonValues;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Sends GET requests to a schema registry. It follows no redirect, so it calls only the configured
/// addresses. Thread-safe.
final class RegistryHttp implements AutoCloseable {
    private static final int RESPONSE_BYTES_MAX = 4 << 20;

    private final RegistryConfig config;

    /// Created for the first request, because it starts a thread and reads the JVM's certificates.
    private @Nullable HttpClient client;

    /// The index of the URL that responded last.
    private volatile int preferred;

    RegistryHttp(RegistryConfig config) {
        this.config = config;
    }

    private synchronized HttpClient client() {
        if (client == null) {
            var builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
            client = (config.tls() == null ? builder : builder.sslContext(config.tls())).build();
        }
        return client;
    }

    /// Returns the JSON object of the response, or empty if the registry lacks the resource.
    ///
    /// @param deadlineNanos shared equally among the URLs that remain to be tried
    Optional<Map<?, ?>> get(String path, long deadlineNanos) {
        int count = config.urls().size();
        int first = preferred;
        for (int attempt = 0; ; attempt++) {
            int index = (first + attempt) % count;
            try {
                var timeout =
                        Duration.ofNanos((deadlineNanos - System.nanoTime()) / (count - attempt));
                var response = get(config.urls().get(index), path, timeout);
                preferred = index;
                return response;
            } catch (RegistryUnavailableException failure) {
                if (attempt == count - 1) {
                    throw failure;
                }
            }
        }
    }

    private Optional<Map<?, ?>> get(URI base, String path, Duration timeout) {
        var response = send(base, path, timeout);
        int status = response.statusCode();
        if (status == 401 || status == 403) {
            throw unavailable(
                    base,
                    "rejected the request with status %s; check schema.registry.basic.auth.user.info or schema.registry.bearer.auth.token, and the user's permissions"
                            .formatted(status));
        }
        if (status != 200 && status != 404) {
            throw unavailable(base, "responded with status " + status);
        }
        try {
            // The code of a missing schema has five digits; a plain 404 means a wrong path.
            if (JsonValues.parse(response.body()) instanceof Map<?, ?> body
                    && (status == 200
                            ? body.get("schema") instanceof String
                            : body.get("error_code") instanceof Long code && code / 100 == 404)) {
                return status == 200 ? Optional.of(body) : Optional.empty();
            }
        } catch (CodecException _) {
            // Reported below.
        }
        throw unavailable(
                base,
                "did not respond like a schema registry (status %s); check its URL"
                        .formatted(status));
    }

    private HttpResponse<String> send(URI base, String path, Duration timeout) {
        var request =
                HttpRequest.newBuilder(URI.create(base + path))
                        .header(
                                "Accept",
                                "application/vnd.schemaregistry.v1+json, application/json");
        if (config.authorization() != null) {
            request.header("Authorization", config.authorization());
        }
        // The timeout of a request would not cover the body of the response.
        var response =
                client().sendAsync(
                                request.build(),
                                HttpResponse.BodyHandlers.limiting(
                                        HttpResponse.BodyHandlers.ofString(UTF_8),
                                        RESPONSE_BYTES_MAX));
        try {
            return response.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException _) {
            throw unavailable(base, "did not respond in time");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw unavailable(base, "was not awaited: the request was interrupted");
        } catch (ExecutionException failure) {
            throw switch (failure.getCause()) {
                case ConnectException _ -> unavailable(base, "cannot be reached; check its URL");
                case SSLException tls ->
                        unavailable(
                                base,
                                "failed the TLS handshake; check schema.registry.ssl.truststore.location",
                                tls);
                case Throwable other -> unavailable(base, "failed", other);
            };
        } finally {
            response.cancel(true);
        }
    }

    private static RegistryUnavailableException unavailable(URI base, String what) {
        return new RegistryUnavailableException(
                "The schema registry at %s %s.".formatted(base, what));
    }

    private static RegistryUnavailableException unavailable(
            URI base, String what, Throwable cause) {
        return new RegistryUnavailableException(
                CodecException.of("The schema registry at %s %s".formatted(base, what), cause)
                        .getMessage());
    }

    @Override
    public synchronized void close() {
        if (client != null) {
            client.shutdownNow();
        }
    }
}
