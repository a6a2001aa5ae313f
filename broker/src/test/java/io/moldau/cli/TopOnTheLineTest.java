package io.moldau.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `moldau top` without a terminal.
class TopOnTheLineTest {
    @TempDir Path folder;

    @Test
    void printsOnePageOfWhatTheNodesTell() throws Exception {
        try (var node = new MeasuredNode(folder)) {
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
