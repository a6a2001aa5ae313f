package io.moldau.broker.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Serves the static files of the web console from the class path.
///
/// The files contain no data of the cluster, so they need no authentication. They are read for each
/// request, so that a console that is not in use occupies no memory.
public final class ConsoleFiles {
    private static final Pattern PATH = Pattern.compile("[a-z]+/[A-Za-z-]+\\.([a-z]+)");
    private static final Pattern IMPORT_MAP =
            Pattern.compile("<script type=\"importmap\">(.*)</script>");

    private static final Map<String, String> CONTENT_TYPES =
            Map.of(
                    "js", "text/javascript; charset=utf-8",
                    "css", "text/css; charset=utf-8",
                    "svg", "image/svg+xml",
                    "txt", "text/plain; charset=utf-8");

    private static final String DENY_ALL =
            "default-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    /// Allows only the console's own files and its import map. With Trusted Types, the browser
    /// rejects every attempt to turn a string into markup or code.
    private static final String PAGE_POLICY =
            DENY_ALL
                    + "; script-src 'self' 'sha256-%s'; style-src 'self'; img-src 'self'; connect-src 'self'; require-trusted-types-for 'script'; trusted-types 'none'";

    private ConsoleFiles() {}

    public static List<Route> routes() {
        return List.of(
                Route.unrestricted("/", _ -> page()),
                Route.unrestricted(
                        "/console/{directory}/{file}",
                        request ->
                                file(
                                        request.parameter("directory")
                                                + "/"
                                                + request.parameter("file"))));
    }

    private static AdminResponse page() {
        var content = read("index.html");
        var importMap = IMPORT_MAP.matcher(content == null ? "" : new String(content, UTF_8));
        if (content == null || !importMap.find()) {
            throw new IllegalStateException("the executable does not contain the console");
        }
        return response(
                "text/html; charset=utf-8",
                content,
                PAGE_POLICY.formatted(sha256(importMap.group(1))));
    }

    private static AdminResponse file(String path) {
        var name = PATH.matcher(path);
        var contentType = name.matches() ? CONTENT_TYPES.get(name.group(1)) : null;
        var content = contentType == null ? null : read(path);
        return content == null
                ? AdminResponse.line(404, "The console has no such file.")
                : response(contentType, content, DENY_ALL);
    }

    /// The files are not cached, so that a page never mixes the scripts of two versions.
    private static AdminResponse response(String contentType, byte[] content, String policy) {
        var headers =
                Map.of(
                        "Content-Security-Policy", policy,
                        "X-Content-Type-Options", "nosniff",
                        "Referrer-Policy", "same-origin",
                        "Cache-Control", "no-cache");
        return new AdminResponse(200, contentType, content, content.length, headers);
    }

    private static byte @Nullable [] read(String path) {
        try (var in = ConsoleFiles.class.getResourceAsStream("console/" + path)) {
            return in == null ? null : in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the console's file " + path, e);
        }
    }

    private static String sha256(String text) {
        try {
            return Base64.getEncoder()
                    .encodeToString(
                            MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
