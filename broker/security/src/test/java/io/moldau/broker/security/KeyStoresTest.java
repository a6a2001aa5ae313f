package io.moldau.broker.security;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.TestCertificateAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.KeyStore;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which keys and certificates a listener accepts at startup, on reload and in a dynamic
/// change.
class KeyStoresTest {
    private static final String PEM = "ssl.keystore.type=PEM";
    private static final String LOCATION = "~ssl.keystore.location=";
    private static final String MISMATCH = "the private key does not match the certificate";

    @TempDir static Path directory;
    private static TestCertificateAuthority authority;

    @BeforeAll
    static void createKeys() throws Exception {
        authority = new TestCertificateAuthority(directory);
        authority.pem("ec", 2);
        authority.pem("other", 9);
        for (var name : List.of("rsa", "rsa2")) {
            authority.run(
                    "req -x509 -newkey rsa:2048 -nodes -days 2 -subj /O=moldau/CN=ec -keyout %s.key -out %s.crt"
                            .formatted(name, name));
        }
    }

    private static String text(String file) throws Exception {
        return Files.readString(directory.resolve(file));
    }

    private static Path file(String text) throws Exception {
        return Files.writeString(Files.createTempFile(directory, "store", ".pem"), text);
    }

    private static long daysLeft(TestListener listener) {
        return listener.security.tls().flatMap(ListenerTls::validity).orElseThrow().daysLeft();
    }

