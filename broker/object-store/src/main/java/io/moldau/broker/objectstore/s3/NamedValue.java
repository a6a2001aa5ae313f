package io.moldau.broker.objectstore.s3;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The value of a setting, a variable or a profile's property, with its name for messages.
record NamedValue(String name, String text) {
    /// A blank value counts as not set.
    static Optional<NamedValue> of(String name, @Nullable String text) {
        return text == null || text.isBlank()
                ? Optional.empty()
                : Optional.of(new NamedValue(name, text.strip()));
    }

    int number() {
        if (!text.matches("\\d{1,9}")) {
            throw invalid("must be a number");
        }
        return Integer.parseInt(text);
    }

    /// Returns a URL in the form that is signed: in lower case, and without a default port.
    URI endpoint() {
        try {
            var url = new URI(text.toLowerCase(Locale.ROOT).replaceFirst("/$", ""));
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
                "must be an HTTP or HTTPS URL without a login or a path, such as https://storage.example:9000");
    }

    IllegalArgumentException invalid(String rule) {
        return new IllegalArgumentException(name + " " + rule);
    }

    /// The value may be a secret.
    @Override
    public String toString() {
        return name;
    }
}
