package io.moldau.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.peer.PemKeys;
import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// Converts PEM text to what Kafka's key store reads: certificates, and a private key in PKCS#8.
///
/// Source: RFC 7468 (PEM), RFC 5208 (PKCS#8), RFC 8017 (PKCS#1), RFC 5915 (SEC1), RFC 1421
/// (encryption headers).
final class Pem {
    static final String ENCRYPTED_KEY = "ENCRYPTED PRIVATE KEY";

    private static final Pattern BLOCK =
            Pattern.compile("-+BEGIN\\s+([A-Z0-9\\s]+?)-+(.*?)-+END[A-Z0-9\\s]+-+", Pattern.DOTALL);
    private static final Pattern ENCRYPTION =
            Pattern.compile("DEK-Info:\\s*([A-Z0-9-]+),(\\p{XDigit}+)");
    private static final Pattern HEADER = Pattern.compile("[\\w-]+:[ \\t]*\\S+");

    private static final HexFormat HEX = HexFormat.of();

    private Pem() {}

    /// The certificates in `text`, in order.
    static String certificates(String text) throws GeneralSecurityException {
        var blocks = blocks(text, "CERTIFICATE");
        if (blocks.isEmpty()) {
            throw new GeneralSecurityException("the PEM text contains no certificate");
        }
        return blocks.stream()
                .map(block -> format("CERTIFICATE", content(block)))
                .collect(Collectors.joining());
    }

    /// The only private key in `text`, in PKCS#8. An encrypted PKCS#8 key stays encrypted.
    static String privateKey(String text, @Nullable String password)
            throws GeneralSecurityException {
        var blocks = blocks(text, "PRIVATE KEY");
        if (blocks.size() != 1) {
            throw new InvalidKeyException(
                    "the PEM text must contain one private key, and contains " + blocks.size());
        }
        var block = blocks.getFirst();
        var label = label(block);
        if (password == null && (label.equals(ENCRYPTED_KEY) || block.group().contains("DEK-"))) {
            throw new InvalidKeyException("the private key is encrypted; set ssl.key.password");
        }
        var key = decrypted(block, password);
        return switch (label) {
            case "PRIVATE KEY", ENCRYPTED_KEY -> format(label, key);
            case "RSA PRIVATE KEY", "EC PRIVATE KEY" -> PemKeys.toPkcs8(format(label, key));
            default ->
                    throw new InvalidKeyException(
                            "the format %s is not supported; convert it with openssl pkcs8 -topk8"
                                    .formatted(label));
        };
    }

    private static List<MatchResult> blocks(String text, String labelSuffix) {
        return BLOCK.matcher(text)
                .results()
                .filter(block -> label(block).endsWith(labelSuffix))
                .toList();
    }

    private static String label(MatchResult block) {
        return block.group(1).strip().replaceAll("\\s+", " ");
    }

    private static byte[] content(MatchResult block) {
        var base64 = HEADER.matcher(block.group(2)).replaceAll("").replaceAll("\\s", "");
        return Base64.getDecoder().decode(base64);
    }

    private static String format(String label, byte[] der) {
        return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
                .formatted(label, Base64.getMimeEncoder().encodeToString(der), label);
    }

    /// OpenSSL derives the key from the password and the first eight bytes of the IV with MD5.
    private static byte[] decrypted(MatchResult block, @Nullable String password)
            throws GeneralSecurityException {
        var header = ENCRYPTION.matcher(block.group(2));
        if (password == null || !header.find()) {
            return content(block);
        }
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
            return cipher.doFinal(content(block));
        } catch (GeneralSecurityException wrongPassword) {
            throw new InvalidKeyException("ssl.key.password does not decrypt the private key");
        }
    }

    private static byte[] concat(byte[]... parts) {
        var all = new ByteArrayOutputStream();
        Arrays.stream(parts).forEach(all::writeBytes);
        return all.toByteArray();
    }
}