    private static void assertAccepted(String... lines) {
        try (var listener = new TestListener("SSL", lines)) {
            assertThat(daysLeft(listener)).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @CsvSource({"ec, other", "rsa, rsa2", "ec, rsa", "rsa, ec"})
    void aPemKeyOfAnotherCertificateIsRejected(String key, String certificate) throws Exception {
        var keyText = text(key + ".key");
        var chain = text(certificate + ".crt");
        var file = file(keyText + chain);

        assertThatThrownBy(() -> new TestListener("SSL", PEM, LOCATION + file))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining(MISMATCH)
                .hasMessageContaining(file.toString());
        assertThatThrownBy(() ->
                        new TestListener(
                                "SASL_SSL",
                                PEM,
                                "ssl.keystore.key=" + keyText,
                                "ssl.keystore.certificate.chain=" + chain))
                .hasMessageContaining(MISMATCH);
    }

    @ParameterizedTest
    @ValueSource(strings = {"JKS", "PKCS12"})
    void aStoredKeyOfAnotherCertificateIsRejected(String type) throws Exception {
        var password = TestCertificateAuthority.PASSWORD.toCharArray();
        var keyPassword = "key-secret".toCharArray();
        var first = KeyStore.getInstance(authority.jks("first").toFile(), password);
        var second = KeyStore.getInstance(authority.jks("second").toFile(), password);
        var mixed = KeyStore.getInstance(type);
        mixed.load(null, null);
        mixed.setKeyEntry(
                "node",
                first.getKey("first", password),
                keyPassword,
                second.getCertificateChain("second"));
        var file = directory.resolve("mixed." + type);
        try (var out = Files.newOutputStream(file)) {
            mixed.store(out, password);
        }
        var config =
                TestListener.config(
                        "SSL",
                        "ssl.keystore.type=" + type,
                        LOCATION + file,
                        "ssl.key.password=key-secret",
                        "ssl.keystore.password=" + TestCertificateAuthority.PASSWORD);

        assertThatThrownBy(() -> ListenerSecurity.validate(config.listeners().getFirst(), config))
                .hasMessageContaining(MISMATCH);
    }

    @ParameterizedTest
    @CsvSource({
        "ec, ec, EC PRIVATE KEY",
        "ec, ec -aes256, DEK-Info",
        "ec, pkcs8 -topk8, ENCRYPTED PRIVATE KEY",
        "rsa, rsa -traditional, RSA PRIVATE KEY",
        "rsa, rsa -traditional -aes128, DEK-Info",
        "rsa, rsa -traditional -des3, DEK-Info",
    })
    void keysInEveryPemFormAreAccepted(String name, String command, String marker)
            throws Exception {
        authority.run("%s -in %s.key -out converted -passout pass:secret".formatted(command, name));
        var key = text("converted");
        var chain = text(name + ".crt");
        var password = "ssl.key.password=secret";

        assertThat(key).contains(marker);
        assertAccepted(PEM, password, LOCATION + file(chain + key));
        assertAccepted(
                PEM,
                password,
                "ssl.keystore.key=" + key.replace('\n', ' '),
                "ssl.keystore.certificate.chain=" + chain.replace('\n', ' '));
    }

    @Test
    void filesWithCrlfAByteOrderMarkAndCurveParametersAreAccepted() throws Exception {
        authority.run("ec -in ec.key -out sec1");
        authority.run("ecparam -name prime256v1 -out curve");
        var text = (text("curve") + text("sec1") + text("ec.crt")).replace("\n", "\r\n");

        for (var bytes : List.of(("\uFEFF" + text).getBytes(UTF_8), text.getBytes(UTF_16))) {
            var file = Files.write(file(""), bytes);
            assertAccepted(
                    PEM,
                    LOCATION + file,
                    "ssl.truststore.type=PEM",
                    "ssl.truststore.location=" + file);
        }
    }

    @Test
    void anEncryptedKeyNamesTheSettingForItsPassword() throws Exception {
        authority.run("ec -aes256 -in ec.key -out locked -passout pass:secret");
        var file = file(text("locked") + text("ec.crt"));

        assertThatThrownBy(() -> new TestListener("SSL", PEM, LOCATION + file))
                .hasMessageContaining("set ssl.key.password");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-v2 des3", "-v2 camellia256", "-scrypt"})
    void aKeyWithAnUnsupportedCipherNamesTheConversion(String cipher) throws Exception {
        authority.run("pkcs8 -topk8 %s -in ec.key -out old -passout pass:secret".formatted(cipher));
        var password = "ssl.key.password=secret";
        var file = file(text("old") + text("ec.crt"));
        var truncated =
                file(text("old").replaceFirst("\n.+\n-----END", "\n-----END") + text("ec.crt"));

        assertThatThrownBy(() -> new TestListener("SSL", PEM, password, LOCATION + file))
                .hasMessageContainingAll("not supported", "openssl pkcs8 -topk8 -v2 aes256");
        assertThatThrownBy(() -> new TestListener("SSL", PEM, password, LOCATION + truncated))
                .hasMessageContaining("corrupt");
        authority.run(
                "pkcs8 -topk8 -v2 aes256 -in old -out new -passin pass:secret -passout pass:secret");
        assertAccepted(PEM, password, LOCATION + file(text("new") + text("ec.crt")));
    }

    private static long daysLeftAfterReload(String replacement, String... more) throws Exception {
        var file = file(text("ec.pem"));
        var setting = more.length == 0 ? PEM : more[0];
        try (var listener = new TestListener("SSL", PEM, LOCATION + file, setting)) {
            Files.writeString(file, replacement);
            Files.setLastModifiedTime(file, FileTime.fromMillis(1));
            listener.security.tls().orElseThrow().refresh();
            return daysLeft(listener);
        }
    }

    @Test
    void aReloadKeepsTheCertificateIfTheNewKeyDoesNotMatch() throws Exception {
        assertThat(daysLeftAfterReload(text("ec.key") + text("other.crt"))).isEqualTo(1);
    }

    @Test
    void aReloadChangesTheNameUnlessThatIsExplicitlyForbidden() throws Exception {
        var other = text("other.pem");

        assertThat(daysLeftAfterReload(other)).isEqualTo(8);
        assertThat(daysLeftAfterReload(other, "ssl.allow.dn.changes=false")).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"other, ssl.allow.dn.changes", "rsa, ssl.allow.san.changes"})
    void aDynamicChangeOfNamesMustBeAllowed(String name, String setting) throws Exception {
        var current = LOCATION + directory.resolve("ec.pem");
        var next = LOCATION + file(text(name + ".key") + text(name + ".crt"));

        try (var strict = new TestListener("SSL", PEM, current);
                var lenient = new TestListener("SSL", PEM, current, "~" + setting + "=true")) {
            assertThat(strict.security.validationError(strict.changed(next)).orElseThrow())
                    .contains(setting + "=true");
            assertThat(lenient.security.validationError(lenient.changed(next))).isEmpty();
        }
    }
}
