package io.moldau.chaos.cluster;

import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.env.HostPort;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Pauses the only voter of five nodes. `strace` delays each of its `accept` calls, so that four
/// brokers are as much load as those of a large cluster.
@Tag(Tier.FULL)
class PausedControllerIT {
    private static final int NODES = 5;
    private static final Duration PAUSE = Duration.ofSeconds(25);
    private static final Duration ACCEPT_DELAY = Duration.ofMillis(10);
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration SEVERAL_SESSION_TIMEOUTS = Duration.ofSeconds(8);

    /// A broker replaces its connection when a keep-alive ping has had no response.
    private static final int QUEUED_CONNECTIONS_MAX = 10 * NODES;

    private static final String LISTENING = "0A";

    @Test
    void allBrokersReturnAfterAPauseOfTheOnlyVoter() throws Exception {
        Prerequisites.require(
                new ProcessBuilder("sh", "-c", "strace -o /dev/null true").start().waitFor() == 0,
                "strace is not installed or may not trace a process");
        try (var cluster = singleVoterCluster()) {
            cluster.start();
            var voter = cluster.node(1);
            int port = HostPort.parse(cluster.addresses(1).peer()).port();
            try (var view = new ClusterView(voter.bootstrap())) {
                view.awaitNodes(NODES);

                voter.pause();
                int queued;
                try {
                    queued = awaitLastingShortQueue(port);
                } finally {
                    voter.resume();
                }

                long resumedNanos = System.nanoTime();
                try {
                    awaitLastingSessions(view);
                } finally {
                    System.out.printf(
                            "accept queue: %s after the pause, %s after another %s ms%n",
                            queued,
                            acceptQueue(port),
                            TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - resumedNanos));
                }

            } finally {
                cluster.kill(); // After the voter, each broker would wait for it to shut down.
            }
        }
    }

    /// With `-D`, the node remains the process that receives the test's signals.
    private static ClusterProcess singleVoterCluster() {
        return AcceptanceSupport.cluster(
                "paused-controller",
                NODES,
                (id, launch) ->
                        id > 1
                                ? launch.withOverrides("process.roles=broker")
                                : launch.withPrefix(
                                        "strace",
                                        "-D",
                                        "-f",
                                        "--seccomp-bpf",
                                        "--output=/dev/null",
                                        "--trace=accept,accept4",
                                        "--inject=accept,accept4:delay_enter=%sms"
                                                .formatted(ACCEPT_DELAY.toMillis())));
    }

    /// Returns the length of the accept queue after it has stayed short for the whole pause.
    private static int awaitLastingShortQueue(int port) {
        return await("a short accept queue")
                .during(PAUSE)
                .atMost(PAUSE.multipliedBy(2))
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> acceptQueue(port), queued -> queued <= QUEUED_CONNECTIONS_MAX);
    }

    /// The voter lists a broker until its session timeout has passed, so a shorter time with all
    /// nodes does not show that they have returned.
    private static void awaitLastingSessions(ClusterView view) {
        await("all nodes")
                .atMost(RECOVERY_TIMEOUT)
                .during(SEVERAL_SESSION_TIMEOUTS)
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptions()
                .until(() -> liveNodes(view), count -> count == NODES);
    }

    private static int liveNodes(ClusterView view) {
        return TestClients.get(view.admin().describeCluster().nodes()).size();
    }

    /// Returns the number of connections that wait to be accepted on `port`.
    private static int acceptQueue(int port) throws IOException {
        var suffix = String.format(Locale.ROOT, ":%04X", port);
        for (var table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
            for (var line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
                var fields = line.trim().split(" +", -1);
                if (fields[1].endsWith(suffix) && fields[3].equals(LISTENING)) {
                    return Integer.parseInt(fields[4].substring(fields[4].indexOf(':') + 1), 16);
                }
            }
        }
        throw new IllegalStateException("no process listens on port " + port);
    }
}
