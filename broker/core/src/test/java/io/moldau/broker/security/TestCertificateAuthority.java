package io.moldau.broker.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// A certificate authority that issues test certificates with `openssl`.
public final class TestCertificateAuthority {
    public static final String PASSWORD = "store-secret";

    private final Path directory;

    public TestCertificateAuthority(Path directory) throws Exception {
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
    public Path pem(String name) throws Exception {
        return pem(name, 2);
    }

    /// Issues a PEM certificate that is valid for the given number of days.
    Path pem(String name, int days) throws Exception {
        run(
                "req -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout %s.key -out"
                                .formatted(name)
                        + " %s.csr -subj /O=moldau/CN=%s".formatted(name, name));
        Files.writeString(directory.resolve("names"), "subjectAltName=IP:127.0.0.1\n");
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

    /// Runs `openssl` in the authority's directory.
    void run(String arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of("openssl"));
        command.addAll(List.of(arguments.split(" ", -1)));
        var log = directory.resolve("openssl.log");
        var process =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        if (!process.waitFor(30, TimeUnit.SECONDS) || process.exitValue() != 0) {
            throw new IOException(arguments + ": " + Files.readString(log));
        }
    }
}
