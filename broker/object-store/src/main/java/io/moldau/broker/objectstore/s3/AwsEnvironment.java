package io.moldau.broker.objectstore.s3;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.profiles.ProfileProperty;

/// What AWS's variables and shared profile files say about a bucket that its settings leave open.
///
/// The SDK would read them from the process by itself. It is given the results instead, so that a
/// store can ignore them, and a message can name where a value comes from.
final class AwsEnvironment {
    private final S3Settings settings;
    private final Map<String, String> variables;
    private @Nullable Map<String, String> profile;

    AwsEnvironment(S3Settings settings, Map<String, String> variables) {
        this.settings = settings;
        this.variables = variables;
    }

    AwsEnvironment withoutEndpointVariables() {
        var others = new HashMap<>(variables);
        others.keySet().removeIf(name -> name.startsWith("AWS_ENDPOINT_URL"));
        return new AwsEnvironment(settings, others);
    }

    Optional<NamedValue> variable(String name) {
        return NamedValue.of(name, variables.get(name));
    }

    /// Returns a variable, or else the profile's property with the same meaning.
    Optional<NamedValue> value(String variable, String property) {
        return variable(variable).or(() -> property(property));
    }

    Optional<NamedValue> property(String name) {
        return NamedValue.of(
                "%s of the profile %s".formatted(name, profileName()), profile().get(name));
    }

    boolean isTrue(String variable, String property) {
        return value(variable, property)
                .filter(flag -> flag.text().equalsIgnoreCase("true"))
                .isPresent();
    }

    /// Returns the endpoint that is configured for only one service, `s3` or `sts`.
    Optional<NamedValue> serviceEndpoint(String service) {
        return variable("AWS_ENDPOINT_URL_" + service.toUpperCase(Locale.ROOT))
                .or(() ->
                        variable("AWS_ENDPOINT_URL").isPresent()
                                ? Optional.empty()
                                : property(service + "." + ProfileProperty.ENDPOINT_URL))
                .filter(_ -> hasEndpoints());
    }

    Optional<NamedValue> commonEndpoint() {
        return value("AWS_ENDPOINT_URL", ProfileProperty.ENDPOINT_URL).filter(_ -> hasEndpoints());
    }

    private boolean hasEndpoints() {
        return !isTrue(
                "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS",
                ProfileProperty.IGNORE_CONFIGURED_ENDPOINT_URLS);
    }

    /// Returns the selected profile. A credentials file of the settings replaces the shared files.
    SharedProfile sharedProfile() {
        var file = settings.text("credentials.file");
        if (file.isPresent()) {
            return new SharedProfile(
                    profileName(), Path.of(file.get()), null, settings.name("credentials.file"));
        }
        return new SharedProfile(
                profileName(),
                sharedFile("AWS_SHARED_CREDENTIALS_FILE", "credentials"),
                sharedFile("AWS_CONFIG_FILE", "config"),
                "AWS_SHARED_CREDENTIALS_FILE and AWS_CONFIG_FILE");
    }

    boolean hasProfileWith(List<String> properties) {
        return properties.stream().anyMatch(profile()::containsKey);
    }

    private String profileName() {
        return settings.text("credentials.profile")
                .or(() ->
                        variable("AWS_PROFILE")
                                .filter(_ -> settings.text("credentials.file").isEmpty())
                                .map(NamedValue::text))
                .orElse("default");
    }

    private @Nullable Path sharedFile(String variable, String name) {
        var home = variable("HOME").map(NamedValue::text);
        return variable(variable)
                .map(path ->
                        path.text().startsWith("~/") && home.isPresent()
                                ? Path.of(home.get(), path.text().substring(2))
                                : Path.of(path.text()))
                .or(() -> home.map(directory -> Path.of(directory, ".aws", name)))
                .filter(Files::isReadable)
                .orElse(null);
    }

    private Map<String, String> profile() {
        if (profile == null) {
            try {
                profile = sharedProfile().properties();
            } catch (IOException e) {
                if (settings.text("credentials.file").isEmpty()) {
                    throw new IllegalArgumentException(e.getMessage(), e);
                }
                // That file may appear later. Until then, each request reports it.
                profile = Map.of();
            }
        }
        return profile;
    }
}
