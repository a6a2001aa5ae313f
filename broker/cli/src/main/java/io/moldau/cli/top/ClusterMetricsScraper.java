package io.moldau.cli.top;

import io.moldau.broker.admin.model.ProblemKind;
import io.moldau.broker.admin.model.ProblemList;
import io.moldau.cli.admin.ProblemReader;
import io.moldau.cli.common.CliErrors;
import io.moldau.cli.common.CliException;
import io.moldau.cli.endpoint.Diagnostics;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;

/// Scrapes the metrics of all nodes concurrently, so that an unresponsive node does not delay the
/// others.
final class ClusterMetricsScraper implements AutoCloseable {
    private static final int RESPONSE_TIMEOUT_MS = 3_000;

    /// A node creates its metrics when they are first read.
    private static final int FIRST_RESPONSE_TIMEOUT_MS = 10_000;

    private final Admin admin;
    private final Diagnostics diagnostics;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    private final AtomicLong slowestMs = new AtomicLong();
    private final ClientUsageScraper clients;
    private final ProblemReader problemReader;
    private @Nullable Future<ProblemReader.Result> problemRead;
    private ProblemReader.@Nullable Result problems;
    private Map<String, Integer> describedCounts = Map.of();

    ClusterMetricsScraper(Admin admin, Diagnostics diagnostics, ProblemReader problemReader) {
        this.problemReader = problemReader;
        this.admin = admin;
        this.diagnostics = diagnostics;
        this.clients = new ClientUsageScraper(diagnostics, threads);
    }

    ClusterScrape scrape() throws Exception {
        int timeoutMs = problems == null ? FIRST_RESPONSE_TIMEOUT_MS : RESPONSE_TIMEOUT_MS;
        var options = new DescribeClusterOptions().includeFencedBrokers(true).timeoutMs(timeoutMs);
        var nodes = new ArrayList<>(admin.describeCluster(options).nodes().get());
        nodes.sort(Comparator.comparingInt(Node::id));
        long nowNanos = System.nanoTime();
        slowestMs.set(0);
        clients.start(nodes);
        List<Callable<NodeScrape>> tasks =
                nodes.stream().map(node -> (Callable<NodeScrape>) () -> scrapeNode(node)).toList();
        var futures = threads.invokeAll(tasks, timeoutMs, TimeUnit.MILLISECONDS);
        var scrapes = new ArrayList<NodeScrape>();
        for (int i = 0; i < nodes.size(); i++) {
            scrapes.add(resultOf(nodes.get(i), futures.get(i)));
        }
        var usage = clients.await(scrapes, nowNanos + TimeUnit.MILLISECONDS.toNanos(timeoutMs));
        return new ClusterScrape(
                nowNanos,
                LocalTime.now(ZoneId.systemDefault()),
                scrapes,
                awaitProblems(),
                usage,
                partitionCounts(scrapes));
    }

    /// Only the controller's metrics list all topics. Without them, the brokers' metadata does.
    private Map<String, Integer> partitionCounts(List<NodeScrape> scrapes)
            throws InterruptedException {
        if (scrapes.stream()
                .map(NodeScrape::metrics)
                .anyMatch(metrics ->
                        metrics != null
                                && !metrics.series(TopMetricNames.TOPIC_PARTITIONS).isEmpty())) {
            describedCounts = Map.of();
            return describedCounts;
        }
        try {
            var names =
                    admin.listTopics(new ListTopicsOptions().timeoutMs(RESPONSE_TIMEOUT_MS))
                            .names()
                            .get();
            var counts = new HashMap<String, Integer>();
            admin.describeTopics(names, new DescribeTopicsOptions().timeoutMs(RESPONSE_TIMEOUT_MS))
                    .allTopicNames()
                    .get()
                    .forEach((name, topic) -> counts.put(name, topic.partitions().size()));
            describedCounts = counts;
        } catch (ExecutionException _) {
            // The scrape reports the nodes that do not respond. The previous counts still apply.
        }
        return describedCounts;
    }

    /// Returns the previous list while a read is slow, as it is when a node does not respond, and
    /// says so.
    private ProblemReader.Result awaitProblems() throws InterruptedException {
        if (problemRead == null) {
            problemRead = threads.submit(problemReader::read);
        }
        try {
            problems =
                    problemRead.get(
                            problems == null ? 2 * FIRST_RESPONSE_TIMEOUT_MS : 1_000,
                            TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
            if (problems == null) {
                problems = unknown("a node did not respond in time.");
                return problems;
            }
            return new ProblemReader.Result(
                    problems.problems(),
                    "The list of problems is not current: a node is slow to respond.");
        } catch (ExecutionException failure) {
            var reason = CliErrors.toCliException(failure).getMessage();
            problems =
                    failure.getCause().getCause() instanceof AuthorizationException
                            ? new ProblemReader.Result(
                                    List.of(), "Problems were not checked. " + reason)
                            : unknown(reason);
        }
        problemRead = null;
        return problems;
    }

    private static ProblemReader.Result unknown(String reason) {
        var unknown = new ProblemList();
        unknown.add(ProblemKind.NODE_UNAVAILABLE, null, "Cannot list the problems: " + reason);
        return new ProblemReader.Result(unknown.build(all -> all), "");
    }

    /// Returns the longest response time of a node in the last scrape.
    long slowestMs() {
        return slowestMs.get();
    }

    private NodeScrape scrapeNode(Node node) throws Exception {
        if (node.isFenced()) {
            return new NodeScrape(node.id(), address(node), false, null, null);
        }

        long startNanos = System.nanoTime();
        var metrics = ScrapedMetrics.parse(diagnostics.metrics(node));
        long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        slowestMs.accumulateAndGet(elapsedMs, Math::max);
        int respondingId = metrics.nodeId().orElse(node.id());
        if (respondingId != node.id()) { // Two nodes on one machine configure the same port.
            throw CliException.failure(
                    "its admin endpoint belongs to node %s.".formatted(respondingId));
        }

        return new NodeScrape(node.id(), address(node), true, metrics, null);
    }

    private static NodeScrape resultOf(Node node, Future<NodeScrape> future)
            throws InterruptedException {
        try {
            return future.get();
        } catch (CancellationException timedOut) {
            return unreachable(node, "the request timed out");
        } catch (ExecutionException failure) {
            return unreachable(node, CliErrors.toCliException(failure).getMessage());
        }
    }

    private static NodeScrape unreachable(Node node, String reason) {
        return new NodeScrape(
                node.id(),
                address(node),
                true,
                null,
                "Cannot read the metrics of node %s: %s".formatted(node.id(), reason));
    }

    private static String address(Node node) {
        return node.host() + ":" + node.port();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
