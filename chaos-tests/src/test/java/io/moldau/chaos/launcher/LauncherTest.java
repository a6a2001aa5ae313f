package io.moldau.chaos.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the launcher script at the start of the executable, using fake JVMs that print their
/// arguments.
class LauncherTest {
    private static final String JMX = "-Dcom.sun.management.jmxremote.";
    private static final Path SCRIPT =
            Path.of("..", "deploy", "src", "main", "launcher", "moldau.sh")
                    .toAbsolutePath()
                    .normalize();

    @TempDir Path directory;
    private final Map<String, String> environment = new HashMap<>();

    @BeforeEach
    void isolateEnvironment() throws IOException {
        environment.put("PATH", "/usr/bin:/bin");
        environment.put("HOME", Files.createDirectory(directory.resolve("home")).toString());
        // Replaces the default search directories, whose contents depend on this machine.
        environment.put("MOLDAU_JAVA_FOLDERS", directory.resolve("jvm").toString());
        environment.put("JAVA_HOME", fakeJava("on-path", "17.0.1").toString());
        environment.put("PATH", directory.resolve("on-path/bin") + ":/usr/bin:/bin");
    }

    @Test
    void reportsMissingJavaInOneLine() throws Exception {
        // when
        var run = run("topics", "list");

        // then
        assertThat(run.status()).isEqualTo(7);
        assertThat(run.lines()).hasSize(1);
        assertThat(run.lines().getFirst()).startsWith("moldau: needs Java 25 or later");
    }

    @Test
    void prefersMoldauJavaHome() throws Exception {
        // given
        environment.put("MOLDAU_JAVA_HOME", fakeJava("told", "25.0.3").toString());
        environment.put("JAVA_HOME", fakeJava("java-home", "25").toString());

        // when
        var run = run("--version");

        // then
        assertThat(run.lines().getFirst()).isEqualTo("told");
    }

    @Test
    void skipsAnOlderJava() throws Exception {
        // given
        environment.put("MOLDAU_JAVA_HOME", fakeJava("told", "21.0.2").toString());
        fakeJava("jvm/a-jdk-24", "24.0.1");
        fakeJava("jvm/b-jdk-26", "26-ea");

        // when
        var run = run("--version");

        // then
        assertThat(run.lines().getFirst()).startsWith("moldau: ignoring MOLDAU_JAVA_HOME");
        assertThat(run.lines().get(1)).isEqualTo("jvm/b-jdk-26");
    }

    @Test
    void followsTheLinkOnThePath() throws Exception {
        // given
        var home = fakeJava("linked", "25.0.3");
        var bin = Files.createDirectory(directory.resolve("bin"));
        Files.createSymbolicLink(bin.resolve("java"), home.resolve("bin/java"));
        environment.put("PATH", bin + ":/usr/bin:/bin");

        // when
        var run = run("--version");

        // then
        assertThat(run.lines().getFirst()).isEqualTo("linked");
    }

    @Test
    void runsJavaVersionIfTheReleaseFileIsMissing() throws Exception {
        // given
        Files.delete(fakeJava("jvm/jdk", "25.0.3").resolve("release"));

        // when
        var run = run("--version");

        // then
        assertThat(run.lines().getFirst()).isEqualTo("jvm/jdk");
    }

    @Test
    void passesArgumentsUnchanged() throws Exception {
        // given
        fakeJava("jvm/jdk", "25.0.3");

        // when
        var run = run("produce", "two words", "*", "", "$HOME", "it's");

        // then
        assertThat(run.lines())
                .endsWith("io.moldau.cli.Main", "produce", "two words", "*", "", "$HOME", "it's");
    }

    @Test
    void passesKafkaOptsAndTheClassPathToTheJvm() throws Exception {
        // given
        fakeJava("jvm/jdk", "25.0.3");
        environment.put("KAFKA_OPTS", "-Djava.security.auth.login.config=jaas.conf -XX:+UseG1GC");
        environment.put("CLASSPATH", "plugins/*");

        // when
        var run = run("start");

        // then
        assertThat(run.lines())
                .contains("-Djava.security.auth.login.config=jaas.conf", "-XX:+UseG1GC")
                .contains(SCRIPT + ":plugins/*")
                .doesNotContain("-XX:+UseSerialGC");
    }

