package io.moldau.chaos.readme;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.env.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the commands in `docs/operate/security.md` as written, but on another port. Environment
/// variables supply the passwords that the commands would prompt for.
class SecurityDocumentIT {
    private static final Path CHECKOUT = AcceptanceSupport.checkout();

    @TempDir Path directory;
    private final int port = FreePorts.next();
    private List<String> blocks;
    private Process broker;

    @BeforeEach
    void startBrokerFromDocument() throws IOException {
        var document = Files.readString(CHECKOUT.resolve("docs/operate/security.md"));
        blocks = blocks(document, "sh");
        Files.writeString(
                directory.resolve("server.properties"),
                withTestPort(blocks(document, "properties").getFirst())
                        + "cluster.listen=127.0.0.1:%s%nadmin.listen=none%n"
                                .formatted(FreePorts.next()));
        Files.writeString(directory.resolve("edu.yaml"), blocks(document, "yaml").getFirst());
        Files.createSymbolicLink(directory.resolve("moldau"), CHECKOUT.resolve("moldau"));
        broker = shell(blocks.get(0).replace("\nmoldau", "\nexec moldau"), "broker.log");
        Awaitility.await()
                .atMost(90, TimeUnit.SECONDS)
                .until(() -> {
                    assertThat(broker.isAlive()).withFailMessage(this::brokerLog).isTrue();
                    return brokerLog().contains("localhost:" + port);
                });
    }

    @AfterEach
    void stopTheBroker() throws InterruptedException {
        broker.destroy();
        assertThat(broker.waitFor(60, TimeUnit.SECONDS)).isTrue();
    }

    private static List<String> blocks(String document, String language) {
        return Pattern.compile("(?s)```" + language + "\\n(.*?)```")
                .matcher(document)
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    private String withTestPort(String text) {
        return text.replace("localhost:9092", "localhost:" + port);
    }

    @Test
    void createdUserHasOnlyTheDocumentedPermissions() throws Exception {
        var created = runCommands(blocks.get(1));
        var allowed = runCommands(asUserEdu(blocks.get(2)));
        var denied = runCommands(asUserEdu(blocks.get(2).replace("edu-greetings", "payroll")));
        var unauthenticated = runCommands("moldau topics list");

        assertThat(created).contains("Created the user edu.", "Added the ACL that allows All");
        assertThat(allowed).isEmpty();
        assertThat(denied).isNotEmpty();
        assertThat(unauthenticated).startsWith("moldau: ");
        assertThat(brokerLog() + created + denied)
                .doesNotContain(
                        "admins-own", Files.readString(directory.resolve("edu.password")).strip());
    }

    /// Simulates the document's second terminal, in which the variables are still set.
    private static String asUserEdu(String commands) {
        return "export MOLDAU_TRUST=trusted.pem\n" + commands;
    }

    private String runCommands(String commands) throws Exception {
        assertThat(shell(commands, "output.txt").waitFor(2, TimeUnit.MINUTES)).isTrue();
        return Files.readString(directory.resolve("output.txt"));
    }

    private Process shell(String commands, String output) throws IOException {
        var builder = new ProcessBuilder("sh", "-c", commands).directory(directory.toFile());
        var environment = builder.environment();
        environment.put("PATH", directory + ":" + environment.get("PATH"));
        environment.put("MOLDAU_NO_BUILD", "1");
        environment.put("MOLDAU_BOOTSTRAP", "localhost:" + port);
        environment.put("MOLDAU_ADMIN_PASSWORD", "admins-own");
        environment.put("MOLDAU_USER_PASSWORD", "admins-own");
        return builder.redirectErrorStream(true)
                .redirectOutput(directory.resolve(output).toFile())
                .start();
    }

    private String brokerLog() {
        try {
            return Files.readString(directory.resolve("broker.log"));
        } catch (IOException e) {
            return e.toString();
        }
    }
}
