package io.moldau.broker.objectstore.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpResponse;

/// Sends the SDK's requests with an [HttpTransport]. None of the SDK's own blocking clients has a
/// timeout for sending a body.
record SdkTransport(HttpTransport http) implements SdkHttpClient {
    /// The bytes of an object, which bypass the SDK's streams and are therefore not copied.
    ///
    /// @param target receives the body of a successful response
    record ObjectBytes(Payload upload, @Nullable ByteBuffer target) {}

    /// Bound by the caller of the SDK, which sends a request on the calling thread.
    static final ScopedValue<ObjectBytes> OBJECT = ScopedValue.newInstance();

    /// The JDK's client sets or refuses these.
    private static final Set<String> RESTRICTED_HEADERS =
            Set.of("host", "content-length", "connection", "expect");

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        return new ExecutableHttpRequest() {
            @Override
            public HttpExecuteResponse call() throws IOException {
                return send(request);
            }

            /// The transport has its own deadlines.
            @Override
            public void abort() {}
        };
    }

    private HttpExecuteResponse send(HttpExecuteRequest request) throws IOException {
        var signed = request.httpRequest();
        var builder = HttpRequest.newBuilder(signed.getUri());
        signed.forEachHeader((name, values) -> {
            if (!RESTRICTED_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
                values.forEach(value -> builder.header(name, value));
            }
        });
        var bytes = OBJECT.isBound() ? OBJECT.get() : new ObjectBytes(bodyOf(request), null);
        var response = http.send(builder, signed.method().name(), bytes.upload(), bytes.target());
        if (response.statusCode() == 200) {
            S3Exception.checkBodyOfSuccess(response.body());
        }
        return HttpExecuteResponse.builder()
                .response(
                        SdkHttpResponse.builder()
                                .statusCode(response.statusCode())
                                .headers(response.headers().map())
                                .build())
                .responseBody(
                        AbortableInputStream.create(new ByteArrayInputStream(response.body())))
                .build();
    }

    private static Payload bodyOf(HttpExecuteRequest request) throws IOException {
        if (request.contentStreamProvider().isEmpty()) {
            return Payload.EMPTY;
        }
        try (var body = request.contentStreamProvider().get().newStream()) {
            return Payload.of(body.readAllBytes());
        }
    }

    /// The owner of the transport closes it.
    @Override
    public void close() {}
}
