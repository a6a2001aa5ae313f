package io.moldau.broker.objectstore.s3;

import io.moldau.env.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.concurrent.CompletableFuture;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.auth.aws.scheme.AwsV4AuthScheme;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.AsyncSignRequest;
import software.amazon.awssdk.http.auth.spi.signer.AsyncSignedRequest;
import software.amazon.awssdk.http.auth.spi.signer.SignRequest;
import software.amazon.awssdk.http.auth.spi.signer.SignedRequest;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.identity.spi.IdentityProvider;
import software.amazon.awssdk.identity.spi.IdentityProviders;

/// Calls the SDK's signer with the options that every compatible server accepts: no chunked
/// encoding, and no checksum besides `Content-MD5`. The signature of an upload covers that header
/// instead of the payload, which the SDK would hash again for an endpoint without TLS.
record RequestSigning(String region, Clock clock) implements AwsV4AuthScheme, AwsV4HttpSigner {
    private static final AwsV4HttpSigner SIGNER = AwsV4HttpSigner.create();

    @Override
    public String schemeId() {
        return SCHEME_ID;
    }

    @Override
    public IdentityProvider<AwsCredentialsIdentity> identityProvider(IdentityProviders providers) {
        return providers.identityProvider(AwsCredentialsIdentity.class);
    }

    @Override
    public AwsV4HttpSigner signer() {
        return this;
    }

    @Override
    public SignedRequest sign(SignRequest<? extends AwsCredentialsIdentity> request) {
        boolean signsPayload = request.request().method() != SdkHttpMethod.PUT;
        return SIGNER.sign(options ->
                options.identity(request.identity())
                        .request(
                                request.request().toBuilder()
                                        .removeHeader("x-amz-sdk-checksum-algorithm")
                                        .build())
                        .payload(signsPayload ? request.payload().orElse(null) : null)
                        .putProperty(PAYLOAD_SIGNING_ENABLED, signsPayload)
                        .putProperty(SERVICE_SIGNING_NAME, "s3")
                        .putProperty(REGION_NAME, region)
                        .putProperty(DOUBLE_URL_ENCODE, false)
                        .putProperty(NORMALIZE_PATH, false)
                        .putProperty(
                                SIGNING_CLOCK,
                                java.time.Clock.fixed(
                                        Instant.ofEpochMilli(clock.wallMs()), ZoneOffset.UTC)));
    }

    @Override
    public CompletableFuture<AsyncSignedRequest> signAsync(
            AsyncSignRequest<? extends AwsCredentialsIdentity> request) {
        throw new UnsupportedOperationException("only the blocking client is used");
    }
}
