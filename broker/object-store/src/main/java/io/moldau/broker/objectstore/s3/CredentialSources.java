package io.moldau.broker.objectstore.s3;

import java.net.URI;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.stream.Collectors;

/// Selects the one source of access keys. Sources are never tried in turn, so a mistake cannot make
/// a node act under another identity.
final class CredentialSources {
    private static final String KEY_ID = "access.key.id";
    private static final String SECRET = "secret.access.key";
    private static final String FILE = "credentials.file";
    private static final String TOKEN_FILE = "web.identity.token.file";
    private static final String ROLE = "role.arn";
    private static final String METADATA = "instance.metadata.enable";

    private CredentialSources() {}

    static CredentialSource select(S3Settings settings, String region) {
        var sources = new LinkedHashMap<String, CredentialSource>();
        settings.text(SECRET).ifPresent(_ -> settings.required(KEY_ID, SECRET));
        settings.text(ROLE).ifPresent(_ -> settings.required(TOKEN_FILE, ROLE));
        settings.text(KEY_ID)
                .ifPresent(id ->
                        sources.put(
                                KEY_ID,
                                fixed(
                                        id,
                                        settings.required(SECRET, KEY_ID),
                                        settings.text("session.token"),
                                        S3Settings.PREFIX + KEY_ID)));
        settings.text(FILE)
                .ifPresent(file ->
                        sources.put(
                                FILE,
                                new CredentialsFile(
                                        Path.of(file),
                                        settings.text("credentials.profile").orElse("default"))));
        settings.text(TOKEN_FILE)
                .ifPresent(file ->
                        sources.put(
                                TOKEN_FILE,
                                new WebIdentity(
                                        stsEndpoint(settings, region),
                                        settings.required(ROLE, TOKEN_FILE),
                                        Path.of(file))));
        if (settings.flag(METADATA).orElse(false)) {
            sources.put(
                    METADATA,
                    new InstanceMetadata(
                            settings.endpoint("instance.metadata.endpoint")
                                    .orElse(InstanceMetadata.EC2_ENDPOINT)));
        }
        if (sources.size() > 1) {
            throw new IllegalArgumentException(
                    "Set only one source of credentials, not "
                            + sources.keySet().stream()
                                    .map(name -> S3Settings.PREFIX + name)
                                    .collect(Collectors.joining(" and ")));
        }
        return sources.isEmpty()
                ? fromEnvironment(settings, region)
                : sources.firstEntry().getValue();
    }

    private static CredentialSource fromEnvironment(S3Settings settings, String region) {
        var keyId = settings.variable("AWS_ACCESS_KEY_ID");
        var secret = settings.variable("AWS_SECRET_ACCESS_KEY");
        if (keyId.isPresent() && secret.isPresent()) {
            return fixed(
                    keyId.get(),
                    secret.get(),
                    settings.variable("AWS_SESSION_TOKEN"),
                    "AWS_ACCESS_KEY_ID");
        }
        var tokenFile = settings.variable("AWS_WEB_IDENTITY_TOKEN_FILE");
        var role = settings.variable("AWS_ROLE_ARN");
        if (tokenFile.isPresent() && role.isPresent()) {
            return new WebIdentity(
                    stsEndpoint(settings, region), role.get(), Path.of(tokenFile.get()));
        }
        throw new IllegalArgumentException(
                "The bucket of remote.storage.url needs credentials. Set %1$s%2$s and %1$s%3$s, or %1$s%4$s, or %1$s%5$s, or %1$s%6$s"
                        .formatted(S3Settings.PREFIX, KEY_ID, SECRET, FILE, TOKEN_FILE, METADATA));
    }

    private static CredentialSource fixed(
            String keyId, String secret, Optional<String> token, String origin) {
        var credentials = new Credentials(keyId, secret, token.orElse(""), Credentials.NEVER);
        if (!credentials.isWellFormed()) {
            throw new IllegalArgumentException(
                    origin
                            + " and its session token must consist of ASCII characters without spaces");
        }
        return new CredentialSource.Fixed(credentials, origin);
    }

    /// A token for another vendor's server is not sent to Amazon.
    private static URI stsEndpoint(S3Settings settings, String region) {
        return settings.endpoint("sts.endpoint")
                .or(() ->
                        settings.endpoint("endpoint")
                                .filter(url ->
                                        !url.getHost().matches(".*\\.amazonaws\\.com(\\.cn)?")))
                .orElseGet(() -> S3Config.amazonEndpoint("sts", region));
    }
}
