package io.moldau.broker.objectstore.s3;

import static software.amazon.awssdk.profiles.ProfileProperty.AWS_ACCESS_KEY_ID;
import static software.amazon.awssdk.profiles.ProfileProperty.AWS_SECRET_ACCESS_KEY;
import static software.amazon.awssdk.profiles.ProfileProperty.AWS_SESSION_TOKEN;
import static software.amazon.awssdk.profiles.ProfileProperty.CREDENTIAL_PROCESS;
import static software.amazon.awssdk.profiles.ProfileProperty.CREDENTIAL_SOURCE;
import static software.amazon.awssdk.profiles.ProfileProperty.DURATION_SECONDS;
import static software.amazon.awssdk.profiles.ProfileProperty.EXTERNAL_ID;
import static software.amazon.awssdk.profiles.ProfileProperty.MFA_SERIAL;
import static software.amazon.awssdk.profiles.ProfileProperty.ROLE_ARN;
import static software.amazon.awssdk.profiles.ProfileProperty.ROLE_SESSION_NAME;
import static software.amazon.awssdk.profiles.ProfileProperty.SOURCE_PROFILE;
import static software.amazon.awssdk.profiles.ProfileProperty.WEB_IDENTITY_TOKEN_FILE;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/// The key of a profile. The files are read at each renewal.
///
/// The SDK's own provider for profiles is not used. It would call the instance metadata service
/// without the setting, and STS without the store's endpoint, CA and deadlines.
final class ProfileSource implements CredentialSource {
    /// The properties with which a profile names an identity, including unsupported ones.
    static final List<String> IDENTITY =
            List.of(
                    AWS_ACCESS_KEY_ID,
                    ROLE_ARN,
                    CREDENTIAL_PROCESS,
                    "sso_role_name",
                    "login_session");

    private final SharedProfile selected;
    private final HostSources sources;

    ProfileSource(SharedProfile selected, HostSources sources) {
        this.selected = selected;
        this.sources = sources;
    }

    @Override
    public AwsCredentials fetch(KeyIssuers issuers) throws CredentialsException {
        return resolve().fetch(issuers);
    }

    @Override
    public String origin() {
        return current().map(CredentialSource::origin).orElseGet(selected::toString);
    }

    /// Returns the source that the files name now; empty if they are unusable.
    Optional<CredentialSource> current() {
        try {
            return Optional.of(resolve());
        } catch (CredentialsException reportedByRequests) {
            return Optional.empty();
        }
    }

    private CredentialSource resolve() throws CredentialsException {
        try {
            return resolve(selected, new HashSet<>());
        } catch (IllegalArgumentException invalid) {
            throw new CredentialsException(invalid.getMessage(), false);
        }
    }

    private CredentialSource resolve(SharedProfile profile, Set<String> visited)
            throws CredentialsException {
        if (!visited.add(profile.name())) {
            throw new IllegalArgumentException(
                    "The source_profile of %s leads back to it. Correct it".formatted(profile));
        }
        var properties = profile.properties();
        // As in the AWS CLI, the key of a source profile takes precedence over its role.
        if (visited.size() > 1 && properties.containsKey(AWS_ACCESS_KEY_ID)) {
            return key(profile, properties);
        }
        if (!properties.containsKey(ROLE_ARN)) {
            return withoutRole(profile, properties);
        }
        if (properties.containsKey(MFA_SERIAL)) {
            throw new IllegalArgumentException(
                    "%s has mfa_serial, but a node cannot enter a code. Use a role without MFA"
                            .formatted(profile));
        }
        var role =
                new Role(
                        properties.get(ROLE_ARN),
                        properties.getOrDefault(ROLE_SESSION_NAME, Role.SESSION_NAME_DEFAULT),
                        properties.get(EXTERNAL_ID),
                        NamedValue.of(
                                        "duration_seconds of " + profile,
                                        properties.get(DURATION_SECONDS))
                                .map(NamedValue::number)
                                .orElse(null));
        if (properties.containsKey(WEB_IDENTITY_TOKEN_FILE)) {
            return new WebIdentity(
                    role,
                    Path.of(properties.get(WEB_IDENTITY_TOKEN_FILE)),
                    "web_identity_token_file of " + profile);
        }
        if (properties.containsKey(CREDENTIAL_SOURCE)) {
            return new AssumedRole(
                    role,
                    sources.named(
                            new NamedValue(
                                    "credential_source of " + profile,
                                    properties.get(CREDENTIAL_SOURCE))));
        }
        var caller = properties.getOrDefault(SOURCE_PROFILE, profile.name());
        return new AssumedRole(
                role,
                caller.equals(profile.name())
                        ? withoutRole(profile, properties)
                        : resolve(profile.withName(caller), visited));
    }

    private CredentialSource withoutRole(SharedProfile profile, Map<String, String> properties) {
        return properties.containsKey(CREDENTIAL_PROCESS)
                        && !properties.containsKey(AWS_ACCESS_KEY_ID)
                ? new Program(
                        properties.get(CREDENTIAL_PROCESS), "the credential_process of " + profile)
                : key(profile, properties);
    }

    private CredentialSource key(SharedProfile profile, Map<String, String> properties) {
        if (!properties.containsKey(AWS_ACCESS_KEY_ID)
                || !properties.containsKey(AWS_SECRET_ACCESS_KEY)) {
            throw new IllegalArgumentException(
                    "%s has no section [%s] with aws_access_key_id and aws_secret_access_key, with role_arn or with credential_process. Add it, or set %s"
                            .formatted(profile.files(), profile.name(), sources.profileSetting()));
        }
        return Fixed.of(
                properties.get(AWS_ACCESS_KEY_ID),
                properties.get(AWS_SECRET_ACCESS_KEY),
                properties.get(AWS_SESSION_TOKEN),
                profile.toString());
    }
}
