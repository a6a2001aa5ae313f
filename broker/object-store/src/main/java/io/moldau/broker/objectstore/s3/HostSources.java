package io.moldau.broker.objectstore.s3;

import io.moldau.broker.objectstore.s3.CredentialSource.Container;
import io.moldau.broker.objectstore.s3.CredentialSource.Fixed;
import io.moldau.broker.objectstore.s3.CredentialSource.Instance;
import java.net.URI;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// The sources of access keys that the node's host provides: its variables, its container and its
/// instance. A profile may name one of them as the caller that assumes a role.
@NullMarked
final class HostSources {
    static final String PROFILE = "credentials.profile";
    static final String METADATA = "instance.metadata.enable";
    private static final URI EC2_METADATA = URI.create("http://169.254.169.254");

    private final S3Settings settings;
    private final AwsEnvironment environment;

    HostSources(S3Settings settings, AwsEnvironment environment) {
        this.settings = settings;
        this.environment = environment;
    }

    /// Returns the source that a profile's `credential_source` names.
    CredentialSource named(NamedValue source) {
        return switch (source.text()) {
            case "Environment" ->
                    keyVariables()
                            .orElseThrow(() ->
                                    source.invalid(
                                            "needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"));
            case "EcsContainer" ->
                    container()
                            .orElseThrow(() ->
                                    source.invalid(
                                            "needs AWS_CONTAINER_CREDENTIALS_RELATIVE_URI or AWS_CONTAINER_CREDENTIALS_FULL_URI"));
            case "Ec2InstanceMetadata" -> {
                if (!settings.flag(METADATA).orElse(false)) {
                    throw source.invalid(
                            "needs %s=true and %s"
                                    .formatted(settings.name(METADATA), profileSetting()));
                }
                yield instance();
            }
            default ->
                    throw source.invalid(
                            "must be Environment, EcsContainer or Ec2InstanceMetadata");
        };
    }

    String profileSetting() {
        return settings.name(PROFILE);
    }

    CredentialSource instance() {
        return new Instance(
                settings.value("instance.metadata.endpoint")
                        .or(() ->
                                environment.value(
                                        "AWS_EC2_METADATA_SERVICE_ENDPOINT",
                                        "ec2_metadata_service_endpoint"))
                        .map(NamedValue::endpoint)
                        .orElse(EC2_METADATA));
    }

    Optional<CredentialSource> keyVariables() {
        var token = environment.variable("AWS_SESSION_TOKEN").map(NamedValue::text).orElse(null);
        return environment
                .variable("AWS_ACCESS_KEY_ID")
                .flatMap(id ->
                        environment
                                .variable("AWS_SECRET_ACCESS_KEY")
                                .map(secret ->
                                        Fixed.of(id.text(), secret.text(), token, id.name())));
    }

    Optional<CredentialSource> container() {
        return environment
                .variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI")
                .or(() -> environment.variable("AWS_CONTAINER_CREDENTIALS_FULL_URI"))
                .map(_ -> new Container());
    }
}
