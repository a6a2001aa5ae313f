package io.moldau.broker.admin.check;

import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.proto.admin.PageRequest;
import io.moldau.proto.admin.PageResponse;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Reads a page of any node as the user of a call, so that the node applies its own access rules.
record NodePages(ApiCall call) {
    /// The future fails with an [ApiException] that names the node and the reason.
    CompletableFuture<String> read(int node, String path, long timeoutMs) {
        var payload = PageRequest.newBuilder().setTarget(path).build().toByteArray();
        var request = new EnvelopeRequestData().setRequestData(ByteBuffer.wrap(payload));
        var timedOut = new EnvelopeResponseData().setErrorCode(Errors.REQUEST_TIMED_OUT.code());
        return call.sendAsync(node, request, 0, EnvelopeResponseData.class)
                .completeOnTimeout(timedOut, timeoutMs, TimeUnit.MILLISECONDS)
                .thenApply(response -> bodyOf(node, response));
    }

    private static String bodyOf(int node, EnvelopeResponseData response) {
        var error = Errors.forCode(response.errorCode());
        if (error == Errors.REQUEST_TIMED_OUT) {
            throw unavailable("Node %s did not respond in time.".formatted(node));
        }
        if (error != Errors.NONE) {
            throw unavailable("Node %s responded with %s.".formatted(node, error));
        }
        try {
            var page = PageResponse.parseFrom(response.responseData());
            var body = page.getBody().toStringUtf8();
            if (page.getStatus() != 200) {
                throw unavailable("Node %s responded: %s".formatted(node, body.strip()));
            }
            return body;
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ApiException unavailable(String message) {
        return ApiException.of(Errors.BROKER_NOT_AVAILABLE, message);
    }
}
