package io.moldau.broker.admin.resource;

import com.google.protobuf.ByteString;
import io.moldau.broker.admin.cluster.Caller;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.json.JsonWriter;
import io.moldau.broker.admin.model.ApiError;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.admin.route.ApiRoute;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.admin.route.Download;
import io.moldau.broker.http.ExchangeMemory;
import io.moldau.broker.http.HttpBody;
import io.moldau.broker.http.MemoryShortageException;
import io.moldau.proto.admin.PageRequest;
import io.moldau.proto.admin.PageResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves the admin API to the clients of the Kafka listeners. Thread-safe.
///
/// @param servesRemoteAnonymous whether an anonymous client on another machine may use the API
/// @param hasOpenRegistry whether such a client may use the routes of the schema registry
/// @param pages which other routes such a client may use
@NullMarked
public record ListenerApi(
        ApiDispatcher dispatcher,
        boolean servesRemoteAnonymous,
        boolean hasOpenRegistry,
        Supplier<PageAccess> pages) {
    private static final Logger LOGGER = LoggerFactory.getLogger(ListenerApi.class);

    /// Of a body, until the listener counts the response.
    private static final int COPIES = 3;

    private static final List<ApiRoute<?, ?>> REGISTRY_ROUTES =
            List.of(
                    ApiRoutes.SUBJECTS,
                    ApiRoutes.SUBJECT,
                    ApiRoutes.REGISTRY_READ,
                    ApiRoutes.REGISTRY_REQUEST);

    /// Blocks until the request has been handled.
    @SuppressWarnings("CatchingUnchecked") // Reported to the client.
    public PageResponse respond(Caller caller, PageRequest request, ExchangeMemory memory) {
        try {
            var content = handle(caller, request, memory);
            var body = HttpBody.of(content.content());
            if (content.heapBytes() == 0 && body instanceof HttpBody.Streamed) {
                memory.awaitResponse(COPIES * body.length());
            }
            return response(200, content, body);
        } catch (MemoryShortageException shortage) {
            return response(ApiException.tooManyRequests(String.valueOf(shortage.getMessage()), 1));
        } catch (ApiException rejection) {
            return response(rejection);
        } catch (RuntimeException failure) {
            LOGGER.atError().setCause(failure).log("admin request failed");
            return response(
                    ApiException.of(
                            Errors.UNKNOWN_SERVER_ERROR,
                            "The request failed. See the node's log."));
        }
    }

    private Download handle(Caller caller, PageRequest request, ExchangeMemory memory) {
        URI target;
        try {
            target = new URI(request.getTarget());
        } catch (URISyntaxException _) {
            throw ApiException.invalid("The path or the query is malformed.");
        }
        if (!servesRemoteAnonymous
                && caller.isAnonymous()
                && !caller.address().getAddress().isLoopbackAddress()
                && !(hasOpenRegistry && isForRegistry(target))
                && !isForTopicSubjects(target)
                && !isForDataOfPage(caller, request, target)) {
            throw new ApiException(
                    403,
                    ApiError.LOCAL_ONLY,
                    "This node has no authorizer, so it serves the admin API to no anonymous client on another machine. Use a listener with authentication. For development, as in a container, set admin.remote.insecure=true.");
        }
        return dispatcher.respond(
                caller,
                request.getMethod(),
                target,
                request.getBody(),
                request.getThisNodeOnly(),
                memory);
    }

    private boolean isForDataOfPage(Caller caller, PageRequest request, URI target) {
        var match = ApiDispatcher.find(target).get(request.getMethod());
        return match != null
                && pages.get()
                        .allows(
                                match.route(),
                                caller.address().getAddress(),
                                request.getThisNodeOnly());
    }

    /// Such a client may produce to any topic, and `moldau produce` must know if that has a schema.
    private static boolean isForTopicSubjects(URI target) {
        return ApiDispatcher.find(target).values().stream()
                .allMatch(match -> match.route().equals(ApiRoutes.TOPIC_SUBJECTS));
    }

    private static boolean isForRegistry(URI target) {
        return ApiDispatcher.find(target).values().stream()
                .allMatch(match -> REGISTRY_ROUTES.contains(match.route()));
    }

    private static PageResponse response(ApiException rejection) {
        var json = JsonWriter.write(JsonType.of(ApiError.class), rejection.error());
        var content = new Download("application/json", json, Map.of());
        return response(rejection.status(), content, HttpBody.of(content.content()));
    }

    private static PageResponse response(int status, Download content, HttpBody body) {
        var bytes = ByteString.newOutput(Math.toIntExact(body.length()));
        try {
            body.writeTo(bytes);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return PageResponse.newBuilder()
                .setStatus(status)
                .setContentType(content.contentType())
                .putAllHeaders(content.headers())
                .setBody(bytes.toByteString())
                .build();
    }
}
