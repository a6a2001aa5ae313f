package io.moldau.chaos.fuzz;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.Locale;

/// Generates a private key and a self-signed certificate for a test broker.
///
/// See RFC 5280, section 4.1. The only extension names the address 127.0.0.1.
public final class SelfSignedCertificate {
    private static final int SEQUENCE = 0x30;
    private static final int SET = 0x31;
    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int OCTET_STRING = 0x04;
    private static final int OBJECT = 0x06;
    private static final int UTF8 = 0x0c;
    private static final int UTC_TIME = 0x17;
    private static final int VERSION = 0xa0;
    private static final int EXTENSIONS = 0xa3;
    private static final int IP_ADDRESS = 0x87;
    private static final int LONG_LENGTH = 0x82;

    private static final byte[] ECDSA_WITH_SHA256 = {42, -122, 72, -50, 61, 4, 3, 2};
    private static final byte[] SUBJECT_ALT_NAME = {85, 29, 17};
    private static final byte[] COMMON_NAME = {85, 4, 3};
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private SelfSignedCertificate() {}

    /// Returns the key and the certificate in PEM format.
    public static String pem() {
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            var keys = generator.generateKeyPair();
            var algorithm = der(SEQUENCE, der(OBJECT, ECDSA_WITH_SHA256));
            var commonName = der(SEQUENCE, der(OBJECT, COMMON_NAME), der(UTF8, bytes("node")));
            var name = der(SEQUENCE, der(SET, commonName));
            var validity = der(SEQUENCE, time(Duration.ofDays(-1)), time(Duration.ofDays(60)));
            var loopback = der(SEQUENCE, der(IP_ADDRESS, new byte[] {127, 0, 0, 1}));
            var altName = der(SEQUENCE, der(OBJECT, SUBJECT_ALT_NAME), der(OCTET_STRING, loopback));
            var content =
                    der(
                            SEQUENCE,
                            der(VERSION, der(INTEGER, new byte[] {2})),
                            der(INTEGER, new byte[] {1}),
                            algorithm,
                            name,
                            validity,
                            name,
                            keys.getPublic().getEncoded(),
                            der(EXTENSIONS, der(SEQUENCE, altName)));
            var signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(keys.getPrivate());
            signature.update(content);
            var signed = der(BIT_STRING, new byte[1], signature.sign());
            var certificate = der(SEQUENCE, content, algorithm, signed);
            return pem("PRIVATE KEY", keys.getPrivate().getEncoded())
                    + pem("CERTIFICATE", certificate);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible); // Every JDK has these algorithms.
        }
    }

    private static byte[] time(Duration fromNow) {
        return der(UTC_TIME, bytes(TIME.format(Instant.now().plus(fromNow))));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /// Encodes one ASN.1 value. The length is in the short form or the two-byte long form, which
    /// suffices for this certificate.
    private static byte[] der(int tag, byte[]... parts) {
        int length = 0;
        for (var part : parts) {
            length += part.length;
        }
        boolean isShort = length < 128;
        var value = ByteBuffer.allocate(length + (isShort ? 2 : 4)).put((byte) tag);
        if (isShort) {
            value.put((byte) length);
        } else {
            value.put((byte) LONG_LENGTH).putShort((short) length);
        }
        for (var part : parts) {
            value.put(part);
        }
        return value.array();
    }

    private static String pem(String kind, byte[] content) {
        return "-----BEGIN %s-----%n%s%n-----END %s-----%n"
                .formatted(kind, Base64.getMimeEncoder().encodeToString(content), kind);
    }
}
