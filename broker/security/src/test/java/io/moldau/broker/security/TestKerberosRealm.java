package io.moldau.broker.security;

import static org.awaitility.Awaitility.await;

import io.moldau.env.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Runs an MIT Kerberos key distribution center (KDC) on loopback and creates keytabs. The realm is
/// configured entirely in files, with DNS lookups disabled.
public final class TestKerberosRealm implements AutoCloseable {
    private static final String NAME = "MOLDAU.TEST";
    private static final List<String> PROGRAMS = List.of("kdb5_util", "kadmin.local", "krb5kdc");

    private final Path directory;
    private final Process kdc;

    public TestKerberosRealm(Path directory) throws Exception {
        this.directory = Files.createDirectories(directory);
        var host = InetAddress.getLoopbackAddress().getHostAddress();
        int port = FreePorts.next();
        Files.writeString(configuration(), krb5Conf(host + ":" + port));
        Files.writeString(directory.resolve("kdc.conf"), kdcConf(host + ":" + port));
        run("kdb5_util", "create", "-s", "-r", NAME, "-P", "master");
        kdc = start("krb5kdc", "-n");
        await().until(() -> isListening(port));
    }

    private String krb5Conf(String address) {
        return """
        [libdefaults]
          default_realm = %1$s
          dns_lookup_realm = false
          dns_lookup_kdc = false
          dns_canonicalize_hostname = false
          rdns = false
          udp_preference_limit = 1
        [realms]
          %1$s = {
            kdc = %2$s
          }
        [domain_realm]
          localhost = %1$s
        """
                .formatted(NAME, address);
    }

    private String kdcConf(String address) {
        return """
        [kdcdefaults]
          kdc_listen = %2$s
          kdc_tcp_listen = %2$s
        [realms]
          %1$s = {
            database_name = %3$s/principal
            key_stash_file = %3$s/stash
            supported_enctypes = aes256-cts:normal
          }
        [logging]
          kdc = FILE:%3$s/kdc.log
        """
                .formatted(NAME, address, directory);
    }

    private static boolean isListening(int port) {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    /// Returns a message that names a missing program; empty if all are installed.
    public static Optional<String> missing() {
        return PROGRAMS.stream()
                .filter(program -> find(program).isEmpty())
                .findFirst()
                .map(program ->
                        program
                                + " is not installed, so the KDC cannot run: install krb5-kdc and"
                                + " krb5-admin-server");
    }

    private static Optional<Path> find(String program) {
        return Stream.concat(
                        Stream.of(System.getenv("PATH").split(File.pathSeparator)),
                        Stream.of("/usr/sbin"))
                .map(searchDirectory -> Path.of(searchDirectory, program))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /// Returns the `krb5.conf` for the clients and servers of the realm.
    public Path configuration() {
        return directory.resolve("krb5.conf");
    }

    /// Creates the principals and returns a keytab with their keys, named after the first
    /// principal.
    public Path keytab(String... principals) throws Exception {
        for (var principal : principals) {
            run("kadmin.local", "-r", NAME, "addprinc", "-randkey", principal);
        }
        return rekeyed(principals);
    }

    /// Generates new keys for the principals and adds them to the same keytab.
    public Path rekeyed(String... principals) throws Exception {
        var file = directory.resolve(principals[0].replace('/', '-') + ".keytab");
        for (var principal : principals) {
            run("kadmin.local", "-r", NAME, "ktadd", "-k", file.toString(), principal);
        }
        return file;
    }

    /// Returns the principal name qualified with the realm.
    public static String qualified(String principal) {
        return principal + "@" + NAME;
    }

    private void run(String... command) throws IOException, InterruptedException {
        var process = start(command);
        if (!process.waitFor(30, TimeUnit.SECONDS) || process.exitValue() != 0) {
            throw new IOException(
                    command[0] + ": " + Files.readString(directory.resolve(command[0] + ".log")));
        }
    }

    private Process start(String... command) throws IOException {
        var log = directory.resolve(command[0] + ".log").toFile();
        var line = command.clone();
        line[0] = find(command[0]).orElseThrow().toString();
        var builder = new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(log);
        builder.environment().put("KRB5_CONFIG", configuration().toString());
        builder.environment().put("KRB5_KDC_PROFILE", directory.resolve("kdc.conf").toString());
        return builder.start();
    }

    @Override
    public void close() {
        kdc.destroy();
    }
}
