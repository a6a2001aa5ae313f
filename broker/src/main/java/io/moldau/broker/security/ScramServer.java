package io.moldau.broker.security;

import io.moldau.metadata.TokenImage;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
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
    /// @param text the server-first message as it was sent
    private record Challenge(
            ClientFirstMessage asked,
            String name,
            @Nullable TokenImage token,
            ScramCredential credential,
            String nonce,
            String text) {}

    ScramServer(ScramMechanism mechanism, ScramUsers users, DelegationTokens tokens) {
        this.mechanism = mechanism;
        this.users = users;
        this.tokens = tokens;
        try {
            this.formatter = new ScramFormatter(mechanism);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("the JDK does not provide an algorithm that SCRAM requires", impossible);
        }
    }

    @Override
    public byte[] evaluateResponse(byte[] response) throws SaslException {
        if (challenge == null) {
            challenge = challenge(new ClientFirstMessage(response));
            return ScramFormatter.toBytes(challenge.text());
        }
        var signature = signature(challenge, new ClientFinalMessage(response));
        complete = true;
        return ScramFormatter.toBytes("v=" + base64(signature));
    }

    private Challenge challenge(ClientFirstMessage asked) throws SaslException {
        var user = ScramFormatter.username(asked.saslName());
        if (!asked.authorizationId().isEmpty() && !asked.authorizationId().equals(user)) {
            throw new SaslException("the authorization id does not match the user name");
        }
        var login =
                asked.extensions().tokenAuthenticated()
                        ? tokens.login(mechanism.mechanismName(), user)
                        : null;
        var credential =
                login == null ? users.find(mechanism.mechanismName(), user) : login.credential();
        if (credential == null) {
            throw new SaslException("unknown user");
        }
        var nonce = asked.nonce() + formatter.secureRandomString();
        var text =
                "r=%s,s=%s,i=%s"
                        .formatted(nonce, base64(credential.salt()), credential.iterations());
        return new Challenge(
                asked, user, login == null ? null : login.token(), credential, nonce, text);
    }

    /// Verifies the client's proof.
    ///
    /// @return the server signature, which proves that the server has the user's credential
    private byte[] signature(Challenge asked, ClientFinalMessage answer) throws SaslException {
        if (!answer.nonce().endsWith(asked.nonce())) {
            throw new SaslException("the nonce does not match this exchange");
        }
        var said =
                ScramFormatter.toBytes(
                        ScramFormatter.authMessage(
                                asked.asked().clientFirstMessageBare(),
                                asked.text(),
                                answer.clientFinalMessageWithoutProof()));
        var credential = asked.credential();
        try {
            var clientKey =
                    ScramFormatter.xor(
                            formatter.hmac(credential.storedKey(), said), answer.proof());
            if (!MessageDigest.isEqual(formatter.hash(clientKey), credential.storedKey())) {
                throw asked.token() == null
                        ? new SaslException("wrong password")
                        : new TokenRefusal(
                                "the delegation token HMAC does not match; check that delegation.token.secret.key is the same on every node");
            }
            return formatter.hmac(credential.serverKey(), said);
        } catch (InvalidKeyException damaged) {
            throw new SaslException("the stored credential is invalid", damaged);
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
