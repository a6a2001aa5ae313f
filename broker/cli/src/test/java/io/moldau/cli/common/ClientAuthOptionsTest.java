package io.moldau.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ClientAuthOptionsTest {
    @TempDir Path directory;

    private static Map<String, String> settings(String password, String... options) {
        var login = new ClientAuthOptions();
        new CommandLine(login).parseArgs(options);
        return login.settings(Map.of("MOLDAU_USER_PASSWORD", password));
    }

    @Test
    void derivesTheSecurityProtocolFromUserAndTrust() throws IOException {
        var trusted =
                Files.writeString(directory.resolve("trusted.pem"), "-----BEGIN CERTIFICATE-----")
                        .toString();

        assertThat(settings("p", "--user", "edu", "--trust", trusted))
                .containsEntry("security.protocol", "SASL_SSL")
                .containsEntry("sasl.mechanism", "SCRAM-SHA-512");
        assertThat(settings("p", "--user", "edu"))
                .containsEntry("security.protocol", "SASL_PLAINTEXT");
        assertThat(settings("p", "--trust", trusted)).containsEntry("security.protocol", "SSL");
        assertThat(settings("p")).isEmpty();
    }

    @Test
    void escapesSpecialCharactersInThePassword() {
        var password = "a\"b\\c;d'e = f ü";

        var jaas = settings(password, "--user", "edu").get("sasl.jaas.config");

        var read = JaasContext.loadClientContext(Map.of("sasl.jaas.config", new Password(jaas)));
        assertThat(read.configurationEntries().getFirst().getOptions().get("password"))
                .isEqualTo(password);
    }
}
