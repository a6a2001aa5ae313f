package io.moldau.chaos.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.RootLocaleExtension;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Checks that creating, renewing, describing and expiring delegation tokens, and authenticating
/// with them, give the same results as on Apache Kafka.
@ExtendWith(RootLocaleExtension.class)
@Tag(Tier.FULL)
class DelegationTokensIT {
    private static final String SCRAM =
            "org.apache.kafka.common.security.scram.ScramLoginModule required;";

    private static final Map<String, String> SETTINGS =
            Map.of(
                    "sasl.enabled.mechanisms",
                    "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
                    "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                    DelegationTokenScenario.USERS,
                    "listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config",
                    SCRAM,
                    "listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config",
                    SCRAM,
                    "delegation.token.secret.key",
                    "what all keys are made of",
                    "authorizer.class.name",
                    "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                    "super.users",
                    "User:ANONYMOUS;User:root");

    @Test
    void resultsMatchKafkaForEveryPrincipal(@TempDir Path directory) {
        Prerequisites.require(
                Files.isDirectory(AcceptanceSupport.client(KafkaNodes.JARS)),
                "Maven could not download Apache Kafka, which the comparison requires");
        var home =
                AcceptanceSupport.cleanDirectory(
                        AcceptanceSupport.workDirectory().resolve("tokens-kafka"));
        int saslPort = AcceptanceSupport.freePort();
        try (var kafka = KafkaNodes.launch(home, 1, settingLines(), List.of(saslPort));
                var moldau = startMoldau(directory)) {
            int plaintextPort = kafka.awaitServing().getFirst();

            assertThat(
                            DelegationTokenScenario.run(
                                    moldau.listeners().get(0).port(),
                                    moldau.listeners().get(1).port()))
                    .isEqualTo(DelegationTokenScenario.run(plaintextPort, saslPort));
        }
    }

    private static List<String> settingLines() {
        return SETTINGS.entrySet().stream()
                .map(setting -> setting.getKey() + "=" + setting.getValue())
                .toList();
    }

    private static BrokerNode startMoldau(Path directory) {
        var settings = new HashMap<>(SETTINGS);
        settings.put("listeners", "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0");
        settings.put("log.dir", directory.toString());
        return InProcessNodes.startNode(settings);
    }
}
