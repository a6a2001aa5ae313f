package io.moldau.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.junit.jupiter.api.Test;

/// Tests SCRAM exchanges message by message (RFC 5802 §5).
class ScramServerTest {
    private static final ScramMechanism MECHANISM = ScramMechanism.SCRAM_SHA_256;
    private static final String CLIENT_FIRST_BARE = "n=shop,r=abc";

    private final ScramFormatter formatter = new ScramFormatter(MECHANISM);
    private final ScramCredential credential = formatter.generateCredential("secret", 4096);
    private ScramCredential stored = credential;
    private final ScramServer server =
            new ScramServer(
                    MECHANISM,
                    (_, name) -> name.equals("shop") ? stored : null,
                    TestSecurity.noTokens());

    ScramServerTest() throws Exception {}

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private String challenge() throws SaslException {
        return new String(
                server.evaluateResponse(bytes("n,," + CLIENT_FIRST_BARE)), StandardCharsets.UTF_8);
    }

    private static String nonce(String challenge) {
        return challenge.substring("r=".length(), challenge.indexOf(",s="));
    }

    /// Returns the client-final message with the proof of `password` for `nonce`.
    private byte[] proof(String challenge, String nonce, String password) throws Exception {
        var clientFinalWithoutProof = "c=biws,r=" + nonce;
        var salted = formatter.saltedPassword(password, credential.salt(), 4096);
        var clientKey = formatter.clientKey(salted);
        var authMessage =
                bytes(CLIENT_FIRST_BARE + "," + challenge + "," + clientFinalWithoutProof);
        var signature = formatter.hmac(formatter.storedKey(clientKey), authMessage);
        var proof = ScramFormatter.xor(clientKey, signature);
        return bytes(clientFinalWithoutProof + ",p=" + Base64.getEncoder().encodeToString(proof));
    }

    @Test
    void theCorrectPasswordAuthenticates() throws Exception {
        var challenge = challenge();

        var serverFinal = server.evaluateResponse(proof(challenge, nonce(challenge), "secret"));

        assertThat(server.isComplete()).isTrue();
        assertThat(server.getAuthorizationID()).isEqualTo("shop");
        assertThat(new String(serverFinal, StandardCharsets.UTF_8)).startsWith("v=");
    }

    @Test
    void aCredentialThatIsReplacedDuringTheExchangeIsNotValid() throws Exception {
        var challenge = challenge();
        stored = formatter.generateCredential("another", 4096);

        server.evaluateResponse(proof(challenge, nonce(challenge), "secret"));

        assertThat(server.validity().getAsBoolean()).isFalse();
    }

    /// librdkafka sends this until 2.6.1.
    @Test
    void aRepeatedClientNonceIsAccepted() throws Exception {
        var challenge = challenge();

        server.evaluateResponse(proof(challenge, "abc" + nonce(challenge), "secret"));

        assertThat(server.isComplete()).isTrue();
    }

    @Test
    void aWrongPasswordIsRejected() throws Exception {
        var challenge = challenge();
        var proof = proof(challenge, nonce(challenge), "guessed");

        assertThatThrownBy(() -> server.evaluateResponse(proof)).isInstanceOf(SaslException.class);
        assertThat(server.isComplete()).isFalse();
    }

    @Test
    void aProofFromAnotherExchangeIsRejected() throws Exception {
        var challenge = challenge();
        var proof = proof(challenge, "abcAnotherNonce", "secret");

        assertThatThrownBy(() -> server.evaluateResponse(proof))
                .hasMessageContaining("the nonce does not match this exchange");
        assertThat(server.isComplete()).isFalse();
    }
}
