package io.moldau.cli.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Config providers in the client settings of the tools.
class ClientProvidersTest {
    @TempDir Path directory;

    private Properties withPasswordFrom(String key) throws IOException {
        Path secrets = Files.writeString(directory.resolve("secrets"), "alice=alice-secret\n");
        Path settings =
                Files.writeString(
                        directory.resolve("client.properties"),
                        """
                        config.providers=file
                        config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider
                        sasl.jaas.config=Module required password="${file:%s:%s}";
                        """
                                .formatted(secrets, key));
        var options =
                CommandLine.populateCommand(
                        new ClientOptions(), "--command-config", settings.toString());
        return options.properties(Map.of());
    }

    @Test
    void resolvesAReference() throws IOException {
        assertThat(withPasswordFrom("alice"))
                .containsEntry("sasl.jaas.config", "Module required password=\"alice-secret\";");
    }

    @Test
    void doesNotSendAnUnresolvedReferenceAsThePassword() {
        assertThatThrownBy(() -> withPasswordFrom("bob"))
                .isInstanceOf(CliException.class)
                .hasMessageContainingAll("sasl.jaas.config", "has no value");
    }
}
