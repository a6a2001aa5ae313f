package io.moldau.cli;

import io.moldau.broker.config.HostPort;
import io.moldau.cli.top.MetricsPage;
import io.moldau.cli.top.NodeReading;
import io.moldau.cli.top.Reading;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.Node;

/// Scrapes the metrics of all nodes concurrently, so that an unresponsive node does not delay the
/// others.
final class ClusterReader implements AutoCloseable {
    private static final int ANSWER_TIMEOUT_MS = 3_000;

    private final Admin admin;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /// The admin endpoints by node id. They are cached because a node that has just failed no
    /// longer responds to `DescribeConfigs`.
    private final Map<Integer, HostPort> ports = new ConcurrentHashMap<>();

    private final AtomicLong slowestMs = new AtomicLong();

    ClusterReader(Admin admin) {
        this.admin = admin;
    }

    Reading read() throws Exception {
        var options =
                new DescribeClusterOptions()
                        .includeFencedBrokers(true)
                        .timeoutMs(ANSWER_TIMEOUT_MS);
        var nodes = new ArrayList<>(admin.describeCluster(options).nodes().get());
        nodes.sort(Comparator.comparingInt(Node::id));
        long nowNanos = System.nanoTime();
        slowestMs.set(0);
        List<Callable<NodeReading>> questions =
                nodes.stream().map(node -> (Callable<NodeReading>) () -> ask(node)).toList();
        var answers = threads.invokeAll(questions, ANSWER_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        var readings = new ArrayList<NodeReading>();
        for (int i = 0; i < nodes.size(); i++) {
            readings.add(answer(nodes.get(i), answers.get(i)));
        }
        return new Reading(nowNanos, LocalTime.now(ZoneId.systemDefault()), readings);
    }

    /// Returns the longest response time of a node in the last scrape.
    long slowestMs() {
        return slowestMs.get();
    }

    private NodeReading ask(Node node) throws Exception {
        if (node.isFenced()) {
            return new NodeReading(node.id(), address(node), false, null, null);
        }
        var port = ports.get(node.id());
        if (port == null) {
            port = OperatorPorts.portOf(admin, node);
        }
        ports.remove(node.id()); // Cached again only if this scrape succeeds.
        long begunNanos = System.nanoTime();
        var page = MetricsPage.parse(OperatorPorts.lines(port, "/metrics"));
        long tookMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos);
        slowestMs.accumulateAndGet(tookMs, Math::max);
        int teller = page.nodeId().orElse(node.id());
        if (teller != node.id()) { // Two nodes on one machine configure the same port.
            throw CliException.failure("the admin endpoint %s belongs to node %s.".formatted(port, teller));
        }
        ports.put(node.id(), port);
        return new NodeReading(node.id(), address(node), true, page, null);
    }

    private static NodeReading answer(Node node, Future<NodeReading> answer)
            throws InterruptedException {
        try {
            return answer.get();
        } catch (CancellationException late) {
            return silent(node, "the request timed out");
        } catch (ExecutionException failure) {
            return silent(node, Failures.explained(failure).getMessage());
        }
    }

    private static NodeReading silent(Node node, String why) {
        return new NodeReading(
                node.id(),
                address(node),
                true,
                null,
                "Cannot read the metrics of node %s: %s".formatted(node.id(), why));
    }

    private static String address(Node node) {
        return node.host() + ":" + node.port();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
