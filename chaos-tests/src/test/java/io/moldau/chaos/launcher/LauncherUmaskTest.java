package io.moldau.chaos.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Checkout;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs the launcher with a `java` that prints its umask.
class LauncherUmaskTest {
    @TempDir Path home;

    @ParameterizedTest
    @CsvSource({
        "000, start, 0027",
        "022, restore, 0027",
        "002, import, 0027",
        "022, remote download, 0027",
        "022, dev, 0027",
        "022, --test-host, 0027",
        "077, start, 0077"
    })
    void noProcessCreatesFilesForOtherUsers(String umask, String command, String expected)
            throws Exception {
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"25\"\n");
        var java = Files.createDirectory(home.resolve("bin")).resolve("java");
        assertThat(Files.writeString(java, "#!/bin/sh\numask\n").toFile().setExecutable(true))
                .isTrue();
        var launcher = Checkout.path("deploy", "src", "main", "launcher", "moldau.sh");
        var builder =
                new ProcessBuilder(
                        "/bin/sh",
                        "-c",
                        "umask %s; exec /bin/sh \"$0\" %s".formatted(umask, command),
                        launcher.toString());
        builder.environment().put("MOLDAU_JAVA_HOME", home.toString());

        assertThat(builder.start().inputReader().lines()).containsExactly(expected);
    }
}
