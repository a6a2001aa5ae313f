package io.moldau.broker.objectstore.s3;

import io.moldau.broker.objectstore.s3.SdkTransport.ObjectBytes;
import io.moldau.env.Clock;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.endpoints.Endpoint;
import software.amazon.awssdk.endpoints.EndpointUrl;
import software.amazon.awssdk.http.auth.aws.scheme.AwsV4AuthScheme;
import software.amazon.awssdk.http.auth.spi.scheme.AuthSchemeOption;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.DeletedObject;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;

/// Makes single attempts of requests to one bucket. The first request creates the SDK's client.
/// Thread-safe.
///
/// A method throws [S3Exception] for a response, [CredentialsException] if it has no key to sign
/// with, and another `IOException` if the network fails.
public final class BucketClient implements AutoCloseable {
    /// The most keys of one listing or one deletion.
    public static final int KEYS_MAX = 1_000;

    private static final String CONTENT_TYPE = "application/octet-stream";
    private static final Pattern CONTENT_RANGE =
            Pattern.compile("bytes (\\d{1,18})-(\\d{1,18})/(\\d{1,18}|\\*)");

    private final S3Config config;
    private final Clock clock;
    private final HttpTransport http;
    private final KeyIssuers issuers;
    private final CredentialCache credentials;
    private @Nullable S3Client sdk;
    private boolean isClosed;

    /// @param clock dates the signatures and the keys
    public BucketClient(S3Config config, Clock clock) {
        this.config = config;
        this.clock = clock;
        http = new HttpTransport(config.tls(), config.proxies(), config.timeoutMs());
        issuers = new KeyIssuers(config.sts(), config.timeoutMs(), http);
        credentials = new CredentialCache(config.credentials(), issuers, clock);
    }

    public void put(String key, Upload upload) throws IOException {
        var placeholder =
                RequestBody.fromContentProvider(
                        InputStream::nullInputStream, upload.payload().sizeBytes(), CONTENT_TYPE);
        var response =
                transfer(
                        new ObjectBytes(upload.payload(), null),
                        (s3, options) ->
                                s3.putObject(
                                        request ->
                                                request.overrideConfiguration(options)
                                                        .bucket(config.bucket())
                                                        .key(key)
                                                        .contentMD5(upload.md5())
                                                        .serverSideEncryption(config.encryption())
                                                        .ssekmsKeyId(config.kmsKeyId()),
                                        placeholder));
        if (response.eTag() == null) {
            throw S3Exception.notS3("the response has no ETag");
        }
    }

    /// Fills `target`, which must have bytes remaining.
    public void get(String key, long position, ByteBuffer target) throws IOException {
        long last = position + target.remaining() - 1;
        var request =
                GetObjectRequest.builder()
                        .bucket(config.bucket())
                        .key(key)
                        .range("bytes=%s-%s".formatted(position, last));
        var response =
                transfer(
                        new ObjectBytes(Payload.EMPTY, target),
                        (s3, options) ->
                                s3.getObject(
                                        request.overrideConfiguration(options).build(),
                                        (headers, _) -> headers));
        var received =
                CONTENT_RANGE.matcher(Objects.requireNonNullElse(response.contentRange(), ""));
        long receivedLast;
        if (received.matches() && Long.parseLong(received.group(1)) == position) {
            receivedLast = Long.parseLong(received.group(2));
        } else if (response.sdkHttpResponse().statusCode() == 200
                && position == 0
                && response.contentLength() != null) {
            // A server may send the whole object if the range includes it.
            receivedLast = response.contentLength() - 1;
        } else {
            receivedLast = Long.MAX_VALUE;
        }
        if (receivedLast > last) {
            throw S3Exception.notS3("the response is not the requested range");
        }
        if (receivedLast < last) {
            throw S3Exception.shortObject(receivedLast + 1);
        }
        if (target.hasRemaining()) {
            throw new EOFException("the response does not have the length of its range");
        }
    }

    public void delete(String key) throws IOException {
        try {
            call((s3, options) ->
                    s3.deleteObject(request ->
                            request.overrideConfiguration(options)
                                    .bucket(config.bucket())
                                    .key(key)));
        } catch (S3Exception e) {
            // Unlike S3, some servers report a missing object.
            if (e.status() != 404 || !e.code().equals("NoSuchKey")) {
                throw e;
            }
        }
    }

