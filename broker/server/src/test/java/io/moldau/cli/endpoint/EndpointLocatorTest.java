package io.moldau.cli.endpoint;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.app.TestNodes;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EndpointLocatorTest {
    @TempDir Path directory;

    /// A client with TLS would send its login to that port.
    @Test
    void assumesNoPortForAUserWhoMayNotReadTheSettings() throws Exception {
        var guest =
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=guest password=\"%s\";"
                        .formatted(TestNodes.PASSWORD);
        try (var nodes = TestNodes.withApi(directory, 1, TestNodes.SECURED);
                var admin = nodes.clients().with(Map.of("sasl.jaas.config", guest)).admin()) {
            var node = admin.describeCluster().nodes().get().iterator().next();
            var locator = new EndpointLocator(admin, List.of(), true);

            assertThatThrownBy(() -> locator.urlOf(node))
                    .hasMessageContainingAll("DESCRIBE_CONFIGS", "--admin");
        }
    }
}
