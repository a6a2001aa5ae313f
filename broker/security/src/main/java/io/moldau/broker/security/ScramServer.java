package io.moldau.broker.security;

import io.moldau.metadata.TokenImage;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.security.authenticator.SaslInternalConfigs;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFinalMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFirstMessage;
import org.jspecify.annotations.Nullable;

/// The server side of one SCRAM exchange, built on Kafka's message classes and `ScramFormatter`.
///
/// Kafka's own server rejects some clients in use: until 2.6.1, librdkafka prepends its client
/// nonce to the combined nonce a second time, which affects kcat and the Python client in Debian
/// and Ubuntu. This server accepts that, as Kafka 3.9 does. The nonce must still end with the
/// combined nonce, including the server's random part, and the proof covers every byte as it was
/// sent.
///
/// Source: RFC 5802 §3 and §5.1.
final class ScramServer implements SaslServer {
    /// The negotiated property that is "true" for a client with a delegation token.
    static final String TOKEN_AUTH = "tokenauth";

    private final ScramMechanism mechanism;
    private final ScramFormatter formatter;
    private final ScramUsers users;
    private final DelegationTokens tokens;
    private @Nullable Challenge challenge;
    private boolean complete;

    /// The state of the exchange after the server-first message.
    ///
    /// @param token the delegation token; null if the client authenticates as a user
    /// @param serverFirst the server-first message as it was sent
    private record Challenge(
            ClientFirstMessage clientFirst,
            String name,
            @Nullable TokenImage token,
            ScramCredential credential,
            String nonce,
            String serverFirst) {}

    ScramServer(ScramMechanism mechanism, ScramUsers users, DelegationTokens tokens) {
        this.mechanism = mechanism;
        this.users = users;
        this.tokens = tokens;
        try {
            this.formatter = new ScramFormatter(mechanism);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(
                    "the JDK does not provide an algorithm that SCRAM requires", impossible);
        }
    }

    @Override
    public byte[] evaluateResponse(byte[] response) throws SaslException {
        if (challenge == null) {
            challenge = challenge(new ClientFirstMessage(response));
            return ScramFormatter.toBytes(challenge.serverFirst());
        }
        var signature = verifyProof(challenge, new ClientFinalMessage(response));
        complete = true;
        return ScramFormatter.toBytes("v=" + base64(signature));
    }

    private Challenge challenge(ClientFirstMessage clientFirst) throws SaslException {
        var user = ScramFormatter.username(clientFirst.saslName());
        if (!clientFirst.authorizationId().isEmpty()
                && !clientFirst.authorizationId().equals(user)) {
            throw new SaslException("the authorization id does not match the user name");
        }
        var tokenCredential =
                clientFirst.extensions().tokenAuthenticated()
                        ? tokens.findCredential(mechanism.mechanismName(), user)
                        : null;
        var credential =
                tokenCredential == null
                        ? users.find(mechanism.mechanismName(), user)
                        : tokenCredential.credential();
        if (credential == null) {
            throw new SaslException("unknown user");
        }
        var nonce = clientFirst.nonce() + formatter.secureRandomString();
        var serverFirst =
                "r=%s,s=%s,i=%s"
                        .formatted(nonce, base64(credential.salt()), credential.iterations());
        return new Challenge(
                clientFirst,
                user,
                tokenCredential == null ? null : tokenCredential.token(),
                credential,
                nonce,
                serverFirst);
    }

    /// Verifies the client's proof.
    ///
    /// @return the server signature, which proves that the server has the user's credential
    private byte[] verifyProof(Challenge sent, ClientFinalMessage clientFinal)
            throws SaslException {
        if (!clientFinal.nonce().endsWith(sent.nonce())) {
            throw new SaslException("the nonce does not match this exchange");
        }
        var authMessage =
                ScramFormatter.toBytes(
                        ScramFormatter.authMessage(
                                sent.clientFirst().clientFirstMessageBare(),
                                sent.serverFirst(),
                                clientFinal.clientFinalMessageWithoutProof()));
        var credential = sent.credential();
        try {
            var clientKey =
                    ScramFormatter.xor(
                            formatter.hmac(credential.storedKey(), authMessage),
                            clientFinal.proof());
            if (!MessageDigest.isEqual(formatter.hash(clientKey), credential.storedKey())) {
                throw sent.token() == null
                        ? new SaslException("wrong password")
                        : new TokenAuthenticationException(
                                "the delegation token HMAC does not match; check that"
                                        + " delegation.token.secret.key is the same on every node");
            }
            return formatter.hmac(credential.serverKey(), authMessage);
        } catch (InvalidKeyException invalidKey) {
            throw new SaslException("the stored credential is invalid", invalidKey);
        }
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    @Override
    public boolean isComplete() {
        return complete;
    }

    @Override
    public String getAuthorizationID() {
        if (!complete) {
            throw new IllegalStateException("authentication is not complete");
        }
        var token = token();
        return token == null ? challenge.name() : token.owner().getName();
    }

    /// Returns the client's delegation token, or null if the client authenticates with a password.
    @Nullable TokenImage token() {
        return challenge == null ? null : challenge.token();
    }

    /// Returns a thread-safe test of whether the credential that the client has proved is still
    /// valid.
    BooleanSupplier validity() {
        var proved = Objects.requireNonNull(challenge);
        return proved.token() == null
                ? isStored(
                        users,
                        mechanism.mechanismName(),
                        proved.name(),
                        proved.credential().storedKey())
                : isValid(tokens, proved.name());
    }

    // These are static, so that a connection does not retain its exchange.
    private static BooleanSupplier isStored(
            ScramUsers users, String mechanism, String user, byte[] storedKey) {
        return () -> {
            var current = users.find(mechanism, user);
            return current != null && Arrays.equals(current.storedKey(), storedKey);
        };
    }

    private static BooleanSupplier isValid(DelegationTokens tokens, String tokenId) {
        return () -> tokens.isValid(tokenId);
    }

    @Override
    public String getMechanismName() {
        return mechanism.mechanismName();
    }

    @Override
    public @Nullable Object getNegotiatedProperty(String name) {
        var token = token();
        if (name.equals(TOKEN_AUTH)) {
            return token == null ? null : "true";
        }
        return token != null
                        && name.equals(
                                SaslInternalConfigs
                                        .CREDENTIAL_LIFETIME_MS_SASL_NEGOTIATED_PROPERTY_KEY)
                ? token.expiryTimestampMs()
                : null;
    }

    @Override
    public byte[] unwrap(byte[] incoming, int offset, int length) {
        throw new IllegalStateException("SCRAM does not encrypt");
    }

    @Override
    public byte[] wrap(byte[] outgoing, int offset, int length) {
        throw new IllegalStateException("SCRAM does not encrypt");
    }

    @Override
    public void dispose() {
        challenge = null;
    }
}
