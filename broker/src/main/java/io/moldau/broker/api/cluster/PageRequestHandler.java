package io.moldau.broker.api.cluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.proto.admin.PageRequest;
import io.moldau.proto.admin.PageResponse;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// `Envelope`, API key 58, version 0, as the carrier of a `PageRequest` of `admin.proto`. Any other
/// payload is passed to the next handler.
///
/// It lets the commands read the diagnostic pages with credentials that they cannot present over
/// HTTP: Kerberos, tokens, and a password if the admin endpoint has no TLS.
public final class PageRequestHandler
        implements RequestHandler<EnvelopeRequestData, EnvelopeResponseData> {
    /// The limit of the admin endpoint for the headers of a request.
    private static final int REQUEST_BYTES_MAX = 16_384;

    private static final int IN_FLIGHT_MAX = 16;

    private final Pages pages;
    private final RequestHandler<EnvelopeRequestData, EnvelopeResponseData> next;
    private final Semaphore inFlight = new Semaphore(IN_FLIGHT_MAX);

    /// The diagnostic pages of this node.
    public interface Pages {
        /// Authorizes the client and renders a page. Must not block.
        CompletableFuture<PageResponse> read(RequestContext client, String target);
    }

    public PageRequestHandler(
            Pages pages, RequestHandler<EnvelopeRequestData, EnvelopeResponseData> next) {
        this.pages = pages;
        this.next = next;
    }

    /// Returns the requested page. If there is one, the rest of the payload is ignored.
    public static Optional<String> targetOf(EnvelopeRequestData envelope) {
        if (envelope.requestData().remaining() > REQUEST_BYTES_MAX) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                            PageRequest.parseFrom(envelope.requestData().duplicate()).getTarget())
                    .filter(target -> !target.isEmpty());
        } catch (InvalidProtocolBufferException _) {
            return Optional.empty();
        }
    }

    /// Returns a response with status 503.
    public static CompletableFuture<PageResponse> unavailable(String reason) {
        return CompletableFuture.completedFuture(
                PageResponse.newBuilder()
                        .setStatus(503)
                        .setBody(ByteString.copyFromUtf8(reason))
                        .build());
    }

    @Override
    public ApiKeys key() {
        return ApiKeys.ENVELOPE;
    }

    @Override
    public boolean isAdvertised() {
        return false;
    }

    @Override
    public boolean keepsRequestBuffer() {
        return true;
    }

    @Override
    public CompletableFuture<EnvelopeResponseData> handle(
            RequestContext context, EnvelopeRequestData envelope) {
        var target = targetOf(envelope);
        if (target.isEmpty()) {
            return next.handle(context, envelope);
        }
        var page =
                inFlight.tryAcquire()
                        ? pages.read(context, target.get())
                                .whenComplete((_, _) -> inFlight.release())
                        : unavailable("The node is serving too many diagnostic pages. Try again.");
        return page.thenApply(response ->
                new EnvelopeResponseData()
                        .setResponseData(ByteBuffer.wrap(response.toByteArray())));
    }

    @Override
    public EnvelopeResponseData errorResponse(
            EnvelopeRequestData request, Errors error, String message) {
        return next.errorResponse(request, error, message);
    }
}
