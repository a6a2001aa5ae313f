package io.moldau.broker.records.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.text.CommaList;
import io.moldau.env.HttpUrl;
import java.net.URI;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The addresses of a schema registry and the credentials for it, from the settings that start with
/// `schema.registry.`.
///
/// @param urls tried in order; each ends with a slash
/// @param authorization the value of the `Authorization` header
/// @param tls null for the JVM's default
public record RegistryConfig(
        List<URI> urls, @Nullable String authorization, @Nullable RegistryTls tls) {
    public static final String URL = "schema.registry.url";

    private static final String PREFIX = "schema.registry.";
    private static final String USER_INFO = PREFIX + "basic.auth.user.info";
    private static final String TOKEN = PREFIX + "bearer.auth.token";

    /// Returns empty if no URL is set.
    ///
    /// @throws CodecException if a setting is invalid
    public static Optional<RegistryConfig> of(Map<String, String> settings) {
        // Before the list is split, because a password may contain a comma.
        if (settings.getOrDefault(URL, "").contains("@")) {
            throw new CodecException(
                    "The schema registry's URL must not contain a login; set %s to USER:PASSWORD."
                            .formatted(USER_INFO));
        }
        var urls =
                CommaList.items(settings.getOrDefault(URL, "")).stream()
                        .map(RegistryConfig::url)
                        .toList();
        return urls.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new RegistryConfig(
                                urls, authorization(settings), RegistryTls.of(settings)));
    }

    boolean namesContext() {
        return urls.stream().anyMatch(url -> url.getRawPath().matches(".*/contexts/[^/]+/"));
    }

    private static URI url(String text) {
        return HttpUrl.parse(text.endsWith("/") ? text : text + "/")
                .filter(url -> url.target().matches("[^?#]*"))
                .map(HttpUrl::toUri)
                .orElseThrow(() ->
                        new CodecException(
                                "%s is not the URL of a schema registry; write it like https://registry.example:8081."
                                        .formatted(CodecException.quote(text))));
    }

    /// Confluent's clients name these two without the prefix.
    private static @Nullable String authorization(Map<String, String> settings) {
        var userInfo =
                settings.getOrDefault(
                        USER_INFO, settings.get(USER_INFO.substring(PREFIX.length())));
        var token = settings.getOrDefault(TOKEN, settings.get(TOKEN.substring(PREFIX.length())));
        if (userInfo != null && token != null) {
            throw new CodecException("Set either %s or %s.".formatted(USER_INFO, TOKEN));
        }
        if (token != null && !token.strip().matches("[!-~]+")) {
            throw new CodecException("%s must be one word of ASCII characters.".formatted(TOKEN));
        }
        if (userInfo != null) {
            return "Basic " + Base64.getEncoder().encodeToString(userInfo.getBytes(UTF_8));
        }
        return token == null ? null : "Bearer " + token.strip();
    }

    /// Omits the credentials.
    @Override
    public String toString() {
        return urls.toString();
    }
}
