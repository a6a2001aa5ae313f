package io.moldau.broker.security;

import io.moldau.env.KeyPairs;
import io.moldau.env.Pem;
import io.moldau.env.PemFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/// Prepares and checks the key stores that Kafka's `ssl.*` settings describe.
public final class KeyStores {
    private static final String KEY_LOCATION = "ssl.keystore.key.location";

    static final List<String> FILES =
            List.of("ssl.keystore.location", KEY_LOCATION, "ssl.truststore.location");

    private static final String KEY = "ssl.keystore.key";
    private static final String CHAIN = "ssl.keystore.certificate.chain";
    private static final String KEY_PASSWORD = "ssl.key.password";
    private static final String TRUSTED = "ssl.truststore.certificates";

    private KeyStores() {}

    /// The files of the key store and the trust store.
    public static List<Path> files(Map<String, ?> settings) {
        return FILES.stream()
                .map(settings::get)
                .filter(Objects::nonNull)
                .map(file -> Path.of(file.toString().strip()))
                .toList();
    }

    /// The settings with PEM files read and all PEM text in the form that Kafka's
    /// `DefaultSslEngineFactory` accepts. Settings that contradict each other are left for it to
    /// reject.
    public static Map<String, Object> withNormalizedPem(Map<String, Object> settings)
            throws IOException, GeneralSecurityException {
        var result = new HashMap<>(settings);
        if ("PEM".equals(settings.get("ssl.keystore.type"))) {
            if (result.get(KEY_LOCATION) instanceof String file && !file.isBlank()) {
                inlineFile(result, KEY_LOCATION, KEY);
                inlineFile(result, "ssl.keystore.location", CHAIN);
            } else {
                inlineFile(result, "ssl.keystore.location", KEY, CHAIN);
            }
            normalizeCertificates(result, CHAIN);
            if (result.get(KEY) instanceof Password text) {
                var password =
                        result.remove(KEY_PASSWORD) instanceof Password set ? set.value() : null;
                result.put(KEY, new Password(Pem.privateKey(text.value(), password)));
            }
        }
        if ("PEM".equals(settings.get("ssl.truststore.type"))) {
            inlineFile(result, "ssl.truststore.location", TRUSTED);
            normalizeCertificates(result, TRUSTED);
        }
        return result;
    }

    private static void inlineFile(Map<String, Object> settings, String location, String... inline)
            throws IOException {
        var names = List.of(inline);
        if (settings.get(location) instanceof String file
                && names.stream().map(settings::get).allMatch(Objects::isNull)) {
            var text = new Password(PemFile.text(Path.of(file.strip())));
            names.forEach(name -> settings.put(name, text));
            settings.remove(location);
        }
    }

    private static void normalizeCertificates(Map<String, Object> settings, String name)
            throws GeneralSecurityException {
        if (settings.get(name) instanceof Password text) {
            settings.put(name, new Password(Pem.certificates(text.value())));
        }
    }

    /// The certificate of each private key, after checking that the two belong together. A key that
    /// the passwords in `settings` do not unlock, as in the store of a plug-in, is not checked.
    ///
    /// @throws InvalidKeyException if a private key does not match its certificate
    public static List<X509Certificate> verifiedCertificates(
            KeyStore store, Map<String, Object> settings) throws GeneralSecurityException {
        var password = settings.getOrDefault(KEY_PASSWORD, settings.get("ssl.keystore.password"));
        var chars = password instanceof Password set ? set.value().toCharArray() : null;
        var certificates = new ArrayList<X509Certificate>();
        for (var alias : Collections.list(store.aliases())) {
            if (store.isKeyEntry(alias)
                    && store.getCertificate(alias) instanceof X509Certificate certificate) {
                var key = privateKey(store, alias, chars);
                if (key != null && !KeyPairs.matches(key, certificate.getPublicKey())) {
                    throw new InvalidKeyException(
                            "the private key does not match the certificate of %s; use the key that the certificate was issued for, and put that certificate first in its chain"
                                    .formatted(certificate.getSubjectX500Principal()));
                }
                certificates.add(certificate);
            }
        }
        return certificates;
    }

    private static @Nullable PrivateKey privateKey(
            KeyStore store, String alias, char @Nullable [] password)
            throws GeneralSecurityException {
        try {
            return store.getKey(alias, password) instanceof PrivateKey key ? key : null;
        } catch (UnrecoverableKeyException | KeyStoreException locked) {
            return null;
        }
    }
}
