package io.moldau.chaos.readme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.cli.CommandResult;
import io.moldau.env.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the commands of `docs/operate/back-up.md` as written, but with a directory as the store,
/// and on other ports.
class BackupDocumentIT {
    @TempDir Path directory;
    private final int port = FreePorts.next();
    private Process node;

    @AfterEach
    void stopTheNode() throws InterruptedException {
        node.destroy();
        assertThat(node.waitFor(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void restoresATopicAndThenTheCluster() throws Exception {
        // given
        var commands = blocks("sh");
        Files.createDirectory(directory.resolve("store"));
        Files.createSymbolicLink(directory.resolve("moldau"), AcceptanceSupport.executable());
        Files.writeString(
                directory.resolve("server.properties"),
                blocks("properties").getFirst()
                        + "listeners=PLAINTEXT://127.0.0.1:%s%ncluster.listen=127.0.0.1:%s%nadmin.listen=none%n"
                                .formatted(port, FreePorts.next()));
        run(commands.get(0));
        start("moldau start --config server.properties --data old");
        run("printf 'a\\nb\\n' | moldau produce orders");

        // when
        var output = run(commands.get(1));
        var copy = read("orders-restored");
        stopTheNode();
        start(commands.get(2));

        // then
        assertThat(output)
                .contains(
                        "Created the backup",
                        "complete  manual",
                        "is intact",
                        "Restored orders-restored");
        assertThat(copy).isEqualTo("0:a\n1:b\n");
        assertThat(read("orders")).isEqualTo(copy);
    }

    private List<String> blocks(String language) throws IOException {
        var document =
                Files.readString(AcceptanceSupport.checkout().resolve("docs/operate/back-up.md"));
        var section =
                document.replace("s3://my-bucket/prod", "file://" + directory.resolve("store"))
                        .replace("/var/lib/moldau", "new");
        return Pattern.compile("(?s)```" + language + "\\n(.*?)```")
                .matcher(section)
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    private String read(String topic) {
        return CommandResult.of(
                        "consume %s -e -f %%o:%%s\\n -b 127.0.0.1:%s".formatted(topic, port))
                .assertSuccess();
    }

    private void start(String command) throws IOException {
        var log = directory.resolve("node.log");
        node = shell("exec " + command, log);
        await().atMost(90, TimeUnit.SECONDS)
                .until(() -> !node.isAlive() || Files.readString(log).contains(" serving"));
        assertThat(node.isAlive()).as(Files.readString(log)).isTrue();
    }

    private String run(String commands) throws Exception {
        var output = directory.resolve("output.txt");
        var process = shell(commands, output);
        assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
        assertThat(process.exitValue()).as(Files.readString(output)).isZero();
        return Files.readString(output);
    }

    private Process shell(String commands, Path output) throws IOException {
        var builder = new ProcessBuilder("sh", "-ec", commands).directory(directory.toFile());
        var environment = builder.environment();
        environment.put("PATH", directory + ":" + environment.get("PATH"));
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("MOLDAU_BOOTSTRAP", "127.0.0.1:" + port);
        return builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    }
}
