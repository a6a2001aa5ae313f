package io.moldau.chaos.packages;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.BrokerProcess.Launch;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The profile `archive-tests` of `deploy/pom.xml` also runs the SASL, plug-in and JMX tests with
/// the archive.
@Tag(Tier.FULL)
class ArchiveIT {
    @TempDir static Path directory;
    private static Path home;
    private static Path runtime;
    private static Shell shell;

    @BeforeAll
    static void unpack() throws Exception {
        home = Files.createDirectory(directory.resolve("another place"));
        runtime = home.resolve("lib/moldau-runtime");
        shell = Shell.in(home);
        shell.run("tar -xzf \"$1\" --strip-components=1", Packages.endingWith(".tar.gz"));
    }

    @Test
    void aNodeUsesTheRuntimeAndTheCache() throws Exception {
        var launch =
                Launch.of(
                                home.resolve("bin/moldau"),
                                directory.resolve("node"),
                                AcceptanceSupport.freePort())
                        .withEnvironment(Map.of("XDG_CACHE_HOME", directory.toString()));

        try (var broker = BrokerProcess.start(launch)) {
            assertThat(shell.run("cat /proc/$1/maps", broker.pid()))
                    .contains(runtime + "/lib/server/libjvm.so", home + "/lib/moldau.aot");
        }
    }

    /// JDK 25 runs cached machine code even on a processor that lacks its instructions.
    @ParameterizedTest
    @CsvSource({"start --help, moldau.aot", "--version, moldau-tools.aot"})
    void theCachesHaveNoMachineCode(String arguments, String cache) throws Exception {
        var output =
                shell.run(
                        "MOLDAU_JVM_OPTS='-XX:AOTMode=on -Xlog:aot,aot+codecache+init' bin/moldau $1",
                        arguments);

        assertThat(output).contains("/lib/" + cache).doesNotContain("AOT code entries");
    }

    @ParameterizedTest
    @CsvSource({
        "kafka-topics, topics",
        "kafka-consumer-groups, groups",
        "kafka-groups, groups",
        "kafka-configs, configs",
        "kafka-console-producer, produce",
        "kafka-console-consumer, consume"
    })
    void hasKafkasToolsAsCommands(String tool, String command) throws Exception {
        assertThat(shell.run("bin/$1 --help", tool)).contains("moldau " + command);
        assertThat(shell.run("bin/$1.sh --help", tool)).contains("moldau " + command);
    }

    @Test
    void hasTheLicenses() {
        assertThat(home.resolve("LICENSES.txt")).content().contains("Apache Kafka");
        assertThat(runtime.resolve("legal/java.base/LICENSE")).content().contains("CLASSPATH");
        assertThat(runtime.resolve("legal/java.xml/LICENSE")).isRegularFile();
    }

    @Test
    void hasRootCertificatesButNotThoseOfTheBuildMachine() throws Exception {
        var store = runtime.resolve("lib/security/cacerts");
        var ofMachine = Path.of("/etc/ssl/certs/java/cacerts");

        assertThat(KeyStore.getInstance(store.toFile(), (char[]) null).size()).isGreaterThan(50);
        assertThat(Files.exists(ofMachine) && Files.mismatch(store, ofMachine) < 0).isFalse();
    }

    @Test
    void theSbomListsTheRuntimeTheJarsAndWhatTheyShade() throws Exception {
        var sbom = new ObjectMapper().readTree(Packages.endingWith(".cdx.json").toFile());

        assertThat(sbom.findValuesAsText("bom-ref")).doesNotHaveDuplicates();
        assertThat(sbom.findValuesAsText("purl"))
                .contains("pkg:generic/openjdk@" + System.getProperty("java.version"))
                .anyMatch(purl -> purl.startsWith("pkg:maven/org.apache.kafka/kafka-clients@"))
                .noneMatch(purl -> purl.contains("junit"));
        assertThat(sbom.findValuesAsText("bom-ref"))
                .anyMatch(
                        reference -> reference.matches("ratis-thirdparty.*!pkg:maven/io.netty/.*"));
        assertThat(shell.run("sha256sum lib/moldau"))
                .startsWith(sbom.at("/metadata/component/hashes/0/content").asText("none"));
    }

    @Test
    void everyFileHasItsChecksum() throws Exception {
        assertThat(Shell.in(Packages.directory()).run("sha256sum --check SHA256SUMS").lines())
                .hasSize(4);
    }

    @Test
    void linkingAndPackagingAgainWithTheSameCachesGivesTheSameChecksums() throws Exception {
        var sbom = Packages.endingWith(".cdx.json");
        var version = new ObjectMapper().readTree(sbom.toFile()).at("/metadata/component/version");

        Shell.in(directory)
                .run(
                        """
                        umask 077
                        export TZ=Asia/Seoul
                        "$1/bin/java" -XX:TieredStopAtLevel=1 "$2/LinkRuntime.java" runtime
                        "$2/build-packages" "$3" "$4" runtime "$5" "$6" again
                        """,
                        System.getProperty("java.home"),
                        AcceptanceSupport.checkout().resolve("deploy/src/main/packaging"),
                        version.asText(),
                        Packages.directory().resolve("moldau"),
                        sbom,
                        Packages.endingWith(".tar.gz"));

        assertThat(directory.resolve("again/SHA256SUMS"))
                .hasSameTextualContentAs(Packages.directory().resolve("SHA256SUMS"));
    }
}
