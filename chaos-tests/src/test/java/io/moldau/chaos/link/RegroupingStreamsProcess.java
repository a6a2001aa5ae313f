package io.moldau.chaos.link;

import io.moldau.chaos.run.AcceptanceSupport;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Runs [RegroupingStreamsApp] in a process of its own.
final class RegroupingStreamsProcess {
    private RegroupingStreamsProcess() {}

    /// @param home the directory for the application's state and log
    static Process start(LinkedCluster cluster, Path home) throws IOException {
        var command = new ArrayList<>(AcceptanceSupport.java("256m"));
        command.addAll(
                List.of(
                        "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                        "-cp",
                        AcceptanceSupport.classPath(
                                RegroupingStreamsApp.class,
                                AcceptanceSupport.client("kafka-streams-4.4.0")),
                        RegroupingStreamsApp.class.getName(),
                        cluster.bootstrap(),
                        home.resolve("state").toString()));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(home.resolve("streams.log").toFile()))
                .start();
    }
}
