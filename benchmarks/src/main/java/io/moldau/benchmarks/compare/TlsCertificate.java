package io.moldau.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/// A self-signed certificate for 127.0.0.1 that all brokers present and all clients trust.
record TlsCertificate(Path keyStore, String password) {
    static TlsCertificate create(Path directory) throws IOException, InterruptedException {
        var keyStore = directory.resolve("tls.p12");
        var password = UUID.randomUUID().toString();
        var log = directory.resolve("keytool.log");
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-groupname", "secp256r1"));
        command.addAll(List.of("-dname", "CN=benchmark", "-ext", "SAN=ip:127.0.0.1"));
        command.addAll(List.of("-keystore", keyStore.toString(), "-storepass", password));
        var keytool =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        if (keytool.start().waitFor() != 0) {
            throw new IOException("keytool did not create a certificate; see " + log);
        }
        return new TlsCertificate(keyStore, password);
    }

    Map<String, String> brokerSettings() {
        return Map.of(
                "ssl.keystore.type",
                "PKCS12",
                "ssl.keystore.location",
                keyStore.toString(),
                "ssl.keystore.password",
                password);
    }

    /// The clients offer one cipher suite, so that both systems use the same.
    Map<String, String> clientSettings() {
        return Map.of(
                "security.protocol",
                "SSL",
                "ssl.cipher.suites",
                "TLS_AES_256_GCM_SHA384",
                "ssl.truststore.type",
                "PKCS12",
                "ssl.truststore.location",
                keyStore.toString(),
                "ssl.truststore.password",
                password);
    }
}