    @ParameterizedTest
    @ValueSource(strings = {"JMX_PORT", "KAFKA_JMX_PORT"})
    void opensTheJmxPortOfANode(String variable) throws Exception {
        // given
        fakeJava("jvm/jdk", "25.0.3");
        environment.put(variable, "9999");
        environment.put("KAFKA_JMX_HOSTNAME", "kafka-1");

        // when
        var run = run("start");

        // then
        assertThat(run.lines())
                .contains(
                        JMX + "port=9999",
                        JMX + "rmi.port=9999",
                        JMX + "authenticate=false",
                        "-Djava.rmi.server.hostname=kafka-1");
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', true",
        "'', container, true",
        "localhost, '', true",
        "localhost, container, false"
    })
    void aJmxPortAloneIsOnLoopback(String host, String installedPackage, boolean isLocal)
            throws Exception {
        // given
        fakeJava("jvm/jdk", "25.0.3");
        environment.put("JMX_PORT", "9999");
        environment.put("KAFKA_JMX_HOSTNAME", host);
        environment.put("MOLDAU_PACKAGE", installedPackage);

        // when
        var options = run("start").lines();

        // then
        assertThat(options.contains("-Dmoldau.jmx.port=9999")).isEqualTo(isLocal);
        assertThat(options.contains(JMX + "port=9999")).isNotEqualTo(isLocal);
    }

    @Test
    void jmxOptionsReplaceTheUnauthenticatedDefaults() throws Exception {
        // given
        fakeJava("jvm/jdk", "25.0.3");
        environment.put("JMX_PORT", "9999");
        environment.put("KAFKA_JMX_OPTS", JMX + "password.file=users");

        // when
        var run = run("start");

        // then
        assertThat(run.lines())
                .contains(JMX + "password.file=users")
                .doesNotContain(JMX + "authenticate=false", JMX + "ssl=false");
    }

    @ParameterizedTest
    @CsvSource({
        "KAFKA_OPTS, jmxremote.host=127.0.0.1, false, false",
        "KAFKA_OPTS, config.file=jmx.properties, true, true",
        "KAFKA_OPTS, jmxremote.ssl.need.client.auth=true, false, true",
        "MOLDAU_JVM_OPTS, jmxremote.password.file=users, true, false",
        "MOLDAU_JVM_OPTS, jmxremote.login.config=Ldap, true, false",
        "JAVA_TOOL_OPTIONS, jmxremote.authenticate=true, true, false",
        "JDK_JAVA_OPTIONS, jmxremote.ssl=true, false, true"
    })
    void jmxDefaultsKeepTheProtectionOfOtherOptions(
            String variable, String option, boolean authenticates, boolean encrypts)
            throws Exception {
        // given
        fakeJava("jvm/jdk", "25.0.3");
        environment.put("JMX_PORT", "9999");
        environment.put(variable, "-Dcom.sun.management." + option);

        // when
        var options = run("start").lines();

        // then
        assertThat(options).contains(JMX + "port=9999");
        assertThat(options.contains(JMX + "authenticate=false")).isNotEqualTo(authenticates);
        assertThat(options.contains(JMX + "ssl=false")).isNotEqualTo(encrypts);
    }

    @ParameterizedTest
    @CsvSource({"topics, on", "dev, on", "--train, on", "start, off"})
    void onlyANodeStartsJmxAndAgents(String command, String jmx) throws Exception {
        // given
        fakeJava("jvm/jdk", "25.0.3");
        environment.put("MOLDAU_JMX", jmx);
        environment.put("JMX_PORT", "9999");
        environment.put("KAFKA_OPTS", "-javaagent:exporter.jar=9404 " + JMX + "port=1");

        // when
        var run = run(command);

        // then
        assertThat(run.lines())
                .contains("-cp")
                .noneMatch(line -> line.startsWith(JMX) || line.startsWith("-javaagent"));
    }

    @ParameterizedTest
    @CsvSource({"tcp://127.0.0.1:5555, 0", "jmx, 3", "70000, 3"})
    void opensNoJmxPortWithoutAPortNumber(String value, int status) throws Exception {
        // given
        fakeJava("jvm/jdk", "25.0.3");
        environment.put("KAFKA_JMX_PORT", value);

        // when
        var run = run("start");

        // then
        assertThat(run.status()).isEqualTo(status);
        assertThat(run.lines()).noneMatch(line -> line.startsWith(JMX));
    }

    @Test
    void failsIfTheKafkaOptsFileIsUnreadable() throws Exception {
        // given
        fakeJava("jvm/jdk", "25.0.3");
        environment.put("KAFKA_OPTS_FILE", directory.resolve("missing").toString());

        // when
        var run = run("start");

        // then
        assertThat(run.status()).isEqualTo(3);
        assertThat(run.lines()).singleElement().asString().contains("KAFKA_OPTS_FILE");
    }

    @Test
    void sizesTheBrokerHeapForTheMachine() throws Exception {
        // given
        fakeJava("jvm/jdk", "25.0.3");

        // when
        var run = run("start");

        // then
        assertThat(run.lines()).anyMatch(line -> line.matches("-Xmx\\d+m"));
        assertThat(run.lines())
                .contains("-XX:+UseCompactObjectHeaders", "-XX:+ExitOnOutOfMemoryError");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KAFKA_HEAP_OPTS",
                "KAFKA_OPTS",
                "MOLDAU_JVM_OPTS",
                "JAVA_TOOL_OPTIONS",
                "JDK_JAVA_OPTIONS"
            })
    void selectsNoCollectorIfAVariableNamesOne(String variable) throws Exception {
        // given
        fakeJava("jvm/jdk", "25.0.3");
        environment.put(variable, "-XX:+UseParallelGC");

        // when
        var run = run("start");

        // then
        assertThat(run.lines())
                .contains("io.moldau.cli.Main")
                .doesNotContain("-XX:+UseSerialGC", "-XX:+UseG1GC");
    }

    @ParameterizedTest
    @CsvSource({
        "256, 64, 64, Serial",
        "1024, 256, 128, Serial",
        "2048, 512, 256, G1",
        "16384, 2048, 1024, G1",
        "65536, 8192, 4096, G1",
        "1048576, 16384, 8192, G1"
    })
    void choosesHeapAndCollectorByTheMemory(
            long memoryMb, int heapMb, int directMb, String collector) throws Exception {
        // given: a copy of the script that reads the memory of another machine.
        fakeJava("jvm/jdk", "25.0.3");
        var meminfo =
                Files.writeString(
                        directory.resolve("meminfo"), "MemTotal: " + memoryMb * 1024 + " kB\n");
        var text =
                Files.readString(SCRIPT)
                        .replace("/proc/meminfo", meminfo.toString())
                        .replace("/proc/self/cgroup", directory.resolve("none").toString());
        var script = Files.writeString(directory.resolve("moldau.sh"), text);

        // when
        var run = execute(List.of("sh", script.toString(), "start"));

        // then
        assertThat(run.lines())
                .contains("-Xmx" + heapMb + "m", "-XX:MaxDirectMemorySize=" + directMb + "m");
        assertThat(run.lines())
                .filteredOn(line -> line.matches("-XX:\\+Use.*GC"))
                .containsExactly("-XX:+Use" + collector + "GC");
    }

    @ParameterizedTest
    @CsvSource({"max, 1073741824, 256", "536870912, 1073741824, 128", "2147483648, max, 512"})
    void honorsTheLowerOfACgroupsLimits(String max, String high, int heapMb) throws Exception {
        fakeJava("jvm/jdk", "25.0.3");
        var group = Files.createDirectories(directory.resolve("groups/node"));
        Files.writeString(group.resolve("memory.max"), max + "\n");
        Files.writeString(group.resolveSibling("memory.high"), high + "\n");
        var text =
                Files.readString(SCRIPT)
                        .replace(
                                "/proc/self/cgroup",
                                Files.writeString(directory.resolve("own"), "0::/node\n")
                                        .toString())
                        .replace("/sys/fs/cgroup", group.getParent().toString());
        var script = Files.writeString(directory.resolve("moldau.sh"), text);

        assertThat(execute(List.of("sh", script.toString(), "start")).lines())
                .contains("-Xmx" + heapMb + "m");
    }

    @Test
    void usesTheCommandsOfMacOsWithoutProc() throws Exception {
        // given
        var java = fakeJava("jvm/temurin-25.jdk/Contents/Home", "25.0.3").resolve("bin/java");
        Files.writeString(java, Files.readString(java) + "echo \"LC_ALL=$LC_ALL\"\n");
        fakeCommand("sysctl", "[ \"$*\" = '-n hw.memsize' ] && echo 4294967296");
        fakeCommand("nproc", "exit 127");
        fakeCommand("getconf", "echo 2");
        fakeCommand("stat", "[ \"$1\" = -Lf ] && echo 123-456");
        fakeCommand("locale", "echo US-ASCII");
        fakeCommand("uname", "echo Darwin");
        var text = Files.readString(SCRIPT).replace("/proc/", directory + "/none/");
        var script = Files.writeString(directory.resolve("moldau.sh"), text);

        // when
        var run = execute(List.of("sh", script.toString(), "start"));

        // then
        assertThat(run.lines())
                .startsWith("jvm/temurin-25.jdk/Contents/Home")
                .contains("-Xmx1024m", "-XX:FreqInlineSize=80", "LC_ALL=");
        assertThat(run.valueOf("MOLDAU_AOT_FILE")).endsWith("-123-456.aot");
    }

    @Test
    void honorsHeapAndJvmOptionOverrides() throws Exception {
        // given
        fakeJava("jvm/jdk", "25.0.3");
        environment.put("KAFKA_HEAP_OPTS", "-Xmx333m -Xms11m");
        environment.put("MOLDAU_JVM_OPTS", "-Da=1 -XX:+UseG1GC");

        // when
        var run = run("start");

        // then
        assertThat(run.lines())
                .contains("-Xmx333m", "-Xms11m")
                .filteredOn(line -> line.startsWith("-Xmx"))
                .hasSize(1);
        assertThat(run.lines().indexOf("-XX:+UseG1GC"))
                .isGreaterThan(run.lines().indexOf("-XX:+UseSerialGC"));
    }

    @Test
    void usesTheAotCacheIfItExists() throws Exception {
        // given
        fakeJava("jvm/jdk", "25.0.3");
        var withoutCache = run("start");
        var cache = directory.resolve("cache");
        environment.put("XDG_CACHE_HOME", cache.toString());
        var cacheFile = Path.of(run("start").valueOf("MOLDAU_AOT_FILE"));

        // when
        Files.createDirectories(cacheFile.getParent());
        createCache(cacheFile);
        var withCache = run("start");

        // then
        assertThat(withoutCache.valueOf("MOLDAU_AOT_FILE"))
                .startsWith(directory.resolve("home/.cache/moldau").toString());
        assertThat(withoutCache.lines()).noneMatch(line -> line.startsWith("-XX:AOTCache="));
        assertThat(withCache.lines()).contains("-XX:AOTCache=" + cacheFile);
        assertThat(withCache.valueOf("MOLDAU_AOT_FILE")).isEmpty();
    }

    /// JDK 25 would run the classes in a cache of another version.
    @ParameterizedTest
    @ValueSource(strings = {"classes0123456789abcdef", "classes\0\0\0", ""})
    void ignoresACacheThatIsIncompleteOrOfAnotherBuild(String content) throws Exception {
        fakeJava("jvm/jdk", "25.0.3");
        var cache = run("start").valueOf("MOLDAU_AOT_FILE");
        Files.createDirectories(Path.of(cache).getParent());
        Files.writeString(Path.of(cache), content);
        var archive = Files.writeString(Path.of(cache.replace(".aot", ".jsa")), content);

        var result = run("start");

        assertThat(result.valueOf("-XX:AOTCache")).isEmpty();
        assertThat(result.valueOf("-XX:SharedArchiveFile")).isEmpty();
        assertThat(result.valueOf("-Dmoldau.cache.ignored")).isEqualTo(archive.toString());
        assertThat(result.valueOf("MOLDAU_AOT_FILE")).isEqualTo(cache);
    }

    @Test
    void anInterruptedTrainingLeavesNoProcessAndNoFile() throws Exception {
        var pidFile = directory.resolve("pid");
        Files.writeString(
                fakeJava("jvm/jdk", "25.0.3").resolve("bin/java"),
                "#!/bin/sh\necho $$ > %s\nexec sleep 600\n".formatted(pidFile));
        var temporary = Files.createDirectory(directory.resolve("tmp"));
        var command =
                new ProcessBuilder("sh", SCRIPT.toString(), "--train", directory + "/moldau.aot");
        command.environment().putAll(environment);
        command.environment().put("TMPDIR", temporary.toString());
        var training = command.start();
        await().until(() -> Files.exists(pidFile) && Files.size(pidFile) > 0);
        var jvm = ProcessHandle.of(Long.parseLong(Files.readString(pidFile).strip())).orElseThrow();

        training.destroy();

        assertThat(training.waitFor()).isEqualTo(143);
        await().until(() -> !jvm.isAlive());
        assertThat(temporary).isEmptyDirectory();
    }

    /// The file ends with the id that the script has before the build.
    private static Path createCache(Path file) throws IOException {
        return Files.writeString(file, "classes" + "0".repeat(16));
    }

    @Test
    void findsAJavaBelowAHomeWithASpace() throws Exception {
        environment.put("HOME", directory.resolve("my home").toString());
        environment.remove("MOLDAU_JAVA_FOLDERS");
        fakeJava("my home/.jdks/jdk", "99");
        // No installation of this machine is as new.
        var script = Files.readString(SCRIPT).replace("java_min_version=25", "java_min_version=99");
        var copy = Files.writeString(directory.resolve("moldau"), script);

        assertThat(execute(List.of("sh", copy.toString())).lines()).contains("my home/.jdks/jdk");
    }

    @Test
    void aTildeInTheDirectoryOfCachesIsTheHome() throws Exception {
        fakeJava("jvm/jdk", "25.0.3");
        environment.put("XDG_CACHE_HOME", "~/caches");

        assertThat(run("start").valueOf("MOLDAU_AOT_FILE"))
                .startsWith(directory.resolve("home/caches/moldau").toString());
    }

    @Test
    void theFileOfOptionsMayHaveAByteOrderMarkAndCrlf() throws Exception {
        fakeJava("jvm/jdk", "25.0.3");
        var file = Files.writeString(directory.resolve("opts"), "\ufeff-Da=1\r\n-Db=2\r\n");
        environment.put("KAFKA_OPTS_FILE", file.toString());

        assertThat(run("start").lines()).contains("-Da=1", "-Db=2");
    }

    @Test
    void commandsUseTheirOwnAotCache() throws Exception {
        fakeJava("jvm/jdk", "25.0.3");
        var nodeCache = Path.of(run("start").valueOf("MOLDAU_AOT_FILE"));
        Files.createDirectories(nodeCache.getParent());
        createCache(nodeCache);
        var toolsCache = createCache(Path.of(nodeCache.toString().replace(".aot", "-tools.aot")));

        assertThat(run("topics").lines()).contains("-XX:AOTCache=" + toolsCache);
        assertThat(run("start").lines()).contains("-XX:AOTCache=" + nodeCache);
    }

    @Test
    void usesTheClassArchiveUntilThereIsAnAotCache() throws Exception {
        var library = Files.createDirectories(fakeJava("jvm/jdk", "25.0.3").resolve("lib/server"));
        Files.createFile(library.resolve("classes_coh.jsa"));
        var first = run("start");
        var archive = Path.of(first.valueOf("-Dmoldau.archive"));
        Files.createDirectories(archive.getParent());

        createCache(archive);
        var second = run("start");
        createCache(Path.of(first.valueOf("MOLDAU_AOT_FILE")));
        var third = run("start");

        assertThat(second.valueOf("-XX:SharedArchiveFile")).isEqualTo(archive.toString());
        assertThat(second.valueOf("-Dmoldau.archive")).isEmpty();
        assertThat(third.valueOf("-XX:SharedArchiveFile")).isEmpty();
    }

    /// The JVM does not start if one of these is combined with the options of the archive.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "-agentlib:jdwp=transport=dt_socket,server=y",
                "-agentpath:/opt/profiler.so",
                "-Xrunjdwp:transport=dt_socket,server=y",
                "--patch-module=java.base=patches",
                "-Xshare:off",
                "-XX:AOTMode=off",
                "-XX:AOTCache=own.aot",
                "-XX:SharedArchiveFile=own.jsa",
                "-XX:ArchiveClassesAtExit=own.jsa"
            })
    void neitherWritesNorUsesAClassArchiveWithAConflictingOption(String option) throws Exception {
        var library = Files.createDirectories(fakeJava("jvm/jdk", "25.0.3").resolve("lib/server"));
        Files.createFile(library.resolve("classes_coh.jsa"));
        var archive = Path.of(run("start").valueOf("-Dmoldau.archive"));
        environment.put("KAFKA_OPTS", option);

        var first = run("start");
        Files.createDirectories(archive.getParent());
        createCache(archive);
        var second = run("start");

        assertThat(first.lines()).contains(option).doesNotContain("-XX:+RecordDynamicDumpInfo");
        assertThat(second.lines()).doesNotContain("-XX:SharedArchiveFile=" + archive);
    }

    @Test
    void aNodeResizesItsHeapUnlessTheUserSizesIt() throws Exception {
        fakeJava("jvm/jdk", "25.0.3");
        var byDefault = run("start");

        environment.put("MOLDAU_JVM_OPTS", "-XX:MaxHeapFreeRatio=70");

        assertThat(byDefault.valueOf("-Dmoldau.heap.resize")).isEqualTo("true");
        assertThat(run("start").valueOf("-Dmoldau.heap.resize")).isEmpty();
    }

    @Test
    void resolvesItsOwnPathThroughASymlink() throws Exception {
        // given
        fakeJava("jvm/jdk", "25.0.3");
        var link = Files.createSymbolicLink(directory.resolve("moldau"), SCRIPT);

        // when
        var run = execute(List.of(link.toString(), "--version"));

        // then
        assertThat(run.lines()).contains("-Dmoldau.executable=" + SCRIPT);
    }

    @Test
    void prefersTheRuntimeBesideItOnlyToJavaHome() throws Exception {
        // given
        fakeJava("lib/moldau-runtime", "25.0.3");
        var script = Files.copy(SCRIPT, directory.resolve("lib/moldau"));
        var link = Files.createSymbolicLink(directory.resolve("moldau"), script);
        environment.put("JAVA_HOME", fakeJava("java-home", "25").toString());

        // when
        var bundled = execute(List.of("sh", link.toString(), "--version"));
        environment.put("MOLDAU_JAVA_HOME", fakeJava("told", "25.0.3").toString());
        var told = execute(List.of("sh", link.toString(), "--version"));

        // then
        assertThat(bundled.lines()).startsWith("lib/moldau-runtime");
        assertThat(told.lines()).startsWith("told");
    }

    @ParameterizedTest
    @CsvSource({
        "kafka-topics, kafka-topics",
        "kafka-console-consumer.sh, kafka-console-consumer.sh",
        "kafka-broker, io.moldau.cli.Main"
    })
    void runsTheToolThatALinkIsNamedAfter(String name, String beforeArguments) throws Exception {
        // given
        fakeJava("jvm/jdk", "25.0.3");
        var link = Files.createSymbolicLink(directory.resolve(name), SCRIPT);

        // when
        var run = execute(List.of(link.toString(), "--help"));

        // then
        assertThat(run.lines()).endsWith(beforeArguments, "--help");
    }

    private record Run(int status, List<String> lines) {
        String valueOf(String variable) {
            return lines.stream()
                    .filter(line -> line.startsWith(variable + "="))
                    .map(line -> line.substring(variable.length() + 1))
                    .findFirst()
                    .orElse("");
        }
    }

    /// Creates a fake JVM that prints its name, the `MOLDAU_AOT_FILE` variable and its arguments.
    private Path fakeJava(String name, String version) throws IOException {
        var home = directory.resolve(name);
        Files.createDirectories(home.resolve("bin"));
        Files.writeString(
                home.resolve("release"),
                "IMPLEMENTOR=\"Test\"\nJAVA_VERSION=\"%s\"\n".formatted(version));
        var java = home.resolve("bin/java");
        Files.writeString(
                java,
                """
                #!/bin/sh
                [ "$1" = -version ] && echo 'openjdk version "%s"' >&2 && exit
                echo "%s"
                echo "MOLDAU_AOT_FILE=$MOLDAU_AOT_FILE"
                printf '%%s\\n' "$@"
                """
                        .formatted(version, name));
        assertThat(java.toFile().setExecutable(true)).isTrue();
        return home;
    }

    private void fakeCommand(String name, String script) throws IOException {
        var file = directory.resolve("on-path/bin").resolve(name);
        Files.writeString(file, "#!/bin/sh\n" + script + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    private Run run(String... args) throws Exception {
        var command = new ArrayList<>(List.of("sh", SCRIPT.toString()));
        command.addAll(List.of(args));
        return execute(command);
    }

    private Run execute(List<String> command) throws Exception {
        var output = Files.createTempFile(directory, "output", ".txt");
        var builder = new ProcessBuilder(command);
        builder.environment().clear();
        builder.environment().putAll(environment);
        var process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
        assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
        return new Run(process.exitValue(), Files.readAllLines(output, StandardCharsets.UTF_8));
    }
}
