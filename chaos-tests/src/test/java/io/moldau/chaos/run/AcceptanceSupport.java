package io.moldau.chaos.run;

import io.moldau.chaos.run.BrokerProcess.Launch;
import io.moldau.env.FreePorts;
import io.moldau.testing.TestClients;
import io.moldau.testing.TestShards;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/// Starts brokers and locates files for the acceptance tests. It is configured by system
/// properties:
///
/// - `moldau.executable`: the `moldau` executable from which each test starts its brokers; or
/// - `moldau.target`: the HOST:PORT of a running broker, for the tests that need only an address;
/// - `moldau.checkout`: the repository root, by default the parent of the working directory;
/// - `moldau.work`: the directory for data, logs and reports, by default `target/acceptance`;
/// - `moldau.clients`: the directory of the downloaded clients, by default `target/clients` of this
///   module;
/// - `moldau.port.base`: the first port to use; by default [FreePorts] allocates ports.
public final class AcceptanceSupport {
    private static final AtomicInteger NEXT_PORT =
            new AtomicInteger(Integer.getInteger("moldau.port.base", 0));

    private static final Map<String, Integer> USES_BY_NAME = new ConcurrentHashMap<>();

    private AcceptanceSupport() {}

    /// Starts a broker. Skips the test if `moldau.target` is set.
    public static BrokerProcess startBroker(String name, String... overrides) {
        return BrokerProcess.start(launch(name).withOverrides(overrides));
    }

    /// Starts a cluster and waits until all nodes serve requests.
    public static ClusterProcess startCluster(String name, int size, String... overrides) {
        var cluster = cluster(name, size, overrides);
        try {
            cluster.start();
            return cluster;
        } catch (IllegalStateException e) {
            cluster.close();
            throw e;
        }
    }

    /// Creates a cluster without starting it.
    public static ClusterProcess cluster(String name, int size, String... overrides) {
        return cluster(name, size, (_, launch) -> launch.withOverrides(overrides));
    }

    /// Creates a cluster whose nodes differ, without starting it.
    public static ClusterProcess cluster(
            String name, int size, BiFunction<Integer, Launch, Launch> customizer) {
        requireOwnBrokers();
        return new ClusterProcess(
                executable(),
                freshHome(name),
                size,
                _ -> ClusterProcess.Addresses.from(AcceptanceSupport::freePort),
                (id, launch) -> customizer.apply(id, varied(name, id, launch)));
    }

    public static TestClients clients(ClusterProcess cluster) {
        return TestClients.of(cluster.bootstrap());
    }

    public static Launch launch(String name) {
        return varied(name, 1, launchWithDefaults(name));
    }

    /// Draws the node's number of shards, which later overrides replace, and lets the test fail if
    /// the node leaves a request without a response or logs an unexpected stack trace.
    public static Launch varied(String name, int id, Launch launch) {
        return launch.withOverrides("num.io.threads=" + TestShards.drawFor(name, id))
                .withLogCheck();
    }

    /// Like [#launch], with the number of shards that the node chooses itself.
    public static Launch launchWithDefaults(String name) {
        requireOwnBrokers();
        return Launch.of(executable(), freshHome(name), freePort());
    }

    /// Creates a broker that is configured only by environment variables, without starting it.
    ///
    /// @param port the port on which it will listen
    public static BrokerProcess bare(String name, int port, Map<String, String> environment) {
        requireOwnBrokers();
        var home = freshHome(name);
        return BrokerProcess.of(Launch.bare(executable(), home, port, environment));
    }

    /// Returns an empty directory. If an earlier test of this run used the same name, its logs are
    /// kept beside it, because that test may have failed.
    private static Path freshHome(String name) {
        var home = workDirectory().resolve(name);
        int use = USES_BY_NAME.merge(name, 1, Integer::sum);
        if (use > 1 && Files.exists(home)) {
            var kept = cleanDirectory(workDirectory().resolve(name + ".logs-" + (use - 1)));
            try (var files =
                    Files.find(
                            home,
                            2,
                            (file, _) -> file.toString().matches(".*/broker-\\d+\\.log"))) {
                for (var log : files.toList()) {
                    var target = kept.resolve(home.relativize(log));
                    Files.createDirectories(target.getParent());
                    Files.move(log, target);
                }
            } catch (IOException e) {
                throw new UncheckedIOException("cannot keep the logs of " + home, e);
            }
        }
        return cleanDirectory(home);
    }

    private static void requireOwnBrokers() {
        Assumptions.assumeTrue(
                System.getProperty("moldau.target") == null,
                "the test must start its own broker, but moldau.target is set");
    }

    /// Returns the address of the running broker to test, if one is configured.
    public static Optional<String> target() {
        return Optional.ofNullable(System.getProperty("moldau.target"));
    }

    /// Returns the `moldau` executable.
    public static Path executable() {
        var property = System.getProperty("moldau.executable");
        if (property == null) {
            throw new IllegalStateException(
                    "no broker to test: set -Dmoldau.executable=FILE or -Dmoldau.target=HOST:PORT");
        }
        return Path.of(property).toAbsolutePath();
    }

    public static Path workDirectory() {
        return Path.of(System.getProperty("moldau.work", "target/acceptance")).toAbsolutePath();
    }

    /// Returns the path of a human-readable report, next to the other build outputs.
    public static Path report(String fileName) {
        return workDirectory().getParent().resolve(fileName);
    }

    /// Returns the directory with the jars of a client, by its name in `clients/pom.xml`.
    public static Path client(String name) {
        return clientsDirectory().resolve(name);
    }

    private static Path clientsDirectory() {
        var property = System.getProperty("moldau.clients");
        return Stream.of(
                        property == null ? "target/clients" : property,
                        "../chaos-tests/target/clients")
                .map(directory -> Path.of(directory).toAbsolutePath().normalize())
                .filter(Files::isDirectory)
                .findFirst()
                .orElseThrow(() ->
                        new IllegalStateException(
                                "the test clients are missing: run mvn -f chaos-tests/clients"
                                        + " package"));
    }

    public static Path checkout() {
        return Path.of(System.getProperty("moldau.checkout", "..")).toAbsolutePath().normalize();
    }

    public static int freePort() {
        if (NEXT_PORT.get() > 0) {
            return NEXT_PORT.getAndIncrement();
        }
        return FreePorts.next();
    }

    /// Deletes the directory if an earlier run created it, and returns its path.
    public static Path cleanDirectory(Path directory) {
        if (!Files.exists(directory)) {
            return directory;
        }
        try (var files = Files.walk(directory)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + directory, e);
        }
    }

    /// Returns the class path for a program in a separate JVM: only the test classes and the jars
    /// of one client.
    public static String classPath(Class<?> program, Path jars) {
        try {
            var testClasses =
                    Path.of(program.getProtectionDomain().getCodeSource().getLocation().toURI());
            return testClasses + ":" + jars + "/*";
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Returns the `java` command of this JVM, with options that make short programs start quickly.
    public static List<String> java(String heap) {
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return List.of(
                java,
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xshare:auto",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "-Xmx" + heap);
    }
}
