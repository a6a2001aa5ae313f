package io.moldau.cli.common;

import io.moldau.broker.admin.model.ProblemList;
import io.moldau.broker.text.NameLists;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InterruptException;

/// Tells the user if a command is slow because the metadata quorum has no leader. The remaining
/// brokers then still list the dead ones as online, and clients retry in silence.
///
/// The check runs beside the command. One that ends within [#DELAY] sends nothing more, unless it
/// [shows the leaders][ShowsLeaders].
public final class QuorumWatch {
    private static final Duration DELAY = Duration.ofSeconds(3);

    private static final Duration INTERVAL = Duration.ofSeconds(30);

    /// An election is not reported.
    private static final Duration CONFIRMATION_DELAY = Duration.ofSeconds(1);

    /// Short, so that a node that does not respond leaves time to ask another.
    private static final String NODE_TIMEOUT_MS = "2000";

    private static final String CALL_TIMEOUT_MS = "15000";

    private final CliSession session;
    private final ClientOptions client;
    private boolean hasEnded;
    private String reported = "";

    /// Marks a command whose result is outdated while the quorum has no leader.
    public interface ShowsLeaders {}

    private QuorumWatch(CliSession session, ClientOptions client) {
        this.session = session;
        this.client = client;
    }

    /// Runs a command, and returns its exit status.
    public static int during(
            CliSession session,
            ClientOptions client,
            boolean showsLeaders,
            Callable<Integer> command)
            throws Exception {
        var watch = new QuorumWatch(session, client);
        var thread = Thread.ofPlatform().daemon().name("quorum-watch").start(watch::run);
        try {
            int status = command.call();
            if (showsLeaders && !watch.hasReported()) {
                watch.check();
            }
            return status;
        } finally {
            watch.end();
            thread.interrupt();
        }
    }

    private synchronized void end() {
        hasEnded = true;
    }

    private synchronized boolean hasReported() {
        return !reported.isEmpty();
    }

    /// @param problem empty if there is none
    private synchronized void report(String problem) {
        if (!hasEnded && !problem.isEmpty() && !problem.equals(reported)) {
            session.err().println("moldau: " + problem);
        }
        reported = problem;
    }

    private void run() {
        try {
            Thread.sleep(DELAY);
            while (true) {
                Thread.sleep(check() ? INTERVAL : DELAY);
            }
        } catch (InterruptedException _) {
            // The command has ended.
        }
    }

    /// Returns false while the user enters a password.
    private boolean check() throws InterruptedException {
        var settings = client.lastProperties();
        try {
            if (settings.isPresent()) {
                check(settings.get());
            }
        } catch (InterruptException _) {
            throw new InterruptedException();
        } catch (ExecutionException | KafkaException _) {
            // The command reports its own failure.
        }
        return settings.isPresent();
    }

    private void check(Properties settings) throws ExecutionException, InterruptedException {
        settings.put("client.id", ClientOptions.CLIENT_ID);
        settings.put("request.timeout.ms", NODE_TIMEOUT_MS);
        settings.put("socket.connection.setup.timeout.ms", NODE_TIMEOUT_MS);
        settings.put("default.api.timeout.ms", CALL_TIMEOUT_MS);
        var admin = Admin.create(settings);
        try {
            var problem = findProblem(admin);
            if (problem.isPresent()) {
                Thread.sleep(CONFIRMATION_DELAY);
                problem = findProblem(admin);
            }
            report(problem.orElse(""));
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    private static Optional<String> findProblem(Admin admin)
            throws ExecutionException, InterruptedException {
        var cluster =
                admin.describeCluster(
                        new DescribeClusterOptions().includeAuthorizedOperations(true));
        var operations = cluster.authorizedOperations().get();
        if (operations != null && operations.contains(AclOperation.DESCRIBE)) {
            return admin.describeMetadataQuorum().quorumInfo().get().leaderId() < 0
                    ? Optional.of(ProblemList.NO_CONTROLLER_MESSAGE)
                    : Optional.empty();
        }
        // A request for the quorum would be denied, and recorded as a denial.
        var unreachable =
                cluster.nodes().get().stream()
                        .filter(node -> !acceptsConnections(node))
                        .map(Node::idString)
                        .sorted()
                        .toList();
        return unreachable.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "No connection can be made to %s %s, which the cluster lists as online. It may have no active controller: ask an administrator to run 'moldau cluster health'."
                                .formatted(
                                        unreachable.size() == 1 ? "node" : "nodes",
                                        NameLists.abbreviate(unreachable)));
    }

    private static boolean acceptsConnections(Node node) {
        var address = InetSocketAddress.createUnresolved(node.host(), node.port());
        try {
            new ListenerProbe(address, null).connect().close();
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
