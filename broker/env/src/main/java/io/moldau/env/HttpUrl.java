package io.moldau.env;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// An HTTP or HTTPS URL that a user has written. Its host may have an underscore, as the name of a
/// Compose service does. `URI` has no host or port for such a URL, and `java.net.http` rejects it.
///
/// @param scheme in lower case
/// @param login as written, so still percent-encoded
/// @param host with the brackets of an IPv6 address
/// @param writtenPort -1 if there is none
/// @param target the path, the query and the fragment; may be empty
@NullMarked
public record HttpUrl(
        String scheme, @Nullable String login, String host, int writtenPort, String target) {
    private static final int PORT_MAX = 65_535;
    private static final Pattern FORM =
            Pattern.compile(
                    "(?i)(https?)://(?:([^/?#]*)@)?(\\[[^\\]]+]|[\\w.-]+)(?::([0-9]{1,5})?)?([/?#].*)?");

    /// Returns empty if the text is not such a URL.
    public static Optional<HttpUrl> parse(String text) {
        var parts = FORM.matcher(text.strip());
        if (!parts.matches()) {
            return Optional.empty();
        }
        var url =
                new HttpUrl(
                        parts.group(1).toLowerCase(Locale.ROOT),
                        parts.group(2),
                        parts.group(3),
                        parts.group(4) == null ? -1 : Integer.parseInt(parts.group(4)),
                        Objects.requireNonNullElse(parts.group(5), ""));
        try {
            boolean hasHost = new URI(url.toString().replace('_', 'x')).getHost() != null;
            return hasHost && url.port() <= PORT_MAX ? Optional.of(url) : Optional.empty();
        } catch (URISyntaxException _) {
            return Optional.empty();
        }
    }

    /// @throws IllegalArgumentException if it is not such a URL
    public static HttpUrl of(URI url) {
        return of(url.toString());
    }

    /// @throws IllegalArgumentException if it is not such a URL
    public static HttpUrl of(String url) {
        return parse(url)
                .orElseThrow(() -> new IllegalArgumentException("it is not an HTTP or HTTPS URL"));
    }

    public boolean usesTls() {
        return scheme.equals("https");
    }

    public int port() {
        return writtenPort < 0 ? defaultPort() : writtenPort;
    }

    public int defaultPort() {
        return usesTls() ? 443 : 80;
    }

    /// Omits the login.
    public URI toUri() {
        return URI.create(toString());
    }

    /// Returns a connection that is not yet open, and follows no redirect.
    public HttpURLConnection connection() throws IOException {
        var connection = (HttpURLConnection) toUri().toURL().openConnection();
        connection.setInstanceFollowRedirects(false);
        if (connection instanceof HttpsURLConnection tls && HostNames.hasUnderscore(host)) {
            tls.setHostnameVerifier(HostNames::isNamed);
        }
        return connection;
    }

    /// Omits the login.
    @Override
    public String toString() {
        return scheme + "://" + host + (writtenPort < 0 ? "" : ":" + writtenPort) + target;
    }
}
