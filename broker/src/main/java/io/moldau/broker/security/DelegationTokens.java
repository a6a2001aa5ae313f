package io.moldau.broker.security;

import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.TokenImage;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.jspecify.annotations.Nullable;

/// Delegation tokens: logins with SCRAM whose name is a token's id and whose password is its key.
///
/// The cluster keeps no keys. Each node makes them of the id and a secret that all nodes have.
///
/// Source: KIP-48.
public final class DelegationTokens {
    private static final String HMAC = "HmacSHA512";
    private static final int ITERATIONS = 4096;

    private final Optional<SecretKeySpec> secret;
    private final Supplier<ClusterImage> image;
    private final Clock clock;

    /// By mechanism. To salt a key takes milliseconds; it is forgotten with its token.
    private final Map<TokenImage, Map<String, ScramCredential>> salted =
            Collections.synchronizedMap(new WeakHashMap<>());

    /// Somebody who comes with a token.
    record Login(TokenImage token, ScramCredential credential) {}

    /// @param secret empty where tokens are not served
    public DelegationTokens(Optional<String> secret, Supplier<ClusterImage> image, Clock clock) {
        this.secret =
                secret.map(text -> new SecretKeySpec(text.getBytes(StandardCharsets.UTF_8), HMAC));
        this.image = image;
        this.clock = clock;
    }

    /// Nobody comes with a token.
    public static DelegationTokens none() {
        return new DelegationTokens(Optional.empty(), ClusterImage::empty, Clock.system());
    }

    public boolean areServed() {
        return secret.isPresent();
    }

    /// The key of a token, which its owner is told once.
    public byte[] key(String tokenId) {
        try {
            var mac = Mac.getInstance(HMAC);
            mac.init(secret.orElseThrow());
            return mac.doFinal(tokenId.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("Java has " + HMAC, impossible);
        }
    }

    /// The token that has this key, even if it has expired.
    public @Nullable TokenImage withKey(byte[] key) {
        return image.get().tokens().values().stream()
                .filter(token -> MessageDigest.isEqual(key(token.id()), key))
                .findFirst()
                .orElse(null);
    }

    /// @throws TokenRefusal nobody comes in by it
    Login login(String mechanism, String tokenId) throws TokenRefusal {
        if (!areServed()) {
            throw new TokenRefusal("this node has no delegation.token.secret.key");
        }
        var token = image.get().tokens().get(tokenId);
        if (token == null || token.hasExpired(clock.wallMs())) {
            throw new TokenRefusal("there is no such token, or it has expired");
        }
        return new Login(token, credential(mechanism, token));
    }

    private static ScramCredential salt(String mechanism, String password) {
        try {
            return new ScramFormatter(ScramMechanism.forMechanismName(mechanism))
                    .generateCredential(password, ITERATIONS);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("Java has every algorithm of SCRAM", impossible);
        }
    }

    private ScramCredential credential(String mechanism, TokenImage token) {
        return salted.computeIfAbsent(token, _ -> new ConcurrentHashMap<>())
                .computeIfAbsent(
                        mechanism,
                        _ -> salt(mechanism, Base64.getEncoder().encodeToString(key(token.id()))));
    }
}
