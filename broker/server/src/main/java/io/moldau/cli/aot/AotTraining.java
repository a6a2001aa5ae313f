package io.moldau.cli.aot;

import io.moldau.broker.logging.Logging;
import io.moldau.cli.common.ExitStatus;
import java.nio.file.Path;
import java.util.Locale;

/// The training runs for the AOT caches. In each, the JVM records which classes it loads and links
/// and which methods are hot. Only the launcher's `--train FILE` starts them, with the name of the
/// cache and a temporary directory.
///
/// A JVM loads every class of its cache at the start and keeps it in memory. Nodes therefore have a
/// cache without the clients and commands, and all other processes share a second one.
///
/// Source: JEP 483, JEP 514 and JEP 515.
public final class AotTraining {
    private AotTraining() {}

    public static void main(String[] args) throws Exception {
        Locale.setDefault(Locale.ROOT);
        var directory = Path.of(args[1]);
        switch (args[0]) {
            case "node" -> NodeTrainingRun.run(directory);
            case "tools" -> {
                Logging.setLevels("error,org.apache.kafka=off,org.apache.ratis=off");
                ToolsTrainingRun.run(directory);
            }
            default -> throw new IllegalArgumentException("unknown cache " + args[0]);
        }
        System.exit(ExitStatus.OK); // Runs the shutdown hook of a node, as a signal would.
    }
}
