package io.moldau.env;

import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.interfaces.RSAKey;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/// Checks that a private key belongs to a certificate.
@NullMarked
public final class KeyPairs {
    private static final Map<String, String> SIGNATURES =
            Map.of(
                    "RSA", "SHA256withRSA",
                    "EC", "SHA256withECDSA",
                    "DSA", "SHA256withDSA",
                    "EdDSA", "EdDSA");

    private KeyPairs() {}

    /// Signs and verifies, which also works for keys that cannot leave their device.
    public static boolean matches(PrivateKey key, PublicKey publicKey)
            throws GeneralSecurityException {
        if (key instanceof RSAKey own && publicKey instanceof RSAKey certified) {
            return own.getModulus().equals(certified.getModulus());
        }
        var algorithm = SIGNATURES.getOrDefault(key.getAlgorithm(), key.getAlgorithm());
        var signer = Signature.getInstance(algorithm);
        signer.initSign(key);
        signer.update(publicKey.getEncoded());
        var signature = signer.sign();
        try {
            var verifier = Signature.getInstance(algorithm);
            verifier.initVerify(publicKey);
            verifier.update(publicKey.getEncoded());
            return verifier.verify(signature);
        } catch (InvalidKeyException | SignatureException otherKindOfKey) {
            return false;
        }
    }
}
