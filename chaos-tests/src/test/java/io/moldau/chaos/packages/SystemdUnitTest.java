package io.moldau.chaos.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Checkout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the unit's command lines as a user other than root, with `echo` as the executable.
class SystemdUnitTest {
    private static final Path UNIT = Checkout.path("deploy", "systemd", "moldau.service");

    @TempDir Path etc;
    private Path directory;

    private record Result(int status, List<String> output) {}

    @BeforeEach
    void createDirectory() throws Exception {
        directory = Files.createDirectory(etc.resolve("moldau"));
        chmod(etc, "rwxr-xr-x");
        chmod(directory, "rwxr-xr-x");
    }

    private static void chmod(Path path, String mode) throws Exception {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
    }

    private Result run(String directive) throws Exception {
        return run(directive + "=", Files.getAttribute(etc, "unix:uid").equals(0));
    }

    private Result run(String linePrefix, boolean asNobody) throws Exception {
        var line =
                Files.readAllLines(UNIT).stream()
                        .filter(text -> text.startsWith(linePrefix))
                        .findFirst()
                        .orElseThrow();
        var script =
                line.substring(line.indexOf('\'') + 1, line.lastIndexOf('\''))
                        .replace("%E", etc.toString())
                        .replace("%S", etc.toString())
                        .replace("$$", "$")
                        .replace("/usr/local/bin/moldau", "echo");
        var command = new ArrayList<String>();
        if (asNobody) {
            command.addAll(List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"));
        }
        command.addAll(List.of("/bin/sh", "-c", script));
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("USER", System.getProperty("user.name"));
        var process = builder.start();
        var output = process.inputReader().lines().toList();
        return new Result(process.waitFor(), output);
    }

    /// `moldau start` fails on a settings file that it cannot read.
    private void assertNeitherFileIsSkipped() throws Exception {
        assertThat(run("ExecStart").output())
                .containsExactly("start --config " + directory.resolve("server.properties"));
        assertThat(run("ExecStartPre").status()).isNotZero();
    }

    @Test
    void absentFilesAreOptional() throws Exception {
        assertThat(run("ExecStartPre").status()).isZero();
        assertThat(run("ExecStart").output()).containsExactly("start");
    }

    @Test
    void aReadableEnvironmentFileIsAcceptedAndNotLogged() throws Exception {
        chmod(Files.writeString(directory.resolve("environment"), "SECRET=1\n"), "rw-r--r--");

        assertThat(run("ExecStartPre")).isEqualTo(new Result(0, List.of()));
    }

    @Test
    void aStartClosesBothFilesToOtherUsers() throws Exception {
        var settings = Files.createFile(directory.resolve("server.properties"));
        var environment = Files.createFile(directory.resolve("environment"));
        chmod(settings, "rw-r--r--");
        chmod(environment, "rw-r--r--");

        assertThat(run("ExecStartPre=-+", false)).isEqualTo(new Result(0, List.of()));

        assertThat(Files.getPosixFilePermissions(settings))
                .isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
        assertThat(Files.getPosixFilePermissions(environment))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void aNodeDoesNotStartEmptyBesideTheDataOfADynamicUser() throws Exception {
        var check = "ExecStartPre=+/bin/sh -c 'old=";
        assertThat(run(check, false).status()).isZero();
        var earlier = Files.createDirectories(etc.resolve("private/moldau"));
        Files.createFile(earlier.resolve("meta.properties"));

        var refused = run(check, false);

        assertThat(refused.status()).isNotZero();
        assertThat(refused.output()).singleElement().asString().contains(earlier.toString());
        Files.createFile(directory.resolve("meta.properties"));
        assertThat(run(check, false).status()).isZero();
    }

    @Test
    void unreadableFilesAreNotSkipped() throws Exception {
        for (var name : List.of("server.properties", "environment")) {
            chmod(Files.createFile(directory.resolve(name)), "---------");
        }

        assertNeitherFileIsSkipped();
    }

    @Test
    void danglingLinksAreNotSkipped() throws Exception {
        for (var name : List.of("server.properties", "environment")) {
            Files.createSymbolicLink(directory.resolve(name), etc.resolve("unmounted"));
        }

        assertNeitherFileIsSkipped();
    }

    @Test
    void anUnreadableDirectoryIsNotSkipped() throws Exception {
        chmod(directory, "---------");

        assertNeitherFileIsSkipped();
    }
}
