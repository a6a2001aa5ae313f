package io.moldau.cli.aot;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.logging.Logging;
import io.moldau.cli.common.ExitStatus;
import io.moldau.env.DaemonThreads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;

/// The clients of [NodeTrainingRun]. Each line of standard input is a step and the addresses of the
/// brokers, and each line of standard output the result of a step. The process exits at the end of
/// its input or at the first failure.
public final class TrainingClient {
    enum Step {
        /// Produces and consumes in a group. The admin API stays out of the cache.
        CLIENTS,
        /// Runs the [TrainingLoad], and lets retention delete its records afterwards.
        LOAD,
        /// Starts a [FailoverLoad] with `acks=1`, so that a node that fails may have to truncate
        /// records. The result is the id of the controller.
        BEFORE_CRASH,
        /// The same with `acks=all`.
        BEFORE_SHUTDOWN,
        /// Waits for the records of the [FailoverLoad], and deletes its topic.
        AFTER_STOP
    }

    private FailoverLoad failover;

    private TrainingClient() {}

    public static void main(String[] args) throws IOException {
        Locale.setDefault(Locale.ROOT);
        Logging.setLevels("off,org.apache.kafka=off");
        var client = new TrainingClient();
        var steps = DaemonThreads.scheduler("training");
        // This thread keeps reading during a step, so that the process ends with a killed parent.
        try (var input = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            input.lines().forEach(line -> steps.execute(() -> client.respondTo(line)));
        }
        Runtime.getRuntime().halt(ExitStatus.OK);
    }

    @SuppressWarnings("CatchAndPrintStackTrace") // The log is disabled.
    private void respondTo(String line) {
        var words = line.split(" ", -1);
        try {
            System.out.println(run(Step.valueOf(words[0]), words[1]));
        } catch (ExecutionException | InterruptedException | RuntimeException | Error e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(ExitStatus.FAILURE);
        }
    }

    private String run(Step step, String brokers) throws ExecutionException, InterruptedException {
        switch (step) {
            case CLIENTS -> TrainingCommands.runClients(brokers);
            case LOAD -> TrainingLoad.run(brokers);
            case BEFORE_CRASH, BEFORE_SHUTDOWN -> {
                failover = FailoverLoad.start(brokers, step == Step.BEFORE_CRASH ? "1" : "all");
                return Integer.toString(controller(brokers));
            }
            case AFTER_STOP -> failover.finish(brokers);
        }
        return "";
    }

    private static int controller(String brokers) throws ExecutionException, InterruptedException {
        try (var admin = Admin.create(Map.of("bootstrap.servers", brokers))) {
            return admin.describeMetadataQuorum().quorumInfo().get().leaderId();
        }
    }
}
