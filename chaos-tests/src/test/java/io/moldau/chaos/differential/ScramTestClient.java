package io.moldau.chaos.differential;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/// The client side of a SCRAM exchange (RFC 5802).
///
/// @param isToken whether `name` is the id of a delegation token
record ScramTestClient(ScramMechanism mechanism, String name, String password, boolean isToken) {
    static final int ITERATIONS = 4096;
    static final String SALT = "salt";

    private static final String NONCE = "nonce";

    /// Users share passwords and salts, and computing a salted password takes milliseconds.
    private static final Map<String, byte[]> SALTED = new ConcurrentHashMap<>();

    static byte[] salted(ScramMechanism mechanism, String password, byte[] salt, int iterations) {
        return SALTED.computeIfAbsent(
                mechanism + password + Arrays.toString(salt) + iterations,
                _ -> {
                    try {
                        return new ScramFormatter(mechanism)
                                .saltedPassword(password, salt, iterations);
                    } catch (GeneralSecurityException e) {
                        throw new IllegalStateException(e);
                    }
                });
    }

    /// @return the authentication error, or [Errors#NONE]
    Errors authenticate(RawClientConnection connection) {
        connection.sendAndReceive(
                ApiKeys.SASL_HANDSHAKE,
                new SaslHandshakeRequestData().setMechanism(mechanism.mechanismName()),
                (short) 1);
        var clientFirst = "n=%s,r=%s%s".formatted(name, NONCE, isToken ? ",tokenauth=true" : "");
        var response = send(connection, "n,," + clientFirst);
        if (response.errorCode() == Errors.NONE.code()) {
            var serverFirst = new String(response.authBytes(), StandardCharsets.UTF_8);
            response = send(connection, clientFinal(clientFirst, serverFirst));
        }
        return Errors.forCode(response.errorCode());
    }

    private String clientFinal(String clientFirst, String serverFirst) {
        var attributes = serverFirst.split(",", -1);
        var salt = Base64.getDecoder().decode(attributes[1].substring(2));
        var salted =
                salted(mechanism, password, salt, Integer.parseInt(attributes[2].substring(2)));
        var withoutProof = "c=biws," + attributes[0];
        try {
            var formatter = new ScramFormatter(mechanism);
            var clientKey = formatter.clientKey(salted);
            var signed = String.join(",", clientFirst, serverFirst, withoutProof);
            var signature =
                    formatter.hmac(
                            formatter.storedKey(clientKey),
                            signed.getBytes(StandardCharsets.UTF_8));
            return withoutProof
                    + ",p="
                    + Base64.getEncoder().encodeToString(ScramFormatter.xor(clientKey, signature));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static SaslAuthenticateResponseData send(
            RawClientConnection connection, String message) {
        var request =
                new SaslAuthenticateRequestData()
                        .setAuthBytes(message.getBytes(StandardCharsets.UTF_8));
        return (SaslAuthenticateResponseData)
                connection.sendAndReceive(ApiKeys.SASL_AUTHENTICATE, request, (short) 2);
    }
}
