package io.moldau.testkit.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Prerequisites;
import io.moldau.testing.Tier;
import io.moldau.testing.Tutorial;
import java.io.File;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Copies each example of docs/develop/testing.md and docs/start/first-application.md, and the
/// project `lifecycle-tests`, out of the checkout and runs it as a user would.
@Tag(Tier.FULL)
class ExamplesIT {
    private static final String PYTHON = "/usr/bin/python3";
    private static final String VERSION = System.getProperty("moldau.version");

    /// The library is installed under a version of its own, which leaves a real installation
    /// intact.
    private static final String TEST_VERSION =
            VERSION + "-examples-" + ProcessHandle.current().pid();

    private static final Path GROUP =
            Path.of(System.getProperty("moldau.maven.repository"), "io", "moldau");

    /// The classifier of the jar with the runtime.
    private static final String RUNTIME = System.getProperty("moldau.testkit.runtime");

    private static final Path GRADLE =
            Path.of("../../chaos-tests/target/clients/gradle/bin/gradle").toAbsolutePath();

    @TempDir Path project;

    private final Map<String, String> environment =
            new HashMap<>(Map.of("JAVA_HOME", System.getProperty("java.home")));

    private record Result(int status, String output) {}

    @BeforeAll
    static void install() throws IOException {
        for (var pom : Map.of("moldau", "../../pom.xml", "moldau-testkit", "pom.xml").entrySet()) {
            var text = Files.readString(Path.of(pom.getValue()));
            Files.writeString(
                    installed(pom.getKey(), ".pom"),
                    text.replace("<version>" + VERSION + "<", "<version>" + TEST_VERSION + "<"));
        }
        var jar = System.getProperty("moldau.testkit.jar");
        for (var suffix : List.of(".jar", "-" + RUNTIME + ".jar")) {
            Files.copy(
                    Path.of(jar.replaceFirst("[.]jar$", suffix)),
                    installed("moldau-testkit", suffix));
        }
    }

    private static Path installed(String artifact, String suffix) throws IOException {
        var directory = Files.createDirectories(GROUP.resolve(artifact).resolve(TEST_VERSION));
        return directory.resolve(artifact + "-" + TEST_VERSION + suffix);
    }

