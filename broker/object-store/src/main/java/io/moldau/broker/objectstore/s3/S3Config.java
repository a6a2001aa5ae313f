package io.moldau.broker.objectstore.s3;

import io.moldau.env.HostNames;
import io.moldau.env.HttpUrl;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.profiles.ProfileProperty;

/// The validated settings of a bucket, completed from AWS's variables and profile files.
public final class S3Config {
    private static final int TIMEOUT_MS_DEFAULT = 30_000;
    private static final int RETRIES_DEFAULT = 3;
    private static final int RETRIES_MAX = 100;

    private final String bucket;
    private final S3Settings settings;
    private final String region;
    private final URI endpoint;
    private final URI bucketUrl;
    private final URI stsEndpoint;
    private final Proxies proxies;
    private final Optional<SSLContext> tls;
    private final CredentialSource credentials;
    private final @Nullable String encryption;
    private final @Nullable String kmsKeyId;
    private final int timeoutMs;
    private final int retries;

    private S3Config(
            String bucket,
            S3Settings settings,
            Map<String, String> variables,
            boolean isSeparate,
            @Nullable S3Settings ownStore) {
        this.bucket = bucket;
        this.settings = settings;
        var environment = new AwsEnvironment(settings, variables);
        boolean namesProfile =
                settings.text("credentials.file")
                        .or(() -> settings.text("credentials.profile"))
                        .isPresent();
        var endpoints =
                new Endpoints(
                        settings,
                        isSeparate ? environment.withoutEndpointVariables() : environment,
                        !isSeparate || namesProfile);
        region = endpoints.region();
        endpoint = endpoints.s3();
        bucketUrl = endpoints.bucketUrl(bucket);
        stsEndpoint = endpoints.sts();
        proxies = new Proxies(environment);
        List.of(bucketUrl, stsEndpoint).forEach(this::checkProxy);
        tls =
                settings.value("ssl.ca.location")
                        .or(() ->
                                environment
                                        .value("AWS_CA_BUNDLE", "ca_bundle")
                                        .filter(_ -> usesTls()))
                        .map(PrivateCa::sslContext);
        encryption = settings.text("sse.type").orElse(null);
        kmsKeyId = settings.text("sse.kms.key.id").orElse(null);
        checkEncryption();
        var sources = new CredentialSources(settings, environment);
        credentials =
                sources.fromSettings()
                        .or(() -> {
                            if (isSeparate && hasKeyOfOtherServer(variables, ownStore, endpoints)) {
                                throw sources.missing(
                                        "Those of the environment are for another server. ");
                            }
                            return sources.fromEnvironment();
                        })
                        .orElseThrow(() -> sources.missing(""));
        timeoutMs =
                settings.value("request.timeout.ms")
                        .map(NamedValue::number)
                        .orElse(TIMEOUT_MS_DEFAULT);
        retries =
                settings.value("retries")
                        .map(NamedValue::number)
                        .or(() ->
                                environment
                                        .value("AWS_MAX_ATTEMPTS", ProfileProperty.MAX_ATTEMPTS)
                                        .map(attempts ->
                                                Math.clamp(attempts.number() - 1L, 0, RETRIES_MAX)))
                        .orElse(RETRIES_DEFAULT);
    }

    /// For the cluster's own store, and for a store that shares its settings.
    ///
    /// @throws IllegalArgumentException if a setting is invalid; the message is for the operator
    public static S3Config of(String bucket, S3Settings settings, Map<String, String> variables) {
        return new S3Config(bucket, settings, variables, false, null);
    }

    /// For a store with its own family of settings. It takes no endpoint from the environment, and
    /// no key that is meant for another server.
    ///
    /// @param ownStore the settings of the cluster's own bucket; null if it has none
    public static S3Config separate(
            String bucket,
            S3Settings settings,
            Map<String, String> variables,
            @Nullable S3Settings ownStore) {
        return new S3Config(bucket, settings, variables, true, ownStore);
    }

    /// The environment's key is for the cluster's own bucket if that uses it, and otherwise for the
    /// environment's endpoint if there is one.
    private static boolean hasKeyOfOtherServer(
            Map<String, String> variables, @Nullable S3Settings ownStore, Endpoints target) {
        boolean isOwn =
                ownStore != null
                        && new CredentialSources(ownStore, new AwsEnvironment(ownStore, variables))
                                .fromSettings()
                                .isEmpty();
        var user = isOwn ? ownStore : new S3Settings("", "", Map.of());
        var server = new Endpoints(user, new AwsEnvironment(user, variables), true).otherVendor();
        return (isOwn || server.isPresent()) && !server.equals(target.otherVendor());
    }

    private void checkProxy(URI url) {
        var host = HttpUrl.of(url).host();
        if (proxies.of(url).isPresent() && HostNames.hasUnderscore(host)) {
            throw settings.invalid(
                    "endpoint",
                    "cannot be reached through a proxy, because %s has an underscore. Add it to NO_PROXY"
                            .formatted(host));
        }
    }

    private boolean usesTls() {
        return bucketUrl.getScheme().equals("https") || stsEndpoint.getScheme().equals("https");
    }

    private void checkEncryption() {
        if (encryption != null
                && !List.of("AES256", "aws:kms", "aws:kms:dsse").contains(encryption)) {
            throw settings.invalid(
                    "sse.type", "must be AES256, aws:kms or aws:kms:dsse, not " + encryption);
        }
        if (kmsKeyId != null && (encryption == null || !encryption.startsWith("aws:kms"))) {
            throw settings.invalid(
                    "sse.type", "must be aws:kms or aws:kms:dsse, because a KMS key is set");
        }
        if (kmsKeyId != null && !kmsKeyId.matches("[!-~]+")) {
            throw settings.invalid("sse.kms.key.id", "must be the id, alias or ARN of a key");
        }
    }

    /// Says where the requests go and under which identity. It has no secret.
    public String access() {
        var source =
                credentials instanceof ProfileSource profile
                        ? profile.current().orElse(profile)
                        : credentials;
        boolean usesSts =
                source instanceof CredentialSource.WebIdentity
                        || source instanceof CredentialSource.AssumedRole;
        return "%s in the region %s, with the access key from %s%s"
                .formatted(
                        route(bucketUrl),
                        region,
                        source.origin(),
                        usesSts ? " at " + route(stsEndpoint) : "");
    }

    private String route(URI url) {
        return url + throughProxy(url);
    }

    /// Returns the words that name the proxy of the bucket, or "".
    public String throughProxy() {
        return throughProxy(bucketUrl);
    }

    private String throughProxy(URI url) {
        return proxies.hostFor(url).map(host -> " through the proxy " + host).orElse("");
    }

    public String bucket() {
        return bucket;
    }

    public S3Settings settings() {
        return settings;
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

    public int timeoutMs() {
        return timeoutMs;
    }

    /// Says where the access key comes from.
    public String credentialsOrigin() {
        return credentials.origin();
    }

    URI endpoint() {
        return endpoint;
    }

    KeyIssuers.Sts sts() {
        return new KeyIssuers.Sts(stsEndpoint, region, settings.name("sts.endpoint"));
    }

    Proxies proxies() {
        return proxies;
    }

    Optional<SSLContext> tls() {
        return tls;
    }

    CredentialSource credentials() {
        return credentials;
    }

    @Nullable String encryption() {
        return encryption;
    }

    @Nullable String kmsKeyId() {
        return kmsKeyId;
    }
}
