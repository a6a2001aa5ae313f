package io.moldau.chaos.fuzz;

import static io.moldau.chaos.fuzz.RandomRequests.framed;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Random;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.RequestHeader;

/// Generates valid or almost valid opening bytes for listeners that require a handshake.
final class HandshakeInputs {
    static final String USER = "shop";
    static final String PASSWORD = "secret";

    private static final int PROOF_BYTES = 32;
    private static final List<String> MECHANISMS =
            List.of("PLAIN", "PLAIN", "SCRAM-SHA-256", "OAUTHBEARER", "GSSAPI", "");
    private static final List<String> TOKENS =
            List.of(
                    "\0" + USER + "\0" + PASSWORD,
                    "\0" + USER + "\0" + PASSWORD,
                    "\0" + USER + "\0wrong",
                    "n,,n=" + USER + ",r=nonce",
                    "c=biws,r=nonce,p=cHJvb2Y=",
                    "n,,\u0001auth=Bearer a.b.c\u0001\u0001",
                    "");

    private final Random random;
    private final RandomRequests requests;

    HandshakeInputs(Random random) {
        this.random = random;
        this.requests = new RandomRequests(random);
    }

    /// Generates input for a SASL listener: a SaslHandshake request, tokens that are either raw or
    /// wrapped in SaslAuthenticate requests, and requests that are only allowed after
    /// authentication.
    byte[] sasl() {
        var out = new ByteArrayOutputStream();
        boolean rawTokens = random.nextBoolean();
        var mechanism = new SaslHandshakeRequestData().setMechanism(pick(MECHANISMS));
        out.writeBytes(framed(request(ApiKeys.SASL_HANDSHAKE, mechanism, rawTokens ? 0 : 1)));
        for (int i = random.nextInt(3); i >= 0; i--) {
            var token = pick(TOKENS).getBytes(StandardCharsets.UTF_8);
            out.writeBytes(framed(rawTokens ? token : authenticate(token)));
        }
        for (int i = random.nextInt(3); i > 0; i--) {
            out.writeBytes(framed(requests.next()));
        }
        return out.toByteArray();
    }

    private byte[] authenticate(byte[] token) {
        var request = new SaslAuthenticateRequestData().setAuthBytes(token);
        return request(ApiKeys.SASL_AUTHENTICATE, request, random.nextInt(3));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static byte[] request(ApiKeys key, ApiMessage body, int version) {
        return RandomRequests.serialize(
                new RequestHeader(key, (short) version, "fuzz", 0),
                MessageUtil.toByteBufferAccessor(body, (short) version).buffer());
    }

    /// Generates input for a TLS listener: the ClientHello of the JDK's TLS client.
    byte[] tls() {
        try {
            var engine = SSLContext.getDefault().createSSLEngine();
            engine.setUseClientMode(true);
            var hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
            engine.wrap(ByteBuffer.allocate(0), hello);
            var bytes = new byte[hello.flip().remaining()];
            hello.get(bytes);
            return bytes;
        } catch (NoSuchAlgorithmException | SSLException impossible) {
            throw new IllegalStateException(impossible); // The engine does no I/O.
        }
    }

    /// Generates input for the inter-node port: a cluster secret handshake with a random proof, or
    /// a plain HTTP/2 preface.
    byte[] interNode() {
        if (random.nextInt(4) == 0) {
            return "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
        }
        var rest = new byte[2 * PROOF_BYTES];
        random.nextBytes(rest);
        return ByteBuffer.allocate(5 + rest.length)
                .put("MLDS\u0001".getBytes(StandardCharsets.US_ASCII))
                .put(rest)
                .array();
    }
}
