package io.moldau.env;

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

/// A certificate authority that issues test certificates with `openssl`.
public final class TestCertificateAuthority {
    public static final String PASSWORD = "store-secret";

    private final Path directory;

    public TestCertificateAuthority(Path directory) throws IOException, InterruptedException {
        this.directory = Files.createDirectories(directory);
        run(
                "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2"
                        + " -keyout ca.key -out ca.pem -subj /CN=authority");
    }

    /// Returns the CA certificate, for use as a trust store.
    public Path trusted() {
        return directory.resolve("ca.pem");
    }

    /// Issues a certificate for 127.0.0.1 and returns a PEM file with the certificate and its key.
    public Path pem(String name) throws IOException, InterruptedException {
        return pem(name, 2);
    }

    /// Issues a PEM certificate that is valid for the given number of days.
    public Path pem(String name, int days) throws IOException, InterruptedException {
        return pem(name, days, "IP:127.0.0.1");
    }

    private Path pem(String name, int days, String altName)
            throws IOException, InterruptedException {
        run(
                "req -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout %s.key -out"
                                .formatted(name)
                        + " %s.csr -subj /O=moldau/CN=%s".formatted(name, name));
        Files.writeString(directory.resolve("names"), "subjectAltName=" + altName);
        run(
                "x509 -req -in %s.csr -CA ca.pem -CAkey ca.key -CAcreateserial -days %s"
                                .formatted(name, days)
                        + " -extfile names -out %s.crt".formatted(name));
        return Files.writeString(
                directory.resolve(name + ".pem"),
                Files.readString(directory.resolve(name + ".key"))
                        + Files.readString(directory.resolve(name + ".crt")));
    }

    /// Issues a certificate in a PKCS12 key store that is protected by [#PASSWORD].
    public Path pkcs12(String name) throws Exception {
        pem(name);
        run(
                "pkcs12 -export -in %s.pem -out %s.p12 -passout pass:".formatted(name, name)
                        + PASSWORD);
        return directory.resolve(name + ".p12");
    }

    /// Issues a certificate in a JKS key store that is protected by [#PASSWORD].
    public Path jks(String name) throws Exception {
        var password = PASSWORD.toCharArray();
        var from = KeyStore.getInstance(pkcs12(name).toFile(), password);
        var to = KeyStore.getInstance("JKS");
        to.load(null, null);
        var alias = from.aliases().nextElement();
        to.setKeyEntry(
                name, from.getKey(alias, password), password, from.getCertificateChain(alias));
        var file = directory.resolve(name + ".jks");
        try (var out = Files.newOutputStream(file)) {
            to.store(out, password);
        }
        return file;
    }

    /// Issues a new key and a certificate for 127.0.0.1, and returns them concatenated in PEM
    /// format.
    public String issue() throws IOException, InterruptedException {
        return issue(60);
    }

    /// Issues a new key and a certificate that is valid for the given number of days.
    public String issue(int days) throws IOException, InterruptedException {
        return Files.readString(pem("node", days));
    }

    /// Like [#issue()], for a host name.
    public String issueFor(String host) throws IOException, InterruptedException {
        return Files.readString(pem("node", 60, "DNS:" + host));
    }

    /// Returns the certificate of the last call of [#issue].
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

        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        var password = PASSWORD.toCharArray();
        keys.init(KeyStore.getInstance(pkcs12("node").toFile(), password), password);
        return keys.getKeyManagers();
    }

    /// Returns an SSL context that trusts this CA.
    ///
    /// @param keyManagers the key managers for client authentication, if any
    public SSLContext sslContext(KeyManager... keyManagers) throws Exception {
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("authority", read(trusted()));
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
                trusted().toString(),
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required"
                        + " username=\"%s\" password=\"%s\";".formatted(user, password));
    }

    /// Runs `openssl` in the authority's directory.
    public void run(String arguments) throws IOException, InterruptedException {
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
