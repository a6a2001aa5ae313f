package io.moldau.peer;

import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/// A word that only the nodes of one cluster know. It never travels: each end of a connection
/// proves that it knows it, by an HMAC over what both have just drawn.
///
/// ```
/// dialler   MLDS | version | its nonce
/// acceptor  MLDS | version | its nonce
/// dialler   HMAC("dialler"  | dialler's nonce | acceptor's nonce)
/// acceptor  1 | HMAC("acceptor" | dialler's nonce | acceptor's nonce), or 0 and the end
/// ```
///
/// The dialler proves it first: a stranger who dials learns nothing that a guess could be tried on.
/// What is said afterwards is as ever, TLS or not; the secret does not encrypt.
public final class PeerSecret {
    static final byte[] MAGIC = "MLDS".getBytes(StandardCharsets.US_ASCII);
    static final int VERSION = 1;
    static final int NONCE_BYTES = 32;
    static final int PROOF_BYTES = 32;
    static final int GREETING_BYTES = MAGIC.length + 1 + NONCE_BYTES;

    private static final String ALGORITHM = "HmacSHA256";

    // Part of the protocol: nodes with other values derive another secret from one password.
    private static final byte[] SALT =
            "moldau port between nodes".getBytes(StandardCharsets.US_ASCII);
    private static final int ITERATIONS = 16_384;

    private static final SecureRandom RANDOM = new SecureRandom();

    /// Who proves it: else one end could send back what it was sent.
    enum Side {
        DIALLER,
        ACCEPTOR
    }

    private final SecretKeySpec key;
    private final boolean demanded;

    /// @param demanded whether to speak with those alone who prove it. False is for the time in
    ///   which a cluster gets its secret node by node
    public PeerSecret(String secret, boolean demanded) {
        this.key = new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), ALGORITHM);
        this.demanded = demanded;
    }

    /// The secret of nodes that share a SASL password. The password may be short, so it is
    /// stretched: a guess against a recorded proof costs more than one against SCRAM.
    public static PeerSecret ofPassword(String password) {
        var spec =
                new PBEKeySpec(password.toCharArray(), SALT, ITERATIONS, PROOF_BYTES * Byte.SIZE);
        try {
            var key = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(spec);
            return new PeerSecret(HexFormat.of().formatHex(key.getEncoded()), true);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every JDK has PBKDF2", impossible);
        }
    }

    /// A secret that no other process knows.
    public static PeerSecret random() {
        return new PeerSecret(HexFormat.of().formatHex(nonce()), true);
    }

    /// In a few words, if a call failed because of the secret or of TLS.
    public static Optional<String> reason(Status failed) {
        var said = String.valueOf(failed.getDescription());
        if (said.startsWith(Strangers.TLS_FAILED)) {
            return said.lines().findFirst(); // gRPC appends the pipeline.
        }
        if (said.contains(Strangers.Kind.ANOTHER_SECRET.ofAcceptor())) {
            return Optional.of("its cluster.secret is another one");
        }
        if (said.contains(Strangers.Kind.NO_SECRET.ofAcceptor())) {
            return Optional.of("it has no cluster.secret");
        }
        return said.contains(Strangers.Kind.NO_SECRET.ofDialler())
                ? Optional.of("it has a cluster.secret, this node has none")
                : Optional.empty();
    }

    boolean isDemanded() {
        return demanded;
    }

    static byte[] nonce() {
        var nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        return nonce;
    }

    byte[] proof(Side side, byte[] diallersNonce, byte[] acceptorsNonce) {
        try {
            var mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            mac.update(side.name().getBytes(StandardCharsets.US_ASCII));
            mac.update(diallersNonce);
            return mac.doFinal(acceptorsNonce);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible); // Every Java has it.
        }
    }

    boolean isProof(byte[] proof, Side side, byte[] diallersNonce, byte[] acceptorsNonce) {
        return MessageDigest.isEqual(proof, proof(side, diallersNonce, acceptorsNonce));
    }

    @Override
    public String toString() {
        return "PeerSecret[demanded=%s]".formatted(demanded);
    }
}
