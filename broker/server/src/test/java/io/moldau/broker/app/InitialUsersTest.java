package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.env.Clock;
import io.moldau.testing.TestClients;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the SCRAM users that Bitnami's environment variables define.
class InitialUsersTest {
    @TempDir Path data;

    private BrokerNode start() {
        var file =
                Map.of(
                        "listeners", "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
                        "sasl.enabled.mechanisms", "SCRAM-SHA-512",
                        "log.dir", data.toString(),
                        "cluster.listen", "127.0.0.1:0",
                        "admin.listen", "none");
        var environment = Map.of("KAFKA_CLIENT_USERS", "ann", "KAFKA_CLIENT_PASSWORDS", "secret");
        return BrokerNode.start(
                BrokerConfig.load(new SettingSources(file, environment, Map.of())), Clock.system());
    }

    private static Admin admin(BrokerNode node) {
        return TestClients.of("127.0.0.1:" + node.listeners().getFirst().port()).admin();
    }

    @Test
    void aDeletedUserIsNotCreatedAgainAtTheNextStart() throws Exception {
        try (var node = start();
                var admin = admin(node)) {
            assertThat(admin.describeUserScramCredentials().users().get()).containsExactly("ann");
            var deletion = new UserScramCredentialDeletion("ann", ScramMechanism.SCRAM_SHA_512);
            admin.alterUserScramCredentials(List.of(deletion)).all().get();
        }

        try (var node = start();
                var admin = admin(node)) {
            assertThat(admin.describeUserScramCredentials().users().get()).isEmpty();
        }
    }
}
