package io.moldau.broker.objectstore.s3;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/// The validated settings of a bucket.
public final class S3Config {
    public static final int TIMEOUT_MS_DEFAULT = 30_000;
    public static final int RETRIES_DEFAULT = 3;

    private final String bucket;
    private final String region;
    private final URI bucketUrl;
    private final Optional<SSLContext> tls;
    private final CredentialSource credentials;
    private final Map<String, String> encryptionHeaders;
    private final int timeoutMs;
    private final int retries;

    /// @param environment supplies the region and the credentials if no setting does
    /// @throws IllegalArgumentException if a setting is invalid; the message is for the operator
    public S3Config(String bucket, Map<String, String> values, Map<String, String> environment) {
        var settings = new S3Settings(values, environment);
        this.bucket = bucket;
        region = regionOf(settings);
        bucketUrl = bucketUrlOf(settings, bucket, region);
        tls = settings.text("ssl.ca.location").map(PrivateCa::sslContext);
        encryptionHeaders = encryptionHeadersOf(settings);
        credentials = CredentialSources.select(settings, region);
        timeoutMs = settings.number("request.timeout.ms", TIMEOUT_MS_DEFAULT);
        retries = settings.number("retries", RETRIES_DEFAULT);
    }

    public String bucket() {
        return bucket;
    }

    public String region() {
        return region;
    }

    /// Returns the URL to which a slash and a key are appended.
    public URI bucketUrl() {
        return bucketUrl;
    }

    public int retries() {
        return retries;
    }

    /// Says where the access key comes from.
    public String credentialsOrigin() {
        return credentials.origin();
    }

    Optional<SSLContext> tls() {
        return tls;
    }

    CredentialSource credentials() {
        return credentials;
    }

    Map<String, String> encryptionHeaders() {
        return encryptionHeaders;
    }

    int timeoutMs() {
        return timeoutMs;
    }

    static URI amazonEndpoint(String service, String region) {
        return URI.create(
                "https://%s.%s.amazonaws.com%s"
                        .formatted(service, region, region.startsWith("cn-") ? ".cn" : ""));
    }

    private static String regionOf(S3Settings settings) {
        var region =
                settings.text("region")
                        .or(() -> settings.variable("AWS_REGION"))
                        .or(() -> settings.variable("AWS_DEFAULT_REGION"))
                        .orElse("us-east-1");
        if (!region.matches("\\p{Alnum}+([-_]\\p{Alnum}+)*")
                || (region.contains("_") && settings.text("endpoint").isEmpty())) {
            throw S3Settings.invalid(
                    "region", "must be a name such as eu-central-1, not " + region);
        }
        return region;
    }

    private static URI bucketUrlOf(S3Settings settings, String bucket, String region) {
        var configured = settings.endpoint("endpoint");
        var endpoint = configured.orElseGet(() -> amazonEndpoint("s3", region));
        // A wildcard certificate does not match a name with a dot.
        boolean isHostLabel = bucket.matches("[a-z0-9-]+");
        if (settings.flag("path.style.access").orElse(configured.isPresent() || !isHostLabel)) {
            return URI.create(endpoint + "/" + bucket);
        }
        if (endpoint.getHost().matches("[\\d.]+|\\[.*")
                || !bucket.matches("[a-z0-9]+((-+|\\.)[a-z0-9]+)*")) {
            throw S3Settings.invalid(
                    "path.style.access",
                    "must be true, because %s.%s is not a host name"
                            .formatted(bucket, endpoint.getHost()));
        }
        return URI.create(endpoint.getScheme() + "://" + bucket + "." + endpoint.getRawAuthority());
    }

    private static Map<String, String> encryptionHeadersOf(S3Settings settings) {
        var type = settings.text("sse.type").orElse("");
        if (!List.of("", "AES256", "aws:kms", "aws:kms:dsse").contains(type)) {
            throw S3Settings.invalid(
                    "sse.type", "must be AES256, aws:kms or aws:kms:dsse, not " + type);
        }
        var keyId = settings.text("sse.kms.key.id");
        if (keyId.isEmpty()) {
            return type.isEmpty() ? Map.of() : Map.of("x-amz-server-side-encryption", type);
        }
        if (!type.startsWith("aws:kms")) {
            throw S3Settings.invalid(
                    "sse.type", "must be aws:kms or aws:kms:dsse, because a KMS key is set");
        }
        if (!keyId.get().matches("[!-~]+")) {
            throw S3Settings.invalid("sse.kms.key.id", "must be the id, alias or ARN of a key");
        }
        return Map.of(
                "x-amz-server-side-encryption",
                type,
                "x-amz-server-side-encryption-aws-kms-key-id",
                keyId.get());
    }
}
