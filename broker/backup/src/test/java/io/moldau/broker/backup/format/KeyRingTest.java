package io.moldau.broker.backup.format;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.proto.backup.Backup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyRingTest {
    private static final String OLD = "0123456789abcdefghijklmnopqrstuvwxyz+/ABCDE=";
    private static final String NEW = "EDCBA/+zyxwvutsrqponmlkjihgfedcba9876543210=";
    private static final byte[] PLAIN = "password=secret".getBytes(UTF_8);

    @TempDir Path directory;

    private static byte[] encrypt(String keys) throws BackupException {
        return KeyRing.of(keys).encrypt(PLAIN, new SecureRandom()::nextLong);
    }

    private static Backup backupOf(String keys) throws BackupException {
        return Backup.newBuilder().setKeyId(KeyRing.of(keys).keyId()).build();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                OLD,
                OLD + "\n",
                OLD + "\r\n",
                "\uFEFF" + OLD,
                "# backups\n\n  " + OLD + " \t\n\n"
            })
    void theFormOfTheFileDoesNotChangeTheKey(String text) throws IOException {
        var keys = KeyRing.read(Files.writeString(directory.resolve("key"), text));

        assertThat(keys.decrypt(backupOf(OLD), encrypt(OLD))).isEqualTo(PLAIN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "# only a comment", "short", OLD + "\nshort"})
    void aFileWithoutLongKeysIsRejected(String text) throws IOException {
        var file = Files.writeString(directory.resolve("key"), text);

        assertThatThrownBy(() -> KeyRing.read(file))
                .hasMessageContainingAll(file.toString(), "at least 32 characters")
                .hasMessageNotContaining(OLD);
    }

    @Test
    void aFileInAnotherEncodingOrNoFileIsNamed() throws IOException {
        var file = Files.writeString(directory.resolve("key"), OLD, UTF_16);

        assertThatThrownBy(() -> KeyRing.read(file)).hasMessageContaining("not UTF-8");
        assertThatThrownBy(() -> KeyRing.read(directory.resolve("none")))
                .hasMessageContaining("does not exist");
    }

    @Test
    void afterARotationTheFirstKeyEncryptsAndBothDecrypt() throws IOException {
        var both = NEW + "\n" + OLD;

        assertThat(KeyRing.of(both).decrypt(backupOf(OLD), encrypt(OLD))).isEqualTo(PLAIN);
        assertThat(KeyRing.of(NEW).decrypt(backupOf(both), encrypt(both))).isEqualTo(PLAIN);
    }

    @Test
    void aWrongKeyIsNamedByItsFingerprint() {
        assertThatThrownBy(() -> KeyRing.of(NEW).decrypt(backupOf(OLD), encrypt(OLD)))
                .hasMessageStartingWith("The key is wrong")
                .hasMessageNotContainingAny(OLD, NEW);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 35, 60})
    void aChangedByteIsDetected(int position) throws IOException {
        byte[] sealed = encrypt(OLD);
        sealed[position] ^= 1;

        assertThatThrownBy(() -> KeyRing.of(OLD).decrypt(backupOf(OLD), sealed))
                .hasMessageContaining("was changed after it was encrypted");
    }

    @Test
    void eachEncryptionHasAKeyOfItsOwn() throws IOException {
        assertThat(Arrays.copyOfRange(encrypt(OLD), 32, 47))
                .isNotEqualTo(Arrays.copyOfRange(encrypt(OLD), 32, 47));
    }
}