    @AfterAll
    static void uninstall() throws IOException {
        for (var artifact : List.of("moldau", "moldau-testkit")) {
            try (var files = Files.walk(GROUP.resolve(artifact).resolve(TEST_VERSION))) {
                for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    @Test
    void junitExampleRunsOnJava17AndExplainsAMissingJava25() throws Exception {
        copy("junit");
        environment.put("JAVA_HOME", java17().toString());
        environment.put("MOLDAU_JAVA_HOME", System.getProperty("java.home"));

        assertThat(succeeds(maven("test")))
                .contains("Java version: 17", "Tests run: 4, Failures: 0, Errors: 0, Skipped: 0");

        environment.putAll(
                Map.of("MOLDAU_JAVA_HOME", "", "MOLDAU_JAVA_FOLDERS", project.toString()));
        environment.put("PATH", java17().resolve("bin") + ":" + System.getenv("PATH"));
        assertThat(run(maven("surefire:test", "-Dtest=OrdersTest")).output())
                .contains(
                        "needs Java 25 or later",
                        "https://adoptium.net",
                        "MOLDAU_JAVA_HOME",
                        "classifier " + RUNTIME,
                        "BUILD FAILURE");
    }

    /// The extension refers to a type that JUnit has only since 5.12.
    @Test
    void junitExampleRunsOnAnOldJUnit() throws Exception {
        copy("junit");

        assertThat(succeeds(maven("test", "-Djunit.version=5.10.2", "-Dtest=OrdersTest")))
                .contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
    }

    @ParameterizedTest(name = "JUnit {0}, Spring Boot {1}")
    @CsvSource({"5.14.4, 3.5.6", "6.1.3, 4.2.0"})
    void lifecycleTestsPassWithOnlyJava17(String junit, String boot) throws Exception {
        copy(Path.of("lifecycle-tests"));

        var command = maven("test", "-Djunit.version=" + junit, "-Dboot.version=" + boot);

        assertThat(succeeds(withOnlyJava17(command)))
                .contains("Java version: 17", "Tests run: 21, Failures: 0, Errors: 0, Skipped: 0");
        assertThat(project.resolve("cache/moldau/runtimes").toFile().listFiles(File::isDirectory))
                .hasSize(1);
    }

    @Test
    void gradleExampleRunsWithOnlyJava17() throws Exception {
        Prerequisites.require(Files.isExecutable(GRADLE), "needs Gradle at " + GRADLE);
        copy("junit");

        succeeds(
                withOnlyJava17(
                        GRADLE.toString(),
                        "test",
                        "--no-daemon",
                        "-Dmaven.repo.local=" + System.getProperty("moldau.maven.repository"),
                        "-Pmoldau.version=" + TEST_VERSION,
                        "-Pmoldau.runtime=" + RUNTIME));

        assertThat(project.resolve("build/test-results/test/TEST-com.example.FaultsTest.xml"))
                .content()
                .contains("tests=\"3\" skipped=\"0\" failures=\"0\"");
    }

    /// Runs a command in a mount namespace of its own, in which the directory of this JDK is empty.
    /// The launcher does not search for another one, and has no caches.
    private String[] withOnlyJava17(String... command) throws Exception {
        Prerequisites.require(
                run("env", "unshare", "-rm", "true").status() == 0,
                "needs permission to create a mount namespace");
        environment.put("JAVA_HOME", java17().toString());
        environment.put("PATH", java17().resolve("bin") + ":" + System.getenv("PATH"));
        environment.put("MOLDAU_JAVA_HOME", "");
        environment.put("MOLDAU_JAVA_FOLDERS", project.toString());
        environment.put("MOLDAU_AOT", "");
        environment.put("XDG_CACHE_HOME", project.resolve("cache").toString());
        var script = "mount -t tmpfs -o size=4k none \"$0\" && exec \"$@\"";
        var prefix =
                Stream.of("unshare", "-rm", "sh", "-c", script, System.getProperty("java.home"));
        return Stream.concat(prefix, Stream.of(command)).toArray(String[]::new);
    }

    @Test
    void springBootExampleRuns() throws Exception {
        copy("spring-boot");

        assertThat(succeeds(maven("test")))
                .contains("Tests run: 2, Failures: 0, Errors: 0, Skipped: 0");
    }

    /// Only the ports, the library's version and Maven's options differ from the page.
    @Test
    void tutorialRunsAsWritten() throws Exception {
        copy("shipping");
        addMoldauToPath();
        var address = "localhost:" + freePort();
        environment.put("MOLDAU_BOOTSTRAP", address);
        var start =
                "moldau start --listen %s --override cluster.listen=localhost:%s --override admin.listen=none"
                        .formatted(address, freePort());
        var maven =
                Stream.of(maven())
                        .filter(argument -> !argument.equals("--show-version"))
                        .collect(Collectors.joining("' '", "'", "'"));
        var page =
                Files.readString(Path.of("../../docs/start/first-application.md"))
                        .replace("localhost:9092", address)
                        .replace("\nmoldau start", "\n" + start)
                        .replace("\nmvn", "\n" + maven);

        Tutorial.run(
                page,
                project.resolve("logs"),
                (output, script) -> start(output, "sh", "-ec", script));
    }

    private static int freePort() throws IOException {
        try (var socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }

    @Test
    void pytestExampleRunsAndPassesItsChecks() throws Exception {
        Prerequisites.require(
                run("env", PYTHON, "-c", "import confluent_kafka, flake8, mypy, pytest").status()
                        == 0,
                "needs python3-confluent-kafka, python3-pytest, flake8 and mypy");
        copy("python");
        addMoldauToPath();

        succeeds(PYTHON, "-m", "flake8", ".");
        succeeds(PYTHON, "-m", "mypy", "--strict", "--ignore-missing-imports", ".");
        assertThat(succeeds(PYTHON, "-m", "pytest")).contains("1 passed");
    }

    @Test
    void nodeExampleRunsAndPassesItsChecks() throws Exception {
        Prerequisites.require(
                run("env", "npm", "--version").status() == 0, "needs Node.js with npm");
        copy("node");
        addMoldauToPath();

        succeeds("npm", "install", "--no-audit", "--no-fund");
        succeeds("npm", "run", "check");
        assertThat(succeeds("npm", "test")).contains("pass 1", "fail 0");
    }

    private static Path java17() throws IOException {
        var root = Path.of("/usr/lib/jvm");
        try (var homes = Files.isDirectory(root) ? Files.list(root) : Stream.<Path>empty()) {
            var home =
                    homes.filter(candidate ->
                                    candidate.toString().contains("-17-")
                                            && Files.exists(candidate.resolve("bin/javac")))
                            .findAny();
            Prerequisites.require(home.isPresent(), "needs a JDK 17 in /usr/lib/jvm");
            return home.orElseThrow();
        }
    }

    private void addMoldauToPath() {
        var directory = Path.of(System.getProperty("moldau.executable")).getParent();
        environment.put("PATH", directory + ":" + System.getenv("PATH"));
    }

    private void copy(String example) throws IOException {
        copy(Path.of("examples", example));
    }

    private void copy(Path source) throws IOException {
        try (var files = Files.walk(source)) {
            for (var file : files.filter(Files::isRegularFile).map(source::relativize).toList()) {
                if (!file.startsWith("target") && !file.startsWith("node_modules")) {
                    Files.createDirectories(project.resolve(file).getParent());
                    Files.copy(source.resolve(file), project.resolve(file));
                }
            }
        }
    }

    private String[] maven(String... arguments) {
        // Replaces the options of the outer build, which Java 17 does not accept.
        environment.put("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        var command =
                new ArrayList<>(
                        List.of(
                                System.getProperty("moldau.maven"),
                                "--batch-mode",
                                "--show-version"));
        command.add("-Dmaven.repo.local=" + System.getProperty("moldau.maven.repository"));
        command.add("-Dmoldau.version=" + TEST_VERSION);
        command.add("-Dmoldau.runtime=" + RUNTIME);
        command.add("-DargLine=-XX:TieredStopAtLevel=1");
        command.addAll(List.of(arguments));
        return command.toArray(String[]::new);
    }

    private String succeeds(String... command) throws Exception {
        var result = run(command);
        assertThat(result.status())
                .as("%s printed:%n%s", String.join(" ", command), result.output())
                .isZero();
        return result.output();
    }

    private Result run(String... command) throws Exception {
        var output = project.resolve("output.txt");
        var process = start(output, command);
        if (!process.waitFor(10, TimeUnit.MINUTES)) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
        return new Result(process.waitFor(), Files.readString(output));
    }

    private Process start(Path output, String... command) throws IOException {
        var builder = new ProcessBuilder(command).directory(project.toFile());
        builder.environment().putAll(environment);
        return builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    }
}
