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

/// The server's side of one login with SCRAM, on Kafka's messages and formulas.
///
/// Kafka's own server is stricter than clients are: librdkafka puts its nonce before the agreed one
/// once more until 2.6.1, and so do kcat and the Python client of Debian and Ubuntu. The agreed
/// nonce, our fresh part included, still has to be there, and the proof covers every byte as it was
/// sent; Kafka 3.9 accepts the same.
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

    /// What the client was asked to prove.
    ///
    /// @param token null for a user, who has the name
    /// @param text as it was sent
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
            throw new IllegalStateException("Java has every algorithm of SCRAM", impossible);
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
            throw new SaslException("nobody can act for somebody else");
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

    /// Checks the client's proof.
    ///
    /// @return our own: only who has the user's credential can make it
    private byte[] signature(Challenge asked, ClientFinalMessage answer) throws SaslException {
        if (!answer.nonce().endsWith(asked.nonce())) {
            throw new SaslException("another login's nonce");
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
                                "the token's key is another one here: is delegation.token.secret.key"
                                        + " the same on every node?");
            }
            return formatter.hmac(credential.serverKey(), said);
        } catch (InvalidKeyException damaged) {
            throw new SaslException("unusable credential", damaged);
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
            throw new IllegalStateException("nobody is known yet");
        }
        var token = token();
        return token == null ? challenge.name() : token.owner().getName();
    }

    /// The token that the client came with; null for a user with a password.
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
