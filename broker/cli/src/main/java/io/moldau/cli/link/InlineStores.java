package io.moldau.cli.link;

import io.moldau.cli.common.CliException;
import io.moldau.env.PemFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.Base64;
import java.util.Collections;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Replaces the paths of a client's trust store and key store with their content in PEM format,
/// which Kafka's clients accept as settings (KIP-651).
final class InlineStores {
    private static final int PEM_LINE_LENGTH = 64;

    private InlineStores() {}

    /// @throws NoSuchFileException if a store does not exist
    static void inline(Map<String, String> config) throws IOException {
        inline(config, "truststore");
        inline(config, "keystore");
    }

    private static void inline(Map<String, String> config, String store) throws IOException {
        var prefix = "ssl." + store + ".";
        var location = config.remove(prefix + "location");
        if (location == null || location.isEmpty()) {
            return;
        }
        var file = Path.of(location);
        var type = config.getOrDefault(prefix + "type", "JKS");
        var password = config.remove(prefix + "password");
        config.put(prefix + "type", "PEM");
        boolean isTrustStore = store.equals("truststore");
        if (type.equalsIgnoreCase("PEM")) {
            var text = PemFile.text(file);
            config.put(prefix + (isTrustStore ? "certificates" : "certificate.chain"), text);
            if (!isTrustStore) {
                config.put(prefix + "key", text);
            }
            return;
        }
        try (var in = Files.newInputStream(file)) {
            var loaded = KeyStore.getInstance(type);
            loaded.load(in, charsOf(password));
            if (isTrustStore) {
                config.put(prefix + "certificates", certificatesOf(loaded));
            } else {
                var keyPassword = config.remove("ssl.key.password");
                putKey(loaded, keyPassword == null ? password : keyPassword, config);
            }
        } catch (NoSuchFileException missing) {
            throw missing;
        } catch (IOException | GeneralSecurityException e) {
            throw CliException.usage(
                    "Cannot read %s as %s (%s): check %stype and the passwords."
                            .formatted(file, type, e.getMessage(), prefix));
        }
    }

    private static char @Nullable [] charsOf(@Nullable String password) {
        return password == null ? null : password.toCharArray();
    }

    private static String certificatesOf(KeyStore store) throws GeneralSecurityException {
        var text = new StringBuilder();
        for (var alias : Collections.list(store.aliases())) {
            var certificate = store.getCertificate(alias);
            if (certificate != null) {
                text.append(pem(certificate));
            }
        }
        if (text.isEmpty()) {
            throw new GeneralSecurityException("it has no readable certificate");
        }
        return text.toString();
    }

    private static void putKey(
            KeyStore store, @Nullable String password, Map<String, String> config)
            throws GeneralSecurityException {
        for (var alias : Collections.list(store.aliases())) {
            if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                var chain = new StringBuilder();
                for (var certificate : store.getCertificateChain(alias)) {
                    chain.append(pem(certificate));
                }
                config.put("ssl.keystore.certificate.chain", chain.toString());
                config.put(
                        "ssl.keystore.key",
                        pem("PRIVATE KEY", store.getKey(alias, charsOf(password)).getEncoded()));
                return;
            }
        }
        throw new GeneralSecurityException("it has no private key");
    }

    private static String pem(Certificate certificate) throws GeneralSecurityException {
        return pem("CERTIFICATE", certificate.getEncoded());
    }

    private static String pem(String label, byte[] der) {
        var encoder =
                Base64.getMimeEncoder(PEM_LINE_LENGTH, "\n".getBytes(StandardCharsets.US_ASCII));
        return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
                .formatted(label, encoder.encodeToString(der), label);
    }
}
