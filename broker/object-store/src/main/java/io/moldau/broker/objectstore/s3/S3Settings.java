package io.moldau.broker.objectstore.s3;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads the settings under `remote.storage.s3`, by the rest of their names. An empty value counts
/// as not set.
final class S3Settings {
    static final String PREFIX = "remote.storage.s3.";

    private final Map<String, String> settings;
    private final Map<String, String> environment;

    S3Settings(Map<String, String> settings, Map<String, String> environment) {
        this.settings = settings;
        this.environment = environment;
    }

    Optional<String> text(String name) {
        return nonBlank(settings.get(PREFIX + name));
    }

    Optional<String> variable(String name) {
        return nonBlank(environment.get(name));
    }

    /// Returns a setting that the setting `requiredBy` makes mandatory.
    String required(String name, String requiredBy) {
        return text(name)
                .orElseThrow(
                        () -> invalid(name, "must be set, because " + PREFIX + requiredBy + " is"));
    }

    Optional<Boolean> flag(String name) {
        return text(name)
                .map(value ->
                        switch (value.toLowerCase(Locale.ROOT)) {
                            case "true" -> true;
                            case "false" -> false;
                            default -> throw invalid(name, "must be true or false");
                        });
    }

    int number(String name, int defaultValue) {
        var value = text(name).orElse(Integer.toString(defaultValue));
        if (!value.matches("\\d{1,9}")) {
            throw invalid(name, "must be a number");
        }
        return Integer.parseInt(value);
    }

    /// Returns a URL in the form that is signed: in lower case, and without a default port.
    Optional<URI> endpoint(String name) {
        return text(name)
                .map(value -> {
                    try {
                        var url = new URI(value.toLowerCase(Locale.ROOT).replaceFirst("/$", ""));
                        if (url.toString().matches("https?://[^/@?#]+")
                                && url.getHost() != null
                                && url.getPort() <= 65_535) {
                            var defaultPort = url.getScheme().equals("https") ? ":443$" : ":80$";
                            return URI.create(url.toString().replaceFirst(defaultPort, ""));
                        }
                    } catch (URISyntaxException malformed) {
                        // Its message has the value, which may contain a password.
                    }
                    throw invalid(
                            name,
                            "must be an HTTP or HTTPS URL without a login or a path, such as https://storage.example:9000");
                });
    }

    static IllegalArgumentException invalid(String name, String rule) {
        return new IllegalArgumentException(PREFIX + name + " " + rule);
    }

    private static Optional<String> nonBlank(@Nullable String value) {
        return Optional.ofNullable(value).map(String::strip).filter(text -> !text.isEmpty());
    }
}
