package io.moldau.cli.endpoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.moldau.broker.admin.json.JsonReader;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.json.JsonWriter;
import io.moldau.broker.admin.model.ApiError;
import io.moldau.broker.admin.model.SchemaModel.RegistryRead;
import io.moldau.broker.admin.model.SchemaModel.RegistryRequest;
import io.moldau.broker.admin.route.ApiRoute;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.admin.route.RequestBinding;
import io.moldau.broker.records.registry.CachingRegistryClient;
import io.moldau.broker.records.registry.RegistryTransport;
import io.moldau.broker.records.registry.RegistryUnavailableException;
import io.moldau.broker.records.value.CodecException;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.EnvelopeClient;
import io.moldau.cli.common.Poller;
import io.moldau.env.HostPort;
import io.moldau.proto.admin.PageRequest;
import io.moldau.proto.admin.PageResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Reaches the cluster's own schema registry through a Kafka listener, so that a command needs no
/// second address and no second login. It connects for the first request. Thread-safe.
@NullMarked
public final class ListenerRegistry implements RegistryTransport {
    /// Outlasts the failover of a node.
    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final Duration RETRY_BACKOFF = Duration.ofMillis(250);
    private static final ApiError NOT_SUPPORTED =
            new ApiError(
                    ApiError.NO_REGISTRY,
                    "The cluster has no schema registry: it is not a cluster of Moldau.");

    /// @param error null for status 200
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Reply(int status, byte[] body, @Nullable ApiError error) {
        boolean is(String code) {
            return error != null && error.code().equals(code);
        }

        boolean isRetriable() {
            return status == 429 || status >= 500;
        }
    }

    private final Map<?, ?> settings;
    private volatile @Nullable EnvelopeClient client;
    private @Nullable HostPort current;
    private volatile @Nullable Boolean exists;

    /// @param settings those of a Kafka client
    public ListenerRegistry(Map<?, ?> settings) {
        this.settings = settings;
    }

    @Override
    public String name() {
        return "The cluster's schema registry";
    }

    @Override
    public boolean exists() {
        var known = exists;
        if (known == null) {
            var reply =
                    request(
                            page("GET", "schemas/types", null),
                            System.nanoTime() + CachingRegistryClient.TIMEOUT.toNanos());
            known = reply.error() == null;
            exists = known;
        }
        return known;
    }

    /// Returns true if no node has a registry, as opposed to one that rejects this client.
    public boolean isAbsent() {
        return request(page("GET", "schemas/types", null), System.nanoTime() + TIMEOUT.toNanos())
                .is(ApiError.NO_REGISTRY);
    }

    @Override
    public Response send(String method, String path, @Nullable String body, long deadlineNanos) {
        return toResponse(request(page(method, path, body), deadlineNanos));
    }

    /// Sends a request once, to one node.
    public synchronized Response sendTo(
            HostPort broker, String method, String path, @Nullable String body) throws IOException {
        return toResponse(exchange(broker, page(method, path, body)));
    }

    /// Sends a GET request of the admin API to a node that has the registry.
    ///
    /// @throws CliException if it is rejected
    public <Q, S> S call(ApiRoute<Q, S> route, Q request) {
        var page =
                PageRequest.newBuilder()
                        .setMethod("GET")
                        .setTarget(RequestBinding.target(route, request))
                        .build();
        var reply = request(page, System.nanoTime() + TIMEOUT.toNanos());
        if (reply.error() != null) {
            throw CliException.failure(reply.error().message());
        }
        return route.readResponse(reply.body());
    }

    private static Response toResponse(Reply reply) {
        return reply.error() == null
                ? Response.of(new String(reply.body(), UTF_8))
                : Response.ofError(reply.status(), reply.error());
    }

    private static PageRequest page(String method, String path, @Nullable String body) {
        var page = PageRequest.newBuilder();
        if (method.equals("GET")) {
            return page.setMethod("GET")
                    .setTarget(
                            RequestBinding.target(
                                    ApiRoutes.REGISTRY_READ, new RegistryRead("/" + path)))
                    .build();
        }
        var request = new RegistryRequest(method, "/" + path, body);
        return page.setMethod("POST")
                .setTarget(RequestBinding.target(ApiRoutes.REGISTRY_REQUEST, request))
                .setBody(
                        ByteString.copyFromUtf8(
                                JsonWriter.write(ApiRoutes.REGISTRY_REQUEST.request(), request)))
                .build();
    }

    /// Repeats the request until a node decides it.
    private synchronized Reply request(PageRequest page, long deadlineNanos) {
        for (var poller =
                        new Poller(
                                RETRY_BACKOFF,
                                Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime())));
                ; ) {
            try {
                return requestFromAny(page);
            } catch (IOException failure) {
                if (poller.isLastAttempt()) {
                    throw unavailable(failure, page);
                }
            }
            try {
                poller.awaitNext();
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw unavailable(interrupted, page);
            }
        }
    }

    private RegistryUnavailableException unavailable(Exception cause, PageRequest page) {
        var outcome =
                page.getMethod().equals("GET") ? "" : ", and the request may have taken effect";
        return new RegistryUnavailableException(
                CodecException.of(name() + " is unavailable" + outcome, cause).getMessage(), true);
    }

    /// A node that is unreachable may be the one with the registry.
    private Reply requestFromAny(PageRequest page) throws IOException {
        var brokers =
                current != null
                        ? List.of(current)
                        : client().cluster().metadata(List.of()).brokers();
        current = null;
        IOException failure = brokers.isEmpty() ? new IOException("no broker is alive") : null;
        var absent = new Reply(404, new byte[0], NOT_SUPPORTED);
        for (var broker : brokers) {
            try {
                var reply = exchange(broker, page);
                if (reply.isRetriable()) {
                    throw new IOException(Objects.requireNonNull(reply.error()).message());
                }
                if (!reply.is(ApiError.NO_REGISTRY)) {
                    current = broker;
                    return reply;
                }
                absent = reply;
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
        return absent;
    }

    private Reply exchange(HostPort broker, PageRequest page) throws IOException {
        if (!client().isMoldau(broker)) {
            return new Reply(404, new byte[0], NOT_SUPPORTED);
        }
        var response = client().send(broker, page, PageResponse.parser());
        var body = response.getBody().toByteArray();
        if (response.getContentType().isEmpty()) {
            throw new IOException(response.getBody().toStringUtf8());
        }
        return new Reply(
                response.getStatus(),
                body,
                response.getStatus() == 200
                        ? null
                        : (ApiError) JsonReader.readResponse(JsonType.of(ApiError.class), body));
    }

    private EnvelopeClient client() {
        var existing = client;
        if (existing == null) {
            existing = new EnvelopeClient(settings);
            client = existing;
        }
        return existing;
    }

    /// Makes a request in flight fail.
    @Override
    public void close() {
        var existing = client;
        if (existing != null) {
            existing.cluster().abort();
            synchronized (this) {
                existing.close();
            }
        }
    }
}
