package io.moldau.broker.objectstore.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.net.URLEncoder;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Signs S3 requests with AWS Signature Version 4, in the `Authorization` header.
final class Signer {
    static final String UNSIGNED_PAYLOAD = "UNSIGNED-PAYLOAD";
    static final String EMPTY_SHA256 = sha256("");
    private static final String ALGORITHM = "AWS4-HMAC-SHA256";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    private Signer() {}

    /// Returns the headers to send: the given ones and those of the signature.
    ///
    /// @param url encoded with [#encodePath] and [#query]
    /// @param headers with names in lower case
    static Map<String, String> sign(
            String method,
            URI url,
            Map<String, String> headers,
            String payloadHash,
            Credentials credentials,
            String region,
            Instant now) {
        var time = TIME.format(now);
        var signed = new TreeMap<>(headers);
        signed.put("host", url.getRawAuthority());
        signed.put("x-amz-content-sha256", payloadHash);
        signed.put("x-amz-date", time);
        if (!credentials.sessionToken().isEmpty()) {
            signed.put("x-amz-security-token", credentials.sessionToken());
        }
        var names = String.join(";", signed.keySet());
        var lines = new StringBuilder();
        signed.forEach((name, value) -> lines.append(name).append(':').append(value).append('\n'));
        var canonical =
                String.join(
                        "\n",
                        method,
                        url.getRawPath(),
                        Objects.requireNonNullElse(url.getRawQuery(), ""),
                        lines,
                        names,
                        payloadHash);

        var scopeParts =
                List.of(time.substring(0, "uuuuMMdd".length()), region, "s3", "aws4_request");
        var scope = String.join("/", scopeParts);
        byte[] key = ("AWS4" + credentials.secret()).getBytes(UTF_8);
        for (var part : scopeParts) {
            key = hmac(key, part);
        }
        var signature =
                HexFormat.of()
                        .formatHex(
                                hmac(
                                        key,
                                        String.join(
                                                "\n", ALGORITHM, time, scope, sha256(canonical))));

        signed.remove("host"); // The HTTP client adds it.
        signed.put(
                "authorization",
                "%s Credential=%s/%s, SignedHeaders=%s, Signature=%s"
                        .formatted(ALGORITHM, credentials.keyId(), scope, names, signature));
        return signed;
    }

    static String encodePath(String path) {
        return encode(path).replace("%2F", "/");
    }

    /// Returns a query string in the canonical order and encoding.
    static String query(Map<String, String> parameters) {
        return new TreeMap<>(parameters)
                .entrySet().stream()
                        .map(entry -> entry.getKey() + "=" + encode(entry.getValue()))
                        .collect(Collectors.joining("&"));
    }

    static MessageDigest digest(String algorithm) {
        try {
            return MessageDigest.getInstance(algorithm);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JVM lacks " + algorithm, e);
        }
    }

    /// Escapes everything but the unreserved characters of RFC 3986.
    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A")
                .replace("%7E", "~");
    }

    private static String sha256(String text) {
        return HexFormat.of().formatHex(digest("SHA-256").digest(text.getBytes(UTF_8)));
    }

    private static byte[] hmac(byte[] key, String text) {
        try {
            var mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac.doFinal(text.getBytes(UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JVM lacks HmacSHA256", e);
        }
    }
}
