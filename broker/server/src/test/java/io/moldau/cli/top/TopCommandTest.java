package io.moldau.cli.top;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.MonitoredNodeFixture;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `moldau top` without a terminal.
class TopCommandTest {
    @TempDir Path directory;

    @Test
    void printsTheNodesMetricsOnce() throws Exception {
        try (var node = new MonitoredNodeFixture(directory)) {
            node.produce("orders", 0, false);
            node.commit("billing", "orders", 4);

            assertThat(node.run("top", "--seconds", "0.1"))
                    .contains("1 node, ", "controller")
                    .containsPattern("\norders .*\n")
                    .containsPattern("\nbilling +0/s +6 ");
            assertThat(node.run("top", "--seconds", "0.1", "--format", "json"))
                    .startsWith("{\"problems\":[")
                    .contains("{\"group\":\"billing\",\"recordsPerSecond\":0.0,\"lag\":6,");
        }
    }
}
