package io.moldau.broker.api;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Handles one API key, at every version from [#minVersion()] to [#maxVersion()].
///
/// Called on the connection's event loop, or on a worker if the request or its response is large,
/// so it must not block. Any thread may complete the response; the connection writes responses in
/// request order.
///
/// @param <Q> the schema's request class
/// @param <S> the schema's response class
public interface RequestHandler<Q extends ApiMessage, S extends ApiMessage> {
    /// The API key of `Q`. A handler that is generic in `Q` must override this.
    default ApiKeys key() {
        return HandlerKeys.of(this);
    }

    /// The oldest version advertised.
    default short minVersion() {
        return key().oldestVersion();
    }

    /// The newest version advertised: the schema's newest that is not marked unstable.
    default short maxVersion() {
        return key().latestVersion(false);
    }

    /// Returns false while ApiVersions should omit this API key. Requests from clients that saw it
    /// advertised earlier are still handled.
    default boolean isAdvertised() {
        return true;
    }

    /// @return the response, or a `null` value if the protocol has none (Produce with `acks=0`).
    ///   For any other request, `null` closes the connection. If the future fails, the client
    ///   receives [#errorResponse] with the error code of the exception.
    CompletableFuture<S> handle(RequestContext context, Q request);

    /// Builds the response that rejects the whole request.
    S errorResponse(Q request, Errors error, String message);

    /// Returns [#errorResponse] as a result of [#handle].
    default CompletableFuture<S> reject(Q request, Errors error, String message) {
        return CompletableFuture.completedFuture(errorResponse(request, error, message));
    }

    /// Returns true if the request refers to slices of its frame, which must then be retained until
    /// the response is complete.
    default boolean keepsRequestBuffer() {
        return false;
    }

    /// Returns true if a request may start while earlier requests with the same API key are in
    /// flight on the connection. Other requests wait for the earlier ones, as all requests do in
    /// Kafka.
    default boolean pipelines() {
        return false;
    }
}
