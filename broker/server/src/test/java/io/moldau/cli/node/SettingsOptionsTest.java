package io.moldau.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.config.SettingSources;
import io.moldau.cli.common.CliException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class SettingsOptionsTest {
    @TempDir Path directory;

    private SettingSources listenWith(String settings, Map<String, String> environment)
            throws IOException {
        var file = Files.writeString(directory.resolve("server.properties"), settings);
        return CommandLine.populateCommand(
                        new SettingsOptions(),
                        "--config=" + file,
                        "--data=" + directory,
                        "--listen=:9192")
                .sources(environment);
    }

    @Test
    void listenReplacesAPlaintextListener() throws IOException {
        var sources = listenWith("listeners=PLAINTEXT://localhost:9092", Map.of());

        assertThat(sources.overrides()).containsEntry("listeners", "PLAINTEXT://:9192");
    }

    @Test
    void listenDoesNotReplaceASecuredListenerOfTheFile() {
        assertThatThrownBy(() -> listenWith("listeners=SASL_SSL://localhost:9092", Map.of()))
                .isInstanceOf(CliException.class)
                .hasMessageContaining("--listen would replace the listener SASL_SSL");
    }

    @Test
    void listenDoesNotReplaceASecuredListenerOfTheEnvironment() {
        var environment = Map.of("KAFKA_LISTENERS", "SSL://localhost:9092");

        assertThatThrownBy(() -> listenWith("", environment))
                .isInstanceOf(CliException.class)
                .hasMessageContaining("--listen would replace the listener SSL");
    }
}
