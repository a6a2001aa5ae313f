package io.moldau.env;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.spec.InvalidKeySpecException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Reads certificates and private keys from PEM text, for the listeners and the port between nodes.
///
/// Source: RFC 7468 (PEM), RFC 5208 (PKCS#8), RFC 8017 (PKCS#1), RFC 5915 (SEC1), RFC 1421
/// (encryption headers).
@NullMarked
public final class Pem {
    private static final String ENCRYPTED_KEY = "ENCRYPTED PRIVATE KEY";
    private static final String WRONG_PASSWORD =
            "ssl.key.password does not decrypt the private key";

    private static final Pattern BLOCK =
            Pattern.compile("-+BEGIN\\s+([A-Z0-9\\s]+?)-+(.*?)-+END[A-Z0-9\\s]+-+", Pattern.DOTALL);
    private static final Pattern ENCRYPTION =
            Pattern.compile("DEK-Info:\\s*([A-Z0-9-]+),(\\p{XDigit}+)");
    private static final Pattern HEADER = Pattern.compile("[\\w-]+:[ \\t]*\\S+");

    // DER encodings.
    private static final String VERSION = "020100";
    private static final String RSA_WITHOUT_PARAMETERS = "06092a864886f70d0101010500";
    private static final String EC_PUBLIC_KEY = "06072a8648ce3d0201";
    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final int EC_PARAMETERS = 0xa0;
    private static final int LONG_LENGTH = 0x80;
    private static final int TWO_LENGTH_BYTES = 0x82;

    private static final HexFormat HEX = HexFormat.of();

    private Pem() {}

    /// Returns only the certificates of `text`, in order, in the strict form of PEM.
    public static String certificates(String text) throws GeneralSecurityException {
        var certificates = new StringBuilder();
        for (var block : blocks(text, ".*CERTIFICATE|PKCS7")) {
            certificates.append(format("CERTIFICATE", content(block)));
        }
        if (certificates.isEmpty()) {
            throw new GeneralSecurityException("the PEM text contains no certificate");
        }
        return certificates.toString();
    }

    /// Returns the only private key of `text` as PEM in unencrypted PKCS#8, the only form that both
    /// the JDK and Kafka read.
    ///
    /// @param password ignored if the key is not encrypted
    public static String privateKey(String text, @Nullable String password)
            throws GeneralSecurityException {
        var blocks = blocks(text, ".*PRIVATE KEY");
        if (blocks.size() != 1) {
            throw new InvalidKeyException(
                    "the PEM text must contain one private key, and contains " + blocks.size());
        }
        var block = blocks.getFirst();
        var label = label(block);
        var key = content(block);
        var header = ENCRYPTION.matcher(block.group(2));
        try {
            if (label.equals(ENCRYPTED_KEY)) {
                key = decryptPkcs8(key, required(password));
            } else if (header.find()) {
                key = decryptTraditional(key, header, required(password));
            }
            return format("PRIVATE KEY", toPkcs8(label, key));
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException corrupt) {
            throw new InvalidKeyException("the private key is corrupt", corrupt);
        }
    }

    private static String required(@Nullable String password) throws InvalidKeyException {
        if (password == null) {
            throw new InvalidKeyException("the private key is encrypted; set ssl.key.password");
        }
        return password;
    }

    private static List<MatchResult> blocks(String text, String labelPattern) {
        return BLOCK.matcher(text)
                .results()
                .filter(block -> label(block).matches(labelPattern))
                .toList();
    }

    private static String label(MatchResult block) {
        return block.group(1).strip().replaceAll("\\s+", " ");
    }

