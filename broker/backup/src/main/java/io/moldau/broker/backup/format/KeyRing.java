package io.moldau.broker.backup.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.proto.backup.Backup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// The secrets of `backup.key.file`, one on each line. The first encrypts, and any decrypts.
///
/// Each snapshot is encrypted with AES-256-GCM under a key of its own, which is the HMAC-SHA-256 of
/// a random salt under the secret. The object is the salt followed by the ciphertext.
public final class KeyRing {
    private static final int SECRET_CHARS_MIN = 32;
    private static final int FILE_BYTES_MAX = 64 << 10;
    private static final int SALT_BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final String HMAC = "HmacSHA256";
    private static final String CREATE =
            "Create one with 'openssl rand -base64 32', and keep a copy outside the bucket.";

    /// Reads the keys anew for each use, so that they can change while a node runs.
    public interface Source {
        KeyRing load() throws BackupException;
    }

    private final List<String> secrets;

    private KeyRing(List<String> secrets) {
        this.secrets = secrets;
    }

    /// @param file null if `backup.key.file` is not set
    public static KeyRing read(@Nullable Path file) throws BackupException {
        if (file == null) {
            throw new BackupException(
                    "Backups need a key, but backup.key.file is not set. " + CREATE);
        }
        try (var in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
            if (bytes.length > FILE_BYTES_MAX) {
                throw new IOException("it is larger than 64 KiB");
            }
            return of(UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
        } catch (BackupException e) {
            throw new BackupException(
                    "The key file %s cannot be used. %s".formatted(file, e.getMessage()));
        } catch (IOException e) {
            var reason =
                    switch (e) {
                        case NoSuchFileException _ -> "it does not exist";
                        case AccessDeniedException _ -> "this user may not read it";
                        case CharacterCodingException _ -> "it is not UTF-8 text";
                        default -> e.getMessage();
                    };
            throw new BackupException(
                    "The key file %s cannot be read: %s. Correct the file or backup.key.file."
                            .formatted(file, reason));
        }
    }

    /// Ignores a byte order mark, empty lines, lines that start with `#`, and surrounding spaces.
    public static KeyRing of(String text) throws BackupException {
        var secrets =
                text.replace("\uFEFF", "")
                        .lines()
                        .map(String::strip)
                        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                        .toList();
        if (secrets.isEmpty()
                || secrets.stream().anyMatch(secret -> secret.length() < SECRET_CHARS_MIN)) {
            throw new BackupException(
                    "Each line must be a random key of at least %s characters, not wrapped. %s"
                            .formatted(SECRET_CHARS_MIN, CREATE));
        }
        return new KeyRing(secrets);
    }

    /// Returns the fingerprint of the key that encrypts.
    public long keyId() {
        return idOf(secrets.getFirst());
    }

    /// Returns the fingerprints of all keys, in the order of the file.
    public List<Long> keyIds() {
        return secrets.stream().map(KeyRing::idOf).distinct().toList();
    }

    private static long idOf(String secret) {
        return ByteBuffer.wrap(hmac(secret, "key id".getBytes(UTF_8))).getLong();
    }

    /// @param random must be secure
    public byte[] encrypt(byte[] plain, LongSupplier random) {
        var salt = ByteBuffer.allocate(SALT_BYTES);
        while (salt.hasRemaining()) {
            salt.putLong(random.getAsLong());
        }
        try {
            var cipher = cipher(Cipher.ENCRYPT_MODE, secrets.getFirst(), salt.array());
            byte[] sealed =
                    Arrays.copyOf(salt.array(), SALT_BYTES + cipher.getOutputSize(plain.length));
            cipher.doFinal(plain, 0, plain.length, sealed, SALT_BYTES);
            return sealed;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK lacks AES-GCM", e);
        }
    }

    byte[] decrypt(Backup backup, byte[] sealed) throws BackupException {
        var id = BackupKeys.idOf(backup);
        var secret =
                secrets.stream()
                        .filter(each -> idOf(each) == backup.getKeyId())
                        .findFirst()
                        .orElseThrow(() ->
                                new BackupException(
                                        "The key is wrong: the backup %s was encrypted with the key whose fingerprint is %s, and the key file has %s. Add that key to the file as another line."
                                                .formatted(
                                                        id,
                                                        HexFormat.of()
                                                                .toHexDigits(backup.getKeyId()),
                                                        secrets.stream()
                                                                .map(each ->
                                                                        HexFormat.of()
                                                                                .toHexDigits(
                                                                                        idOf(each)))
                                                                .collect(
                                                                        Collectors.joining(
                                                                                ", ")))));
        try {
            return cipher(Cipher.DECRYPT_MODE, secret, Arrays.copyOf(sealed, SALT_BYTES))
                    .doFinal(sealed, SALT_BYTES, sealed.length - SALT_BYTES);
        } catch (GeneralSecurityException | IllegalArgumentException _) {
            throw BackupException.damaged(
                    new BackupKeys(backup.getClusterId()).of(backup.getMetadata().getKey()),
                    "was changed after it was encrypted");
        }
    }

    /// The nonce may be constant, because each key is used once.
    private static Cipher cipher(int mode, String secret, byte[] salt)
            throws GeneralSecurityException {
        var cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                mode,
                new SecretKeySpec(hmac(secret, salt), "AES"),
                new GCMParameterSpec(TAG_BITS, new byte[NONCE_BYTES]));
        return cipher;
    }

    private static byte[] hmac(String secret, byte[] data) {
        try {
            var mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(secret.getBytes(UTF_8), HMAC));
            return mac.doFinal(data);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK lacks " + HMAC, e);
        }
    }
}
