package io.moldau.chaos.readme;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.env.FreePorts;
import io.moldau.testing.Prerequisites;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the README's commands as written.
///
/// Only the address and the data directory differ, so that the test does not conflict with a
/// developer's own broker.
class ReadmeIT {
    private static final Path CHECKOUT = AcceptanceSupport.checkout();
    private static final Pattern SHELL_BLOCK = Pattern.compile("(?s)```sh\\n(.*?)```");

    @TempDir Path directory;
    private List<String> blocks;
    private int port;
    private Process broker;

    @BeforeEach
    void startBrokerFromReadme() throws IOException {
        var readme = Files.readString(CHECKOUT.resolve("README.md"));
        blocks = new ArrayList<>();
        SHELL_BLOCK.matcher(readme).results().forEach(block -> blocks.add(block.group(1).strip()));
        assertThat(blocks.getFirst()).isEqualTo("./moldau start");
        port = FreePorts.next();
        broker =
                shell(
                        "exec %s --listen 127.0.0.1:%s --data %s"
                                .formatted(blocks.getFirst(), port, directory.resolve("data")),
                        "broker.log",
                        CHECKOUT);
        Awaitility.await().atMost(60, TimeUnit.SECONDS).until(this::isListening);
    }

    @AfterEach
    void stopTheBroker() throws InterruptedException {
        broker.destroy();
        assertThat(broker.waitFor(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void roundTripsTextWithKcat() throws Exception {
        Prerequisites.require(isInstalled("kcat"), "kcat is not installed");

        assertThat(runCommands(blockWith("kcat -C"))).endsWith("same lines, same order\n");
    }

    @Test
    void roundTripsTextWithMoldauTools() throws Exception {
        // given
        runCommands("seq 100000 | sed 's/.*/&:line number &/' > lines.txt");

        // when
        var output = runCommands(blockWith("./moldau consume"));

        // then
        assertThat(output).endsWith("same lines, same order\n");
    }

    private String blockWith(String command) {
        return blocks.stream().filter(block -> block.contains(command)).findFirst().orElseThrow();
    }

    private String runCommands(String commands) throws Exception {
        var localCommands =
                commands.replace("localhost:9092", "127.0.0.1:" + port)
                        .replace("./moldau", CHECKOUT.resolve("moldau").toString());
        var process = shell(localCommands, "output.txt", directory);
        assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
        return Files.readString(directory.resolve("output.txt"));
    }

    private Process shell(String commands, String output, Path workingDirectory)
            throws IOException {
        var builder = new ProcessBuilder("sh", "-c", commands).directory(workingDirectory.toFile());
        builder.environment().put("MOLDAU_NO_BUILD", "1");
        builder.environment().put("MOLDAU_BOOTSTRAP", "127.0.0.1:" + port);
        return builder.redirectErrorStream(true)
                .redirectOutput(directory.resolve(output).toFile())
                .start();
    }

    private boolean isListening() throws IOException {
        assertThat(broker.isAlive())
                .withFailMessage(() -> "the broker exited: " + brokerLog())
                .isTrue();
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1000);
            return true;
        } catch (ConnectException notYet) {
            return false;
        }
    }

    private String brokerLog() {
        try {
            return Files.readString(directory.resolve("broker.log"));
        } catch (IOException e) {
            return e.toString();
        }
    }

    private static boolean isInstalled(String program) throws Exception {
        return new ProcessBuilder("sh", "-c", "command -v " + program)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .waitFor()
                == 0;
    }
}