    private static byte[] content(MatchResult block) throws GeneralSecurityException {
        var base64 = HEADER.matcher(block.group(2)).replaceAll("").replaceAll("\\s", "");
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException corrupt) {
            throw new GeneralSecurityException(
                    "the block %s has text that is not Base64".formatted(label(block)), corrupt);
        }
    }

    private static String format(String label, byte[] der) {
        return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
                .formatted(label, Base64.getMimeEncoder().encodeToString(der), label);
    }

    private static byte[] decryptPkcs8(byte[] key, String password)
            throws IOException, GeneralSecurityException {
        EncryptedPrivateKeyInfo info;
        SecretKeyFactory factory;
        try {
            info = new EncryptedPrivateKeyInfo(key);
            factory = SecretKeyFactory.getInstance(info.getAlgName());
        } catch (IOException | NoSuchAlgorithmException failure) {
            // The JDK reports most unknown ciphers like malformed DER.
            if (key[0] != SEQUENCE || end(key, 0) != key.length) {
                throw failure;
            }
            throw new InvalidKeyException(
                    "the cipher of the private key is not supported; convert the key with openssl pkcs8 -topk8 -v2 aes256");
        }
        var secret = factory.generateSecret(new PBEKeySpec(password.toCharArray()));
        var cipher = Cipher.getInstance(info.getAlgName());
        cipher.init(Cipher.DECRYPT_MODE, secret, info.getAlgParameters());
        try {
            return info.getKeySpec(cipher).getEncoded();
        } catch (InvalidKeySpecException wrongPassword) {
            throw new InvalidKeyException(WRONG_PASSWORD);
        }
    }

    /// OpenSSL derives the key from the password and the first eight bytes of the IV with MD5.
    private static byte[] decryptTraditional(byte[] key, MatchResult header, String password)
            throws GeneralSecurityException {
        int keyBytes =
                switch (header.group(1)) {
                    case "AES-128-CBC" -> 16;
                    case "AES-192-CBC", "DES-EDE3-CBC" -> 24;
                    case "AES-256-CBC" -> 32;
                    default ->
                            throw new InvalidKeyException(
                                    "the cipher %s is not supported; convert the key with openssl pkcs8 -topk8"
                                            .formatted(header.group(1)));
                };
        var iv = HEX.parseHex(header.group(2));
        var salted = concat(password.getBytes(UTF_8), Arrays.copyOf(iv, 8));
        var md5 = MessageDigest.getInstance("MD5");
        var first = md5.digest(salted);
        var secret = concat(first, md5.digest(concat(first, salted)));
        var algorithm = header.group(1).startsWith("AES") ? "AES" : "DESede";
        var cipher = Cipher.getInstance(algorithm + "/CBC/PKCS5Padding");
        cipher.init(
                Cipher.DECRYPT_MODE,
                new SecretKeySpec(secret, 0, keyBytes, algorithm),
                new IvParameterSpec(iv));
        try {
            return cipher.doFinal(key);
        } catch (GeneralSecurityException wrongPassword) {
            throw new InvalidKeyException(WRONG_PASSWORD);
        }
    }

    private static byte[] toPkcs8(String label, byte[] key) throws GeneralSecurityException {
        return switch (label) {
            case "PRIVATE KEY", ENCRYPTED_KEY -> key;
            case "RSA PRIVATE KEY" -> keyInfo(key, HEX.parseHex(RSA_WITHOUT_PARAMETERS));
            case "EC PRIVATE KEY" -> keyInfo(key, HEX.parseHex(EC_PUBLIC_KEY), curveOf(key));
            default ->
                    throw new InvalidKeyException(
                            "the format %s is not supported; convert it with openssl pkcs8 -topk8"
                                    .formatted(label));
        };
    }

    private static byte[] keyInfo(byte[] key, byte[]... algorithm) {
        return element(
                SEQUENCE,
                HEX.parseHex(VERSION),
                element(SEQUENCE, algorithm),
                element(OCTET_STRING, key));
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

    private static byte[] concat(byte[]... parts) {
        var all = new ByteArrayOutputStream();
        Arrays.stream(parts).forEach(all::writeBytes);
        return all.toByteArray();
    }
}
