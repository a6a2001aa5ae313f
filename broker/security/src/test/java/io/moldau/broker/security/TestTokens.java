package io.moldau.broker.security;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;

/// An issuer of signed tokens (JWT), whose keys and tokens are files.
public final class TestTokens {
    public static final String ISSUER = "https://issuer.example";

    private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();

    private final Path directory;
    private final KeyPair pair;

    public TestTokens(Path directory) throws Exception {
        this.directory = Files.createDirectories(directory);
        var generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        pair = generator.generateKeyPair();
        var key = (RSAPublicKey) pair.getPublic();
        Files.writeString(
                keys(),
                """
                {"keys":[{"kty":"RSA","use":"sig","alg":"RS256","kid":"one","n":"%s","e":"%s"}]}
                """
                        .formatted(number(key.getModulus()), number(key.getPublicExponent())));
    }

    private static String number(BigInteger number) {
        return BASE64.encodeToString(number.toByteArray());
    }

    /// Returns the JWKS file with which the broker verifies tokens.
    public Path keys() {
        return directory.resolve("keys.json");
    }

    /// A signed token for `user`.
    public String token(String user, String audience) {
        var content = part("{\"alg\":\"RS256\",\"kid\":\"one\"}") + "." + claims(user, audience);
        try {
            var signature = Signature.getInstance("SHA256withRSA");
            signature.initSign(pair.getPrivate());
            signature.update(content.getBytes(StandardCharsets.US_ASCII));
            return content + "." + BASE64.encodeToString(signature.sign());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /// A token with `alg` set to `none`.
    public static String unsigned(String user, String audience) {
        return part("{\"alg\":\"none\"}") + "." + claims(user, audience) + ".";
    }

    private static String claims(String user, String audience) {
        var now = Instant.now().getEpochSecond();
        return part(
                """
                {"iss":"%s","sub":"%s","aud":"%s","scope":"kafka","iat":%s,"exp":%s}
                """
                        .formatted(ISSUER, user, audience, now, now + 3600));
    }

    /// A Kafka client's settings with a token for `user`.
    public Map<String, Object> client(String user, String audience) {
        try {
            var file = directory.resolve(user + "-" + audience.replace(' ', '-') + ".jwt");
            Files.writeString(file, token(user, audience));
            allow(file);
            return Map.of(
                    "sasl.login.callback.handler.class",
                    "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler",
                    "sasl.oauthbearer.token.endpoint.url",
                    file.toUri().toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Adds the file to the URLs from which Kafka's clients are allowed to read tokens.
    private static void allow(Path file) {
        var property = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
        System.setProperty(
                property, System.getProperty(property, "") + "," + file.toUri().toString());
    }

    private static String part(String json) {
        return BASE64.encodeToString(json.getBytes(StandardCharsets.UTF_8));
    }
}
