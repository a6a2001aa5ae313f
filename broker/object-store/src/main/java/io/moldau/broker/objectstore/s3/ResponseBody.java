package io.moldau.broker.objectstore.s3;

import java.io.ByteArrayOutputStream;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/// Receives a body: into the caller's buffer if there is one and the request succeeded, and
/// otherwise as text. It stops at the end of the buffer or the limit of the text, and the caller
/// finds that out from the headers or by parsing.
final class ResponseBody implements HttpResponse.BodySubscriber<byte[]> {
    /// A listing of 1,000 keys of the greatest length, all escaped, is smaller.
    private static final int TEXT_BYTES_MAX = 4 * 1024 * 1024;

    private final Runnable onProgress;
    private final ByteArrayOutputStream text = new ByteArrayOutputStream();
    private final CompletableFuture<byte[]> result = new CompletableFuture<>();
    private @Nullable ByteBuffer target;
    private Flow.@Nullable Subscription subscription;

    ResponseBody(@Nullable ByteBuffer target, Runnable onProgress) {
        this.target = target;
        this.onProgress = onProgress;
    }

    synchronized ResponseBody forStatus(int status) {
        if (status / 100 != 2) {
            target = null;
        }
        onProgress.run();
        return this;
    }

    /// On return, the caller's buffer is no longer written to.
    synchronized void detach() {
        target = null;
    }

    @Override
    public CompletionStage<byte[]> getBody() {
        return result;
    }

    @Override
    public void onSubscribe(Flow.Subscription newSubscription) {
        subscription = newSubscription;
        newSubscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
        onProgress.run();
        for (var buffer : buffers) {
            if (!accept(buffer)) {
                onComplete();
                Objects.requireNonNull(subscription).cancel();
                return;
            }
        }
    }

    @Override
    public void onError(Throwable failure) {
        result.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
        result.complete(text.toByteArray());
    }

    private synchronized boolean accept(ByteBuffer buffer) {
        if (result.isDone()
                || buffer.remaining()
                        > (target == null ? TEXT_BYTES_MAX - text.size() : target.remaining())) {
            return false;
        }
        if (target == null) {
            byte[] bytes = new byte[buffer.remaining()];
            buffer.get(bytes);
            text.writeBytes(bytes);
        } else {
            target.put(buffer);
        }
        return true;
    }
}
