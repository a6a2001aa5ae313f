package io.moldau.chaos.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Performs the Dockerfile's instructions in a minimal Debian, without a container engine.
@Tag(Tier.FULL)
class ContainerImageIT {
    private final Shell checkout = Shell.in(AcceptanceSupport.checkout());
    private final List<String> command = new ArrayList<>();
    private DebianMachine machine;
    private Shell container;
    private String healthCheck;

    @BeforeEach
    void buildImage() throws Exception {
        assertThat(Packages.directory()).isNotEmptyDirectory();
        machine = new DebianMachine("container-image");
        container = machine.shell();
        var text = Files.readString(checkout.directory().resolve("deploy/container/Dockerfile"));
        for (var line : text.replace("\\\n", "").lines().toList()) {
            if (!line.isBlank() && !line.startsWith("#")) {
                var parts = line.split(" ", 2);
                perform(parts[0], parts[1]);
            }
        }
    }

    @AfterEach
    void destroyMachine() throws Exception {
        if (machine != null) {
            machine.destroy();
        }
    }

    private void perform(String instruction, String operands) throws Exception {
        var words = List.of(operands.split(" ", -1));
        var target = machine.file(words.getLast());
        switch (instruction) {
            case "FROM" -> assertThat(operands).isEqualTo(DebianMachine.IMAGE);
            case "RUN" -> container.run(operands);
            case "ADD" -> checkout.run("tar -xzf $1 -C \"$2\"", words.getFirst(), target);
            case "COPY" -> checkout.run("cp \"$1\" \"$2\"", words.getFirst(), withParent(target));
            case "USER" -> container = container.through(DebianMachine.asUser(operands));
            case "ENV" -> container = container.through(List.of("env", operands));
            case "HEALTHCHECK" -> healthCheck = operands.split(" CMD ", 2)[1];
            case "ENTRYPOINT", "CMD" ->
                    command.addAll(List.of(operands.replaceAll("[\\[\\]\" ]", "").split(",", -1)));
            default -> assertThat(instruction).isIn("VOLUME", "EXPOSE", "STOPSIGNAL");
        }
    }

    private static Path withParent(Path file) throws IOException {
        Files.createDirectories(file.getParent());
        return file;
    }

    @Test
    void runsAHealthyNodeAndKafkasTools() throws Exception {
        var node = machine.startNode(container, "exec \"$@\"", command.toArray());
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> container.run(healthCheck));

        var output =
                container.run(
                        """
                        server='--bootstrap-server localhost:9092'
                        /opt/kafka/bin/kafka-topics.sh $server --create --topic orders
                        echo tea | kafka-console-producer $server --topic orders
                        /opt/bitnami/kafka/bin/kafka-console-consumer.sh $server --topic orders \\
                            --from-beginning --max-messages 1
                        jcmd $(cat /tmp/node.pid) VM.version
                        """);

        assertThat(output).contains("Created topic orders.", "tea", "OpenJDK");
        assertThat(container.run("id -u; id -g")).isEqualTo("1001\n1001");
        assertThat(machine.nodeUsesCache()).isTrue();
        assertThat(machine.file("/tmp/kafka-logs/orders-0")).isDirectory();
        machine.stopNode(node);
    }
}
