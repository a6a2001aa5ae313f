package io.moldau.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeDiagnosisTest {
    private static final List<InetSocketAddress> BOOTSTRAP =
            List.of(
                    InetSocketAddress.createUnresolved("node1", 9092),
                    InetSocketAddress.createUnresolved("node2", 19092));

    @Test
    void assumesTheDefaultAdminPortOnlyBesideTheDefaultClientPort() {
        assertThat(NodeDiagnosis.endpoints(BOOTSTRAP, null)).containsExactly("http://node1:9644");
    }

    @Test
    void prefersTheConfiguredEndpoints() {
        assertThat(NodeDiagnosis.endpoints(BOOTSTRAP, "node2:1, https://node3:2,3"))
                .containsExactly("http://node2:1", "https://node3:2", "http://127.0.0.1:3");
    }
}