    /// Returns the keys whose deletion the server has confirmed.
    public Set<String> deleteAll(List<String> keys) throws IOException {
        var objects =
                keys.stream().map(key -> ObjectIdentifier.builder().key(key).build()).toList();
        var response =
                call((s3, options) ->
                        s3.deleteObjects(request ->
                                request.overrideConfiguration(options)
                                        .bucket(config.bucket())
                                        .delete(batch -> batch.objects(objects))));
        return response.deleted().stream().map(DeletedObject::key).collect(Collectors.toSet());
    }

    /// @param afterKey "" to start at the first key
    /// @param continuationToken that of the previous response, or ""
    public S3Listing list(String prefix, String afterKey, String continuationToken, int limit)
            throws IOException {
        boolean hasStart = continuationToken.isEmpty() && !afterKey.isEmpty();
        return list(
                prefix,
                continuationToken,
                ListObjectsV2Request.builder()
                        .maxKeys(limit)
                        .startAfter(hasStart ? afterKey : null));
    }

    public S3Listing listDirectories(String prefix, String continuationToken) throws IOException {
        return list(
                prefix,
                continuationToken,
                ListObjectsV2Request.builder().maxKeys(KEYS_MAX).delimiter("/"));
    }

    private S3Listing list(
            String prefix, String continuationToken, ListObjectsV2Request.Builder request)
            throws IOException {
        request.bucket(config.bucket())
                .encodingType(EncodingType.URL)
                .prefix(prefix)
                .continuationToken(continuationToken.isEmpty() ? null : continuationToken);
        return S3Listing.of(
                call((s3, options) ->
                        s3.listObjectsV2(request.overrideConfiguration(options).build())));
    }

    /// Makes the next request renew the access key. Returns false if the key cannot change.
    public boolean renewCredentials() {
        return credentials.renewSoon();
    }

    @Override
    public void close() {
        http.close();
        issuers.close();
        synchronized (this) {
            isClosed = true;
            if (sdk != null) {
                sdk.close();
            }
        }
    }

    private <T> T transfer(
            ObjectBytes bytes, BiFunction<S3Client, AwsRequestOverrideConfiguration, T> request)
            throws IOException {
        return call((s3, options) ->
                ScopedValue.where(SdkTransport.OBJECT, bytes)
                        .call(() -> request.apply(s3, options)));
    }

    private <T> T call(BiFunction<S3Client, AwsRequestOverrideConfiguration, T> request)
            throws IOException {
        var options =
                AwsRequestOverrideConfiguration.builder()
                        .credentialsProvider(StaticCredentialsProvider.create(credentials.get()))
                        .build();
        try {
            return request.apply(sdk(), options);
        } catch (SdkException | IllegalArgumentException | UnderscoreHosts.UnknownException e) {
            throw SdkFailures.translate(e);
        }
    }

    private Endpoint endpoint() {
        var url = http.resolve(config.bucketUrl());
        return Endpoint.builder().endpointUrl(EndpointUrl.fromUri(url)).build();
    }

    private synchronized S3Client sdk() throws IOException {
        if (isClosed) {
            throw new InterruptedIOException("the store is closed");
        }
        if (sdk == null) {
            var schemes =
                    List.of(AuthSchemeOption.builder().schemeId(AwsV4AuthScheme.SCHEME_ID).build());
            sdk =
                    SdkClients.configure(
                                    S3Client.builder(),
                                    http.resolve(config.endpoint()),
                                    config.region(),
                                    http)
                            .endpointProvider(_ -> CompletableFuture.completedFuture(endpoint()))
                            .credentialsProvider(AnonymousCredentialsProvider.create())
                            .authSchemeProvider(_ -> schemes)
                            .putAuthScheme(new RequestSigning(config.region(), clock))
                            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                            .addPlugin(LegacyMd5Plugin.create())
                            .serviceConfiguration(options ->
                                    options.chunkedEncodingEnabled(false)
                                            .expectContinueEnabled(false))
                            .build();
        }
        return sdk;
    }
}
