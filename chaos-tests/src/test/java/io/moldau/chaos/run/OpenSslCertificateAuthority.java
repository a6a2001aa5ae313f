package io.moldau.chaos.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// A certificate authority for tests that signs certificates with `openssl`, as an operator would.
public final class OpenSslCertificateAuthority {
    private static final String PASSWORD = "store-secret";

    private final Path directory;

    public OpenSslCertificateAuthority(Path directory) throws IOException, InterruptedException {
        this.directory = Files.createDirectories(directory);
        openssl(
                "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2"
                        + " -keyout ca.key -out ca.pem -subj /CN=authority");
        Files.writeString(directory.resolve("names"), "subjectAltName=IP:127.0.0.1\n");
    }

    /// Returns the PEM file with the CA certificate, for use as a truststore.
    public Path caCertificateFile() {
        return directory.resolve("ca.pem");
    }

    /// Issues a new key and a certificate for 127.0.0.1, and returns them concatenated in PEM
    /// format.
    public String issue() throws IOException, InterruptedException {
        return issue(60);
    }

    /// Issues a new key and a certificate that is valid for the given number of days.
    public String issue(int days) throws IOException, InterruptedException {
        openssl(
                "req -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout node.key"
                        + " -out node.csr -subj /CN=node");
        openssl(
                "x509 -req -in node.csr -CA ca.pem -CAkey ca.key -CAcreateserial -days %s"
                                .formatted(Integer.toString(days))
                        + " -extfile names -out node.crt");
        return Files.readString(directory.resolve("node.key"))
                + Files.readString(directory.resolve("node.crt"));
    }

    /// Returns the most recently issued certificate.
    public Certificate lastIssued() throws Exception {
        return read(directory.resolve("node.crt"));
    }

    private static Certificate read(Path file) throws Exception {
        try (var in = Files.newInputStream(file)) {
            return CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }

    /// Issues a new certificate and returns the key managers that present it.
    public KeyManager[] keyManagers() throws Exception {
        issue();
        openssl(
                "pkcs12 -export -in node.crt -inkey node.key -out node.p12 -passout pass:"
                        + PASSWORD);
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        var password = PASSWORD.toCharArray();
        keys.init(KeyStore.getInstance(directory.resolve("node.p12").toFile(), password), password);
        return keys.getKeyManagers();
    }

    /// Returns an SSL context that trusts this CA.
    ///
    /// @param keyManagers the key managers for client authentication, if any
    public SSLContext sslContext(KeyManager... keyManagers) throws Exception {
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("authority", read(caCertificateFile()));
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        var context = SSLContext.getInstance("TLS");
        context.init(keyManagers, trust.getTrustManagers(), null);
        return context;
    }

    /// Returns the configuration of a Kafka client that authenticates with SCRAM-SHA-512 over TLS.
    public Map<String, Object> scramClientConfig(String user, String password) {
        return Map.of(
                "security.protocol",
                "SASL_SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                caCertificateFile().toString(),
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required"
                        + " username=\"%s\" password=\"%s\";".formatted(user, password));
    }

    private void openssl(String arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of("openssl"));
        command.addAll(List.of(arguments.split(" ", -1)));
        var log = directory.resolve("openssl.log");
        var process =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        if (!process.waitFor(60, TimeUnit.SECONDS) || process.exitValue() != 0) {
            throw new IOException(arguments + ": " + Files.readString(log));
        }
    }
}
