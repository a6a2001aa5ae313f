package io.moldau.broker.config;

import io.moldau.broker.setting.InvalidSettingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Derives the TLS settings as Bitnami's image does, from files with fixed names in its `certs`
/// directory and from the `KAFKA_TLS_*` variables. A setting that is given explicitly wins.
record BitnamiTls(ContainerImageVariables variables, MergedSettings merged) {
    private static final String TYPE = "KAFKA_TLS_TYPE";
    private static final String CLIENT_AUTH = "KAFKA_TLS_CLIENT_AUTH";
    private static final String TRUST_STORE = "KAFKA_TLS_TRUSTSTORE_FILE";
    private static final String PASSWORD = "KAFKA_CERTIFICATE_PASSWORD";
    private static final String DEFAULTS = "Bitnami's defaults";

    static void apply(ContainerImageVariables variables, MergedSettings merged) {
        var listeners = merged.listeners();
        List<String> encrypted = listeners.names().stream().filter(listeners::usesTls).toList();
        boolean hasTlsVariables = variables.has("KAFKA_(TLS_.*|CERTIFICATE_PASSWORD.*|CERTS_DIR)");
        if (!encrypted.isEmpty() && (hasTlsVariables || variables.hasBitnamiPrefix())) {
            new BitnamiTls(variables, merged).derive(encrypted, hasTlsVariables);
        }
    }

    private void derive(List<String> listeners, boolean hasTlsVariables) {
        String type = variables.get(TYPE).orElse("JKS").toUpperCase(Locale.ROOT);
        if (!List.of("JKS", "PEM").contains(type)) {
            throw new InvalidSettingException(TYPE + " must be JKS or PEM, not " + type + ".");
        }
        String suffix = type.toLowerCase(Locale.ROOT);
        Optional<Path> keyStore = inCerts("kafka.keystore." + suffix);
        if (keyStore.isEmpty() && !hasTlsVariables) {
            return;
        }
        keyStore.ifPresent(file -> keyStore(type, file));
        variables
                .get(TRUST_STORE)
                .map(Path::of)
                .or(() -> inCerts("kafka.truststore." + suffix))
                .ifPresent(file -> trustStore(type, file));
        variables.get(PASSWORD).ifPresent(password -> passwords(type, password));

        // Unlike Kafka, the image requires a client certificate by default.
        Optional<String> clientAuth = variables.get(CLIENT_AUTH);
        merged.putIfAbsent(
                "ssl.client.auth",
                clientAuth.orElse("required"),
                clientAuth.isPresent() ? CLIENT_AUTH : DEFAULTS);
        for (String listener : listeners) {
            String variable = "KAFKA_TLS_" + listener.toUpperCase(Locale.ROOT) + "_CLIENT_AUTH";
            String setting = ListenerSettings.PREFIX + listener + ".ssl.client.auth";
            variables
                    .get(variable)
                    .ifPresent(value -> merged.putIfAbsent(setting, value, variable));
        }
    }

    private void keyStore(String type, Path file) {
        if (isSet("ssl.keystore.location", "ssl.keystore.key")) {
            return;
        }
        merged.putIfAbsent("ssl.keystore.type", type, DEFAULTS);
        if (type.equals("JKS")) {
            merged.put("ssl.keystore.location", file.toString(), DEFAULTS);
            return;
        }
        Path key = file.resolveSibling("kafka.keystore.key");
        merged.put("ssl.keystore.key", ContainerImageVariables.content(TYPE, key), DEFAULTS);
        merged.put(
                "ssl.keystore.certificate.chain",
                ContainerImageVariables.content(TYPE, file),
                DEFAULTS);
    }

    private void trustStore(String type, Path file) {
        if (!isSet("ssl.truststore.location", "ssl.truststore.certificates")) {
            merged.putIfAbsent("ssl.truststore.type", type, DEFAULTS);
            merged.put("ssl.truststore.location", file.toString(), DEFAULTS);
        }
    }

    private void passwords(String type, String password) {
        merged.putIfAbsent("ssl.key.password", password, PASSWORD);
        if (type.equals("JKS")) {
            merged.putIfAbsent("ssl.keystore.password", password, PASSWORD);
            merged.putIfAbsent("ssl.truststore.password", password, PASSWORD);
        }
    }

    private boolean isSet(String location, String inline) {
        return merged.find(location).or(() -> merged.find(inline)).isPresent();
    }

    /// Returns the first file of this name in the directories where the image looks for
    /// certificates. A file that may exist but cannot be accessed is returned too, so that loading
    /// it fails.
    private Optional<Path> inCerts(String name) {
        String mounted = variables.get("KAFKA_MOUNTED_CONF_DIR").orElse("/bitnami/kafka/config");
        String certsDir =
                variables.get("KAFKA_CERTS_DIR").orElse("/opt/bitnami/kafka/config/certs");
        return List.of(Path.of(mounted, "certs", name), Path.of(certsDir, name)).stream()
                .filter(file -> !Files.notExists(file))
                .findFirst();
    }
}
