package io.moldau.benchmarks.page;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.benchmarks.compare.Commit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CleanBuildTest {
    @TempDir Path checkout;
    @TempDir Path target;
    private Path executable;
    private String commit;

    @BeforeEach
    void commitAndBuild() throws Exception {
        executable = target.resolve("moldau");
        Files.writeString(checkout.resolve("Broker.java"), "1");
        git("init", "--quiet");
        commit = commitAll();
        build(commit, "launcher", "class");
    }

    private String git(String... arguments) throws Exception {
        var command =
                new ArrayList<>(
                        List.of(
                                "git",
                                "-c",
                                "user.name=Test",
                                "-c",
                                "user.email=test@example.com"));
        command.addAll(List.of(arguments));
        var builder =
                new ProcessBuilder(command).directory(checkout.toFile()).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        builder.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
        var process = builder.start();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    private String commitAll() throws Exception {
        git("add", "--all");
        git("commit", "--quiet", "--message", "Change");
        return git("rev-parse", "--short=8", "HEAD");
    }

    private void build(String recordedCommit, String launcher, String classFile)
            throws IOException {
        try (var out = Files.newOutputStream(executable);
                var jar = new ZipOutputStream(out)) {
            out.write((launcher + "\n").getBytes(UTF_8));
            jar.putNextEntry(new ZipEntry("Broker.class"));
            jar.write(classFile.getBytes(UTF_8));
            jar.putNextEntry(new ZipEntry(Commit.ENTRY));
            jar.write(recordedCommit.getBytes(UTF_8));
        }
        Files.setPosixFilePermissions(executable, PosixFilePermissions.fromString("rwx------"));
        Files.writeString(target.resolve("moldau.aot"), "cache");
    }

    private void check() throws Exception {
        CleanBuild.require(checkout, executable, Map.of());
    }

    @Test
    void changedPagesAreAccepted() throws Exception {
        Files.writeString(checkout.resolve("README.md"), "new figures");
        Files.writeString(
                Files.createDirectory(checkout.resolve("docs")).resolve("chart.svg"), "<svg/>");

        assertThatCode(this::check).doesNotThrowAnyException();
    }

    @Test
    void storedResultsAreAccepted() throws Exception {
        var results = Files.createDirectories(checkout.resolve("benchmarks/results"));
        Files.writeString(results.resolve("tls.json"), "{}");
        commitAll();
        Files.writeString(results.resolve("startup.json"), "{}");

        assertThatCode(this::check).doesNotThrowAnyException();
    }

    @Test
    void changedAndUntrackedSourcesAreRejected() throws Exception {
        Files.writeString(checkout.resolve("Broker.java"), "2");
        Files.writeString(checkout.resolve("New.java"), "1");

        assertThatThrownBy(this::check)
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("Broker.java, New.java");
    }

    @Test
    void anExecutableOfAnEarlierCommitIsRejected() throws Exception {
        Files.writeString(checkout.resolve("Broker.java"), "2");
        commitAll();

        assertThatThrownBy(this::check).hasMessageContainingAll(commit, "Broker.java", "--build");
    }

    @Test
    void anExecutableOfADirtyTreeIsRejected() throws Exception {
        build(commit + "-dirty", "launcher", "class");

        assertThatThrownBy(this::check).hasMessageContainingAll("-dirty", "commit all changes");
    }

    @Test
    void aStaleAotCacheIsRejected() throws Exception {
        Files.setLastModifiedTime(target.resolve("moldau.aot"), FileTime.fromMillis(0));

        assertThatThrownBy(this::check).hasMessageContaining("AOT cache");
    }

    @Test
    void inheritedJvmOptionsAreRejected() {
        assertThatThrownBy(() ->
                        CleanBuild.require(
                                checkout, executable, Map.of("KAFKA_HEAP_OPTS", "-Xmx64m")))
                .hasMessageContaining("KAFKA_HEAP_OPTS");
    }

    @Test
    void aBuildIsIdentifiedByItsLauncherAndClassesButNotByItsCommit() throws Exception {
        Files.createFile(target.resolve("kafka_2.13-4.4.0.jar"));
        var first = Setup.of(executable, target, false);

        assertThat(first.kafka()).isEqualTo("4.4.0");
        assertThat(setupOf("abc", "launcher", "class").matches(first)).isTrue();
        assertThat(setupOf(commit, "other launcher", "class").matches(first)).isFalse();
        assertThat(setupOf(commit, "launcher", "other class").matches(first)).isFalse();
    }

    private Setup setupOf(String recordedCommit, String launcher, String classFile)
            throws IOException {
        build(recordedCommit, launcher, classFile);
        return Setup.of(executable, target, false);
    }
}
