package io.moldau.testkit.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.zip.CRC32;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Uses a runtime of two small files. `ExamplesIT` runs the real one.
class HostFilesTest {
    private static final String PLATFORM = "linux-x86_64";
    private static final String EXECUTABLE = "the executable";
    private static final String JAVA = "moldau-runtime/bin/java";

    @TempDir Path root;

    private Path cache;
    private Path unpacked;

    /// Starts a host in a JVM of its own, and prints the content of its `java`.
    static final class OtherJvm {
        private OtherJvm() {}

        public static void main(String[] args) throws IOException {
            var host = start(Path.of(args[0]), PLATFORM, EXECUTABLE).directory();
            System.out.print(Files.readString(host.resolve(JAVA)));
        }
    }

    private record Host(Path directory, String advice) {}

    private static Host start(Path root, String platform, String executable) throws IOException {
        var classPath = new URL[] {root.resolve("jar").toUri().toURL()};
        try (var loader = new URLClassLoader(classPath, null)) {
            var cache = new RuntimeCache(root.resolve("cache"), false);
            var files = new HostFiles(BundledRuntime.findAll(loader), platform, cache);
            var directory = Files.createTempDirectory(root, "host");
            files.write(
                    new ByteArrayInputStream(executable.getBytes(UTF_8)),
                    directory.resolve("moldau"));
            return new Host(directory, files.adviceOnRuntime());
        }
    }

    private Path start() throws IOException {
        return start(root, PLATFORM, EXECUTABLE).directory();
    }

    @BeforeEach
    void writeJar() throws IOException {
        cache = root.resolve("cache");
        unpacked = cache.resolve(PLATFORM + "-ab");
        var crc32 = new CRC32();
        crc32.update(EXECUTABLE.getBytes(UTF_8));
        write("jar/moldau-runtime/linux-x86_64/" + JAVA, "java");
        write("jar/moldau-runtime/linux-x86_64/moldau.aot", "classes");
        write(
                "jar/" + BundledRuntime.INDEX,
                """
                file.moldau-runtime/bin/java=4 program
                file.moldau.aot=7
                platform=linux-x86_64
                digest=ab
                executable.crc32=%s
                executable.time=1000
                """
                        .formatted(crc32.getValue()));
    }

    private Path write(String path, String content) throws IOException {
        Files.createDirectories(root.resolve(path).getParent());
        return Files.writeString(root.resolve(path), content);
    }

    @Test
    void executableGetsTheRuntimeAndTheCache() throws IOException {
        var host = start();

        assertThat(host.resolve(JAVA)).isExecutable().hasContent("java");
        assertThat(host.resolve("moldau.aot")).hasContent("classes");
        assertThat(Files.getLastModifiedTime(host.resolve("moldau")).toMillis())
                .isEqualTo(1_000_000);
    }

    @Test
    void executableOfAnotherBuildGetsOnlyTheRuntime() throws IOException {
        var host = start(root, PLATFORM, "another executable").directory();

        assertThat(host.resolve(JAVA)).isExecutable();
        assertThat(host.resolve("moldau.aot")).doesNotExist();
    }

    @Test
    void runtimeIsUnpackedOnce() throws IOException {
        start();
        Files.writeString(unpacked.resolve(JAVA), "same");

        assertThat(start().resolve(JAVA)).hasContent("same");
    }

    @Test
    void damagedRuntimeIsReplaced() throws IOException {
        start();
        Files.writeString(unpacked.resolve("moldau.aot"), "");
        assertThat(start().resolve("moldau.aot")).hasContent("classes");

        assertThat(unpacked.resolve(JAVA).toFile().setExecutable(false, false)).isTrue();
        assertThat(start().resolve(JAVA)).isExecutable().startsWith(unpacked);
    }

    @Test
    void filesOfAKilledJvmAndUnusedRuntimesAreDeleted() throws IOException {
        write("cache/incomplete/" + JAVA, "j");
        write("cache/recent/moldau.aot", "");
        var longAgo = Instant.now().minus(RuntimeCache.UNUSED_AGE_MAX).minusSeconds(60);
        Files.setLastModifiedTime(
                write("cache/unused/moldau.aot", "").getParent(), FileTime.from(longAgo));

        start();

        assertThat(cache.toFile().list()).containsOnly("lock", "recent", PLATFORM + "-ab");
    }

    @Test
    void runtimeIsUnpackedForOneRunIfTheCacheCannotBeWritten() throws IOException {
        write("cache", "not a directory");

        var host = start();

        assertThat(host.resolve(JAVA)).isExecutable().startsWith(host);
    }

    @Test
    void runtimeOfAnotherPlatformIsNotUsed() throws IOException {
        var host = start(root, "linux-aarch64", EXECUTABLE);

        assertThat(host.directory().toFile().list()).containsOnly("moldau");
        assertThat(host.advice()).contains("for linux-x86_64", "classifier runtime-linux-aarch64");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void jvmWaitsForAnotherThatUnpacksAndUsesItsFiles() throws Exception {
        var command =
                new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        OtherJvm.class.getName(),
                        root.toString());
        Process other;
        try (var lock = FileChannel.open(write("cache/lock", ""), CREATE, WRITE)) {
            lock.lock();
            other = command.redirectErrorStream(true).start();
            var waiting = "(?s).*-> POSIX +ADVISORY +WRITE +" + other.pid() + " .*";
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> Files.readString(Path.of("/proc/locks")).matches(waiting));
            write("cache/linux-x86_64-ab/moldau.aot", "classes");
            var java = write("cache/linux-x86_64-ab/" + JAVA, "mine");
            assertThat(java.toFile().setExecutable(true)).isTrue();
        }

        assertThat(other.getInputStream()).hasContent("mine");
    }

    @Test
    void aTildeInTheDirectoryOfCachesIsTheHome() {
        var variables = Map.of("HOME", root.toString(), "XDG_CACHE_HOME", "~/caches");

        assertThat(RuntimeCache.of(variables).directory())
                .isEqualTo(root.resolve("caches/moldau/runtimes"));
    }
}
