package io.moldau.cli.dev;

import io.moldau.broker.logging.Logging;
import io.moldau.cli.node.HaltOnInvariantViolation;
import io.moldau.env.Environment;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.slf4j.LoggerFactory;

/// Process-wide operations of a process that supervises test clusters.
final class SupervisorProcess {
    private SupervisorProcess() {}

    /// Prepares the process for nodes that run in it.
    static void prepare() {
        System.setOut(System.err); // A plug-in's output must not mix with the line of JSON.
        Logging.install();
        Logging.limitRepetitions();
        if (!Environment.ofProcess().has("MOLDAU_LOG_LEVEL")) {
            // The control client would log every attempt to reach a stopped node.
            Logging.setLevels("info,org.apache.kafka=warn,org.apache.kafka.clients=off");
        }
        new HaltOnInvariantViolation(System.err, Runtime.getRuntime()::halt).install();
    }

    /// Returns when the input is closed, which includes the exit of the process that holds it.
    static void awaitEnd(InputStream input) {
        try {
            input.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            LoggerFactory.getLogger(SupervisorProcess.class)
                    .atWarn()
                    .setCause(e)
                    .log("cannot read standard input");
        }
    }
}
