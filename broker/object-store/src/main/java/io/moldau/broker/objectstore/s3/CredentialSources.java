package io.moldau.broker.objectstore.s3;

import static io.moldau.broker.objectstore.s3.HostSources.METADATA;
import static io.moldau.broker.objectstore.s3.HostSources.PROFILE;

import io.moldau.broker.objectstore.s3.CredentialSource.Fixed;
import io.moldau.broker.objectstore.s3.CredentialSource.WebIdentity;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.stream.Collectors;

/// Selects the one source of access keys, in the order of the SDK's default chain. Unlike that
/// chain, it never tries another source after a failure, so a mistake cannot make a node act under
/// another identity, and it does not end at the instance metadata service.
final class CredentialSources {
    private static final String KEY_ID = "access.key.id";
    private static final String SECRET = "secret.access.key";
    private static final String FILE = "credentials.file";
    private static final String TOKEN_FILE = "web.identity.token.file";
    private static final String ROLE = "role.arn";

    private final S3Settings settings;
    private final AwsEnvironment environment;
    private final HostSources host;

    CredentialSources(S3Settings settings, AwsEnvironment environment) {
        this.settings = settings;
        this.environment = environment;
        this.host = new HostSources(settings, environment);
    }

    /// Returns the source that the settings name.
    Optional<CredentialSource> fromSettings() {
        var sources = new LinkedHashMap<String, CredentialSource>();
        settings.text(SECRET).ifPresent(_ -> settings.required(KEY_ID, SECRET));
        settings.text(ROLE).ifPresent(_ -> settings.required(TOKEN_FILE, ROLE));
        settings.text(KEY_ID)
                .ifPresent(id ->
                        sources.put(
                                KEY_ID,
                                Fixed.of(
                                        id,
                                        settings.required(SECRET, KEY_ID),
                                        settings.text("session.token").orElse(null),
                                        settings.name(KEY_ID))));
        settings.text(TOKEN_FILE)
                .ifPresent(file ->
                        sources.put(
                                TOKEN_FILE,
                                new WebIdentity(
                                        new Role(
                                                settings.required(ROLE, TOKEN_FILE),
                                                Role.SESSION_NAME_DEFAULT),
                                        Path.of(file),
                                        settings.name(TOKEN_FILE))));
        boolean namesProfile = settings.text(PROFILE).isPresent() && sources.isEmpty();
        if (settings.text(FILE).isPresent() || namesProfile) {
            sources.put(settings.text(FILE).isPresent() ? FILE : PROFILE, profile());
        }
        // A profile's role may be assumed with the instance's key.
        boolean isForProfile =
                (sources.containsKey(FILE) || namesProfile)
                        && environment.property("credential_source").isPresent();
        if (settings.flag(METADATA).orElse(false) && !isForProfile) {
            sources.put(METADATA, host.instance());
        }
        if (sources.size() > 1) {
            throw new IllegalArgumentException(
                    "Set only one source of credentials, not "
                            + sources.keySet().stream()
                                    .map(settings::name)
                                    .collect(Collectors.joining(" and ")));
        }
        return sources.values().stream().findFirst();
    }

    /// Returns the source that the variables or the shared files name.
    Optional<CredentialSource> fromEnvironment() {
        return host.keyVariables()
                .or(this::tokenVariables)
                .or(() ->
                        environment.variable("AWS_PROFILE").isPresent()
                                        || environment.hasProfileWith(ProfileSource.IDENTITY)
                                ? Optional.of(profile())
                                : Optional.empty())
                .or(host::container);
    }

    /// @param reason empty, or a sentence that says why the environment's key is not used
    IllegalArgumentException missing(String reason) {
        return new IllegalArgumentException(
                "The bucket of %s needs credentials. %sSet %s and %s, or %s, or %s, or %s"
                        .formatted(
                                settings.urlName(),
                                reason,
                                settings.name(KEY_ID),
                                settings.name(SECRET),
                                settings.name(FILE),
                                settings.name(TOKEN_FILE),
                                settings.name(METADATA)));
    }

    private CredentialSource profile() {
        return new ProfileSource(environment.sharedProfile(), host);
    }

    private Optional<CredentialSource> tokenVariables() {
        var session =
                environment
                        .variable("AWS_ROLE_SESSION_NAME")
                        .map(NamedValue::text)
                        .orElse(Role.SESSION_NAME_DEFAULT);
        return environment
                .variable("AWS_WEB_IDENTITY_TOKEN_FILE")
                .flatMap(file ->
                        environment
                                .variable("AWS_ROLE_ARN")
                                .map(arn ->
                                        new WebIdentity(
                                                new Role(arn.text(), session),
                                                Path.of(file.text()),
                                                file.name())));
    }
}
