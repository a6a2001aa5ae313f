package io.moldau.cli.dev.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterLayoutTest {
    @Test
    void replicationFollowsTheSizeOfTheCluster(@TempDir Path directory) {
        var spec = new ClusterSpec(List.of(0, 0, 0), Map.of(), Map.of(), true, true);
        try (var ports = new PortReservations()) {
            assertThat(new ClusterLayout(spec, directory, ports).nodes())
                    .hasSize(3)
                    .allSatisfy(node ->
                            assertThat(node.settings())
                                    .doesNotContainKeys(
                                            "min.insync.replicas", "default.replication.factor"));
        }
    }
}
