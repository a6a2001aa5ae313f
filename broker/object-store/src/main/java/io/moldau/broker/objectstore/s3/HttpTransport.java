package io.moldau.broker.objectstore.s3;

import io.moldau.env.Clock;
import io.moldau.env.HttpClientProperties;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Sends HTTP requests that always end in time. Thread-safe.
///
/// The JDK's own timeout does not cover the response's body and does not depend on progress. Here a
/// request fails if it transfers nothing for the timeout, or exceeds its deadline: the timeout,
/// plus the same for each [#BYTES_PER_TIMEOUT]. Redirects are not followed.
final class HttpTransport implements AutoCloseable {
    private static final long BYTES_PER_TIMEOUT = 4 * 1024 * 1024;

    static {
        HttpClientProperties.install(); // For a node that another program embeds.
    }

    private final HttpClient client;
    private final Proxies proxies;
    private final long timeoutMs;

    HttpTransport(Optional<SSLContext> tls, Proxies proxies, long timeoutMs) {
        var builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).proxy(proxies);
        tls.ifPresent(builder::sslContext);
        this.client = builder.build();
        this.proxies = proxies;
        this.timeoutMs = timeoutMs;
    }

    /// @param target receives the body of a successful response
    HttpResponse<byte[]> send(
            HttpRequest.Builder request,
            String method,
            Payload payload,
            @Nullable ByteBuffer target)
            throws IOException {
        var url = request.build().uri();
        var login = proxies.authorization(url);
        login.ifPresent(value -> request.header("Proxy-Authorization", value));
        HttpResponse<byte[]> response;
        try {
            response = exchange(request, method, payload, target);
        } catch (IOException e) {
            throw proxies.hostFor(url).isPresent() ? ProxyException.classify(e) : e;
        } catch (UnderscoreHosts.UnknownException ofProxy) {
            throw ProxyException.classify(new IOException(ofProxy));
        }
        if (response.statusCode() == 407) {
            throw ProxyException.ofLogin(login.isPresent()); // For a tunnel, the body is null.
        }
        return response;
    }

    /// See [Proxies#resolve].
    URI resolve(URI url) {
        return proxies.resolve(url);
    }

    private HttpResponse<byte[]> exchange(
            HttpRequest.Builder request,
            String method,
            Payload payload,
            @Nullable ByteBuffer target)
            throws IOException {
        long sizeBytes = payload.sizeBytes() + (target == null ? 0 : target.remaining());
        var progress = new Progress(timeoutMs + timeoutMs * sizeBytes / BYTES_PER_TIMEOUT);
        var wakeUps = new Semaphore(0);
        var requestBody = new RequestBody(payload, wakeUps::release);
        var responseBody = new ResponseBody(target, progress::record);
        request.method(
                method,
                payload.sizeBytes() == 0 ? HttpRequest.BodyPublishers.noBody() : requestBody);

        var exchange =
                client.sendAsync(
                        request.build(), info -> responseBody.forStatus(info.statusCode()));
        var _ = exchange.whenComplete((_, _) -> wakeUps.release());
        try {
            while (!exchange.isDone()) {
                long remainingMs = progress.remainingMs();
                long beforeNanos = Clock.system().monotonicNanos();
                if (requestBody.sendChunk()) {
                    progress.exclude(Clock.system().monotonicNanos() - beforeNanos);
                    progress.record();
                } else {
                    var _ = wakeUps.tryAcquire(remainingMs, TimeUnit.MILLISECONDS);
                }
            }
            return exchange.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure
                    ? failure
                    : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the thread was interrupted");
        } finally {
            exchange.cancel(true); // Closes the connection of an unfinished request.
            responseBody.detach();
        }
    }

    /// Fails the requests in flight.
    @Override
    public void close() {
        client.shutdownNow();
    }

    private final class Progress {
        private final long allowedMs;
        private final long startMs = Clock.system().monotonicMs();
        private volatile long lastMs = startMs;
        private long excludedNanos;

        Progress(long allowedMs) {
            this.allowedMs = allowedMs;
        }

        void record() {
            lastMs = Clock.system().monotonicMs();
        }

        /// The time for reading the payload is not the server's. Background work pauses there.
        void exclude(long nanos) {
            excludedNanos += nanos;
        }

        long remainingMs() throws HttpTimeoutException {
            long nowMs = Clock.system().monotonicMs();
            long untilStalledMs = lastMs + timeoutMs - nowMs;
            long untilDeadlineMs =
                    startMs + allowedMs + TimeUnit.NANOSECONDS.toMillis(excludedNanos) - nowMs;
            if (untilStalledMs <= 0) {
                throw new HttpTimeoutException(
                        "nothing was transferred for %s ms".formatted(timeoutMs));
            }
            if (untilDeadlineMs <= 0) {
                throw new HttpTimeoutException(
                        "the request did not finish in %s ms".formatted(allowedMs));
            }
            return Math.min(untilStalledMs, untilDeadlineMs);
        }
    }
}
