package io.moldau.broker.objectstore.s3;

import io.moldau.env.Clock;
import java.io.EOFException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/// Makes single attempts of requests to one bucket. Thread-safe.
///
/// A method throws [S3Exception] for a response, [CredentialsException] if it has no key to sign
/// with, and another `IOException` if the network fails.
public final class S3Client implements AutoCloseable {
    private static final int KEYS_PER_PAGE_MAX = 1_000;
    private static final Pattern CONTENT_RANGE =
            Pattern.compile("bytes (\\d{1,18})-(\\d{1,18})/(\\d{1,18}|\\*)");

    private final S3Config config;
    private final Clock clock;
    private final HttpTransport http;
    private final CredentialCache credentials;

    /// @param clock dates the signatures and the keys
    public S3Client(S3Config config, Clock clock) {
        this.config = config;
        this.clock = clock;
        http = new HttpTransport(config.tls(), config.timeoutMs());
        credentials = new CredentialCache(config.credentials(), http, clock);
    }

    public void put(String key, Upload upload) throws IOException {
        var headers = new HashMap<>(config.encryptionHeaders());
        headers.put("content-md5", upload.md5());
        headers.put("content-type", "application/octet-stream");
        var request = signed("PUT", urlOf(key), headers, Signer.UNSIGNED_PAYLOAD);
        var response = checked(http.send(request, "PUT", upload.payload(), null));
        if (response.header("etag").isEmpty()) {
            throw S3Exception.of(response, S3Exception.NOT_S3, "the response has no ETag");
        }
    }

    /// Fills `target`, which must have bytes remaining.
    public void get(String key, long position, ByteBuffer target) throws IOException {
        long last = position + target.remaining() - 1;
        var range = Map.of("range", "bytes=%s-%s".formatted(position, last));
        var response =
                checked(
                        http.send(
                                signed("GET", urlOf(key), range, Signer.EMPTY_SHA256),
                                "GET",
                                Payload.EMPTY,
                                target));
        var received = CONTENT_RANGE.matcher(response.header("content-range"));
        long receivedLast;
        if (received.matches() && Long.parseLong(received.group(1)) == position) {
            receivedLast = Long.parseLong(received.group(2));
        } else if (response.status() == 200
                && position == 0
                && response.header("content-length").matches("\\d{1,18}")) {
            // A server may send the whole object if the range includes it.
            receivedLast = Long.parseLong(response.header("content-length")) - 1;
        } else {
            receivedLast = Long.MAX_VALUE;
        }
        if (receivedLast > last) {
            throw S3Exception.of(
                    response, S3Exception.NOT_S3, "the response is not the requested range");
        }
        if (receivedLast < last) {
            throw S3Exception.of(
                    response, "InvalidRange", "it has %s bytes".formatted(receivedLast + 1));
        }
        if (target.hasRemaining()) {
            throw new EOFException("the response does not have the length of its range");
        }
    }

    public void delete(String key) throws IOException {
        var request = signed("DELETE", urlOf(key), Map.of(), Signer.EMPTY_SHA256);
        var response = http.send(request, "DELETE", Payload.EMPTY, null);
        // Unlike S3, some servers report a missing object.
        if (response.status() != 404 || !S3Exception.of(response).code().equals("NoSuchKey")) {
            checked(response);
        }
    }

    /// @param afterKey "" to start at the first key
    /// @param continuationToken that of the previous response, or ""
    public S3Listing list(String prefix, String afterKey, String continuationToken, int limit)
            throws IOException {
        var query =
                new HashMap<>(
                        Map.of(
                                "list-type",
                                "2",
                                "encoding-type",
                                "url",
                                "max-keys",
                                Integer.toString(Math.min(limit, KEYS_PER_PAGE_MAX)),
                                "prefix",
                                prefix));
        if (!continuationToken.isEmpty()) {
            query.put("continuation-token", continuationToken);
        } else if (!afterKey.isEmpty()) {
            query.put("start-after", afterKey);
        }
        return S3Listing.of(
                checked(
                        http.send(
                                signed(
                                        "GET",
                                        urlOfBucket("?" + Signer.query(query)),
                                        Map.of(),
                                        Signer.EMPTY_SHA256),
                                "GET",
                                Payload.EMPTY,
                                null)));
    }

    /// For the servers that tests start. A node never creates its bucket.
    public void createBucket() throws IOException {
        checked(
                http.send(
                        signed("PUT", urlOfBucket(""), Map.of(), Signer.EMPTY_SHA256),
                        "PUT",
                        Payload.EMPTY,
                        null));
    }

    /// Makes the next request renew the access key. Returns false if the key cannot change.
    public boolean renewCredentials() {
        return credentials.renewSoon();
    }

    @Override
    public void close() {
        http.close();
    }

    private URI urlOf(String key) {
        return URI.create(config.bucketUrl() + "/" + Signer.encodePath(key));
    }

    private URI urlOfBucket(String query) {
        var url = config.bucketUrl();
        return URI.create(url + (url.getRawPath().isEmpty() ? "/" : "") + query);
    }

    private HttpRequest.Builder signed(
            String method, URI url, Map<String, String> headers, String payloadHash)
            throws CredentialsException {
        var request = HttpRequest.newBuilder(url).header("user-agent", "moldau");
        var key = credentials.get();
        Signer.sign(
                        method,
                        url,
                        headers,
                        payloadHash,
                        key,
                        config.region(),
                        Instant.ofEpochMilli(clock.wallMs()))
                .forEach(request::header);
        return request;
    }

    /// S3 reports an error in the body if it has already sent the status 200.
    private static Response checked(Response response) throws S3Exception {
        if (!response.isSuccess() || response.text().contains("<Error>")) {
            throw S3Exception.of(response);
        }
        return response;
    }
}
