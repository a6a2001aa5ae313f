package io.moldau.broker.objectstore.s3;

import io.moldau.env.HostNames;
import io.moldau.env.HttpUrl;
import java.net.URI;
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
        var url =
                HttpUrl.parse(text.toLowerCase(Locale.ROOT))
                        .filter(parsed -> parsed.login() == null && parsed.target().matches("/?"))
                        .orElseThrow(() ->
                                invalid(
                                        "must be an HTTP or HTTPS URL without a login or a path, such as https://storage.example:9000"));
        if (url.usesTls() && HostNames.hasUnderscore(url.host())) {
            throw invalid(
                    "cannot use HTTPS, because %s has an underscore, for which the client verifies no certificate. Give the server a name without one"
                            .formatted(url.host()));
        }
        int port = url.port() == url.defaultPort() ? -1 : url.port();
        return new HttpUrl(url.scheme(), null, url.host(), port, "").toUri();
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
