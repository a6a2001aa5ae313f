package io.moldau.testkit.container;

import static io.moldau.testkit.TestClients.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.ContainerConfig;
import io.moldau.testing.Tier;
import io.moldau.testkit.TestClients;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

/// Starts the image's scripts as Testcontainers' `KafkaContainer` does, without a container engine.
///
/// The real class supplies the command, the variables and the start script. The files of the
/// Dockerfile are copied to a directory, absolute paths are changed to that directory, and the
/// listeners are changed to free loopback ports.
@Tag(Tier.FULL)
class KafkaContainerIT {
    private static final Path CHECKOUT = Path.of("..", "..");
    private static final Pattern CONTAINER_ADDRESS = Pattern.compile("(://|@)[\\w.]*:(909[234])");

    @TempDir Path root;

    private final Map<String, Integer> ports = new HashMap<>();
    private String entryPoint;
    private Process container;

    /// Records what the class would send to a container engine, and never connects to one.
    private static final class RecordingContainer extends KafkaContainer {
        private final Map<String, String> files = new HashMap<>();

        RecordingContainer() {
            super(DockerImageName.parse("moldau").asCompatibleSubstituteFor("apache/kafka"));
        }

        @Override
        public String getHost() {
            return "127.0.0.1";
        }

        @Override
        public Integer getMappedPort(int port) {
            return port;
        }

        @Override
        public void copyFileToContainer(Transferable content, String path) {
            files.put(path, new String(content.getBytes(), StandardCharsets.UTF_8));
        }

        void prepare() {
            configure();
            containerIsStarting(
                    new InspectContainerResponse() {
                        @Override
                        public ContainerConfig getConfig() {
                            return new ContainerConfig().withHostName("localhost");
                        }
                    });
        }

        String readyPattern() throws ReflectiveOperationException {
            var field = getWaitStrategy().getClass().getDeclaredField("regEx");
            field.setAccessible(true);
            return (String) field.get(getWaitStrategy());
        }
    }

    @BeforeEach
    void buildImage() throws IOException {
        for (var line : Files.readAllLines(CHECKOUT.resolve("deploy/container/Dockerfile"))) {
            var words = line.split(" ", -1);
            if (line.startsWith("COPY deploy/container/")) {
                Files.copy(
                        CHECKOUT.resolve(words[1]),
                        inImage(words[2]),
                        StandardCopyOption.COPY_ATTRIBUTES);
            } else if (line.startsWith("ADD deploy/target/packages/")) {
                // ContainerImageIT unpacks the archive.
                Files.createSymbolicLink(
                        inImage("/usr/local/bin/moldau"),
                        Path.of(System.getProperty("moldau.executable")));
            } else if (line.startsWith("ENTRYPOINT ")) {
                entryPoint =
                        inImage("/usr/local/bin/" + words[1].replaceAll("[\\[\\]\"]", ""))
                                .toString();
            }
        }
        for (var port : List.of("9092", "9093", "9094")) {
            try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                ports.put(port, socket.getLocalPort());
            }
        }
    }

    @AfterEach
    void stop() {
        var processes = container.descendants().toList();
        container.destroyForcibly();
        processes.forEach(ProcessHandle::destroyForcibly);
        await().atMost(TIMEOUT)
                .until(() ->
                        processes.stream().allMatch(process -> process.info().command().isEmpty()));
    }

    @Test
    void kafkaContainerStartsTheImage() throws Exception {
        var kafka = new RecordingContainer();
        kafka.prepare();
        for (var file : kafka.files.entrySet()) {
            var script = Files.writeString(inImage(file.getKey()), relocate(file.getValue()));
            assertThat(script.toFile().setExecutable(true)).isTrue();
        }
        var ready = Pattern.compile(kafka.readyPattern());

        run(kafka.getEnvMap(), kafka.getCommandParts());

        await().atMost(TIMEOUT)
                .until(() ->
                        !container.isAlive()
                                || output().lines().anyMatch(ready.asMatchPredicate()));
        assertThat(output()).containsPattern(ready);
        assertThat(
                        TestClients.send(
                                Map.of("bootstrap.servers", "127.0.0.1:" + ports.get("9092")),
                                "orders",
                                "tea"))
                .isZero();
    }

    @Test
    void otherArgumentsArePassedToMoldau() throws Exception {
        run(Map.of(), "topics", "--help");

        assertThat(container.waitFor()).isZero();
        assertThat(output()).contains("moldau topics");
    }

    private void run(Map<String, String> variables, String... arguments) throws IOException {
        var command = new ArrayList<>(List.of(entryPoint));
        List.of(arguments).forEach(argument -> command.add(relocate(argument)));
        var builder = new ProcessBuilder(command);
        var environment = builder.environment();
        variables.forEach((name, value) -> environment.put(name, relocate(value)));
        environment.put("PATH", root.resolve("usr/local/bin") + ":" + System.getenv("PATH"));
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("KAFKA_LOG_DIRS", inImage("/tmp/kafka-logs").toString());
        environment.put("MOLDAU_ADMIN_LISTEN", "none");
        container =
                builder.redirectErrorStream(true)
                        .redirectOutput(root.resolve("output").toFile())
                        .start();
    }

    private String output() throws IOException {
        return Files.readString(root.resolve("output"));
    }

    private Path inImage(String path) throws IOException {
        var file = root.resolve(path.substring(1));
        Files.createDirectories(file.getParent());
        return file;
    }

    private String relocate(String text) {
        return CONTAINER_ADDRESS
                .matcher(
                        text.replace("/tmp/", root + "/tmp/")
                                .replace("/etc/kafka/", root + "/etc/kafka/"))
                .replaceAll(
                        address -> address.group(1) + "127.0.0.1:" + ports.get(address.group(2)));
    }
}
