package io.moldau.broker.security;

import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.SaltedCredential;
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

/// Delegation token credentials. A client authenticates with SCRAM, using the token id as the user
/// name and the token's HMAC as the password.
///
/// The HMACs are not stored. Each node derives them from the token id and a secret that all nodes
/// share.
///
/// Source: KIP-48.
public final class DelegationTokens {
    private static final String HMAC_ALGORITHM = "HmacSHA512";

    private final Optional<SecretKeySpec> secret;
    private final Supplier<ClusterImage> image;
    private final Clock clock;

    /// Caches SCRAM credentials by token and mechanism, because deriving one takes milliseconds. An
    /// entry is garbage collected with its token.
    private final Map<TokenImage, Map<String, ScramCredential>> credentialCache =
            Collections.synchronizedMap(new WeakHashMap<>());

    /// A valid token and its SCRAM credential.
    record TokenCredential(TokenImage token, ScramCredential credential) {}

    /// @param secret the value of `delegation.token.secret.key`; empty if tokens are disabled
    public DelegationTokens(Optional<String> secret, Supplier<ClusterImage> image, Clock clock) {
        this.secret =
                secret.map(text ->
                        new SecretKeySpec(text.getBytes(StandardCharsets.UTF_8), HMAC_ALGORITHM));
        this.image = image;
        this.clock = clock;
    }

    public boolean isEnabled() {
        return secret.isPresent();
    }

    /// Computes the HMAC of a token, which is the client's password.
    public byte[] hmac(String tokenId) {
        try {
            var mac = Mac.getInstance(HMAC_ALGORITHM);
            mac.init(secret.orElseThrow());
            return mac.doFinal(tokenId.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("failed to initialize " + HMAC_ALGORITHM, impossible);
        }
    }

    /// Returns the token with this HMAC, even if it has expired, or null if there is none.
    public @Nullable TokenImage findByHmac(byte[] hmac) {
        return image.get().tokens().values().stream()
                .filter(token -> MessageDigest.isEqual(hmac(token.id()), hmac))
                .findFirst()
                .orElse(null);
    }

    /// @throws TokenRefusal if tokens are disabled, or the token is unknown or has expired
    TokenCredential findCredential(String mechanism, String tokenId)
            throws TokenAuthenticationException {
        if (!isEnabled()) {
            throw new TokenAuthenticationException(
                    "delegation.token.secret.key is not set on this node");
        }
        var token = image.get().tokens().get(tokenId);
        if (token == null || token.hasExpired(clock.wallMs())) {
            throw new TokenAuthenticationException(
                    "the delegation token is unknown or has expired");
        }
        return new TokenCredential(token, credential(mechanism, token));
    }

    /// Returns false if the token has been removed or has expired.
    boolean isValid(String tokenId) {
        var token = image.get().tokens().get(tokenId);
        return token != null && !token.hasExpired(clock.wallMs());
    }

    private static ScramCredential deriveCredential(String mechanism, String password) {
        try {
            return new ScramFormatter(ScramMechanism.forMechanismName(mechanism))
                    .generateCredential(password, SaltedCredential.ITERATIONS_MIN);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(
                    "the JDK does not provide an algorithm that SCRAM requires", impossible);
        }
    }

    private ScramCredential credential(String mechanism, TokenImage token) {
        return credentialCache
                .computeIfAbsent(token, _ -> new ConcurrentHashMap<>())
                .computeIfAbsent(
                        mechanism,
                        _ ->
                                deriveCredential(
                                        mechanism,
                                        Base64.getEncoder().encodeToString(hmac(token.id()))));
    }
}
