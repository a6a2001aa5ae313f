package io.moldau.cli.aot;

import io.moldau.cli.dev.cluster.ClusterSpec;
import io.moldau.cli.dev.cluster.TestCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Trains the cache of the commands and of the test kit, which runs its nodes in one process.
final class ToolsTrainingRun {
    private ToolsTrainingRun() {}

    static void run(Path directory) throws InterruptedException {
        var spec =
                new ClusterSpec(
                        List.of(0), Map.of(), Map.of(), /* ephemeral= */ true, /* faults= */ false);
        try (var cluster = new TestCluster(spec, directory, _ -> {})) {
            cluster.start();
            TrainingCommands.runAll(cluster.bootstrapServers());
        }
    }
}
