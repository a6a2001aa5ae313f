package io.moldau.chaos.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Runs the clients of other projects.
public final class Programs {
    private Programs() {}

    /// Returns the command of Confluent's serializers for Node.js.
    public static List<String> confluentNode(String registryUrl) {
        var _ = nodeClient();
        return List.of(
                "node",
                AcceptanceSupport.checkout()
                        .resolve("broker/admin/src/test/js/confluent.js")
                        .toString(),
                registryUrl);
    }

    /// Returns the directory in which Confluent's serializers for Node.js are installed.
    static Path nodeClient() {
        var directory =
                AcceptanceSupport.checkout().resolve("chaos-tests/clients/confluent-serializers");
        Prerequisites.require(
                Files.isDirectory(directory.resolve("node_modules")),
                "run 'npm ci' in the directory chaos-tests/clients/confluent-serializers");
        return directory;
    }

    /// Returns the lines of the standard output. The test fails if the program does.
    public static List<String> output(List<String> program, List<String> arguments)
            throws IOException, InterruptedException {
        var errors =
                Files.createTempFile(
                        Files.createDirectories(
                                AcceptanceSupport.workDirectory().resolve("commands")),
                        "program",
                        ".err");
        var process =
                new ProcessBuilder(Stream.concat(program.stream(), arguments.stream()).toList())
                        .redirectError(errors.toFile())
                        .start();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8);
        int status = process.waitFor();
        assertThat(status).as("%s%s", output, Files.readString(errors)).isZero();
        return output.lines().toList();
    }
}
