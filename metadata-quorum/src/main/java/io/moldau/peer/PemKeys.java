package io.moldau.peer;

import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Pattern;

/// Converts private keys from OpenSSL's traditional PEM forms (PKCS #1 for RSA, SEC 1 for EC) to
/// PKCS #8, the only form that the JDK reads.
public final class PemKeys {
    private static final Pattern TRADITIONAL =
            Pattern.compile(
                    "-----BEGIN (RSA|EC) PRIVATE KEY-----(.*?)-----END \\1 PRIVATE KEY-----",
                    Pattern.DOTALL);

    // DER encodings.
    private static final String VERSION = "020100";
    private static final String RSA_WITHOUT_PARAMETERS = "06092a864886f70d0101010500";
    private static final String EC_PUBLIC_KEY = "06072a8648ce3d0201";
    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final int EC_PARAMETERS = 0xa0;
    private static final int LONG_LENGTH = 0x80;
    private static final int TWO_LENGTH_BYTES = 0x82;

    private PemKeys() {}

    /// Returns `pem` with a traditional key replaced by its PKCS #8 form; other text is unchanged.
    ///
    /// @throws GeneralSecurityException if the traditional key is encrypted or corrupt
    public static String toPkcs8(String pem) throws GeneralSecurityException {
        var block = TRADITIONAL.matcher(pem);
        if (!block.find()) {
            return pem;
        }
        if (block.group(2).contains("Proc-Type")) {
            throw new GeneralSecurityException(
                    "the private key is encrypted in OpenSSL's traditional form; convert it with"
                            + " openssl pkcs8 -topk8");
        }
        try {
            byte[] key = Base64.getMimeDecoder().decode(block.group(2));
            byte[] algorithm =
                    block.group(1).equals("RSA")
                            ? element(SEQUENCE, hex(RSA_WITHOUT_PARAMETERS))
                            : element(SEQUENCE, hex(EC_PUBLIC_KEY), curveOf(key));
            byte[] info = element(SEQUENCE, hex(VERSION), algorithm, element(OCTET_STRING, key));
            return pem.substring(0, block.start())
                    + "-----BEGIN PRIVATE KEY-----\n"
                    + Base64.getMimeEncoder().encodeToString(info)
                    + "\n-----END PRIVATE KEY-----"
                    + pem.substring(block.end());
        } catch (IllegalArgumentException | IndexOutOfBoundsException corrupt) {
            throw new GeneralSecurityException("the private key is corrupt", corrupt);
        }
    }

    /// The `parameters` field of an ECPrivateKey (RFC 5915).
    private static byte[] curveOf(byte[] key) throws GeneralSecurityException {
        for (int at = contentStart(key, 0); at < key.length; at = end(key, at)) {
            if (Byte.toUnsignedInt(key[at]) == EC_PARAMETERS) {
                return Arrays.copyOfRange(key, contentStart(key, at), end(key, at));
            }
        }
        throw new GeneralSecurityException("the EC private key does not name its curve");
    }

    private static int contentStart(byte[] der, int at) {
        int first = Byte.toUnsignedInt(der[at + 1]);
        return at + 2 + (first < LONG_LENGTH ? 0 : first - LONG_LENGTH);
    }

    private static int end(byte[] der, int at) {
        int start = contentStart(der, at);
        int length = start == at + 2 ? der[at + 1] : 0;
        for (int i = at + 2; i < start; i++) {
            length = (length << Byte.SIZE) | Byte.toUnsignedInt(der[i]);
        }
        if (length < 0 || length > der.length - start) {
            throw new IllegalArgumentException("an element exceeds the key");
        }
        return start + length;
    }

    private static byte[] element(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        var out = new ByteArrayOutputStream();
        out.write(tag);
        if (length >= 1 << Byte.SIZE) {
            out.write(TWO_LENGTH_BYTES);
            out.write(length >> Byte.SIZE);
        } else if (length >= LONG_LENGTH) {
            out.write(LONG_LENGTH + 1);
        }
        out.write(length);
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }
}
