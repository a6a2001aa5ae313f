package io.moldau.chaos.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Checkout;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the launcher with a `java` that prints its arguments, and then the properties that the real
/// one gets from them.
class LauncherSecretsTest {
    @TempDir Path home;

    @Test
    void passwordsReachTheJvmButNotItsCommandLine() throws Exception {
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"25\"\n");
        var java = Files.createDirectory(home.resolve("bin")).resolve("java");
        Files.writeString(
                java,
                """
                #!/bin/sh
                echo "$*"
                exec "%s/bin/java" -XshowSettings:properties "$@" 2>&1
                """
                        .formatted(System.getProperty("java.home")));
        assertThat(java.toFile().setExecutable(true)).isTrue();
        var launcher = Checkout.path("deploy", "src", "main", "launcher", "moldau.sh");
        var builder = new ProcessBuilder("/bin/sh", launcher.toString(), "topics");
        var environment = builder.environment();
        environment.put("MOLDAU_JAVA_HOME", home.toString());
        environment.put("MOLDAU_AOT", "off");
        environment.put("KAFKA_OPTS", "-Dssl.keyStorePassword=hunter2\\\"#'$x` -Dplain=1");
        environment.put(
                "MOLDAU_JVM_OPTS",
                "-Didp=https://ann:hunter2@idp -Dotel.exporter.otlp.headers=key=hunter2 -DDB_PASSWORD=hunter2 --version");

        var lines = builder.start().inputReader().lines().map(String::strip).toList();

        assertThat(lines.getFirst()).contains("-Dplain=1").doesNotContain("hunter2");
        assertThat(lines)
                .contains(
                        "ssl.keyStorePassword = hunter2\\\"#'$x`", "idp = https://ann:hunter2@idp");
    }
}
