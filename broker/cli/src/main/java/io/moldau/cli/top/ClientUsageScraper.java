package io.moldau.cli.top;

import io.moldau.broker.admin.model.ClusterModel.ClientUsage;
import io.moldau.cli.common.CliErrors;
import io.moldau.cli.endpoint.Diagnostics;
import io.moldau.cli.endpoint.Diagnostics.Partial;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.Node;

/// Reads the heaviest clients of all nodes while their metrics are scraped. A slow read is not
/// cancelled but used by a later scrape, because the clients of an overloaded node matter most.
final class ClientUsageScraper {
    private final Diagnostics diagnostics;
    private final ExecutorService threads;
    private final Map<Integer, Future<List<ClientUsage>>> reads = new HashMap<>();

    ClientUsageScraper(Diagnostics diagnostics, ExecutorService threads) {
        this.diagnostics = diagnostics;
        this.threads = threads;
    }

    void start(List<Node> nodes) {
        for (var node : nodes) {
            if (!node.isFenced()) {
                reads.computeIfAbsent(
                        node.id(), _ -> threads.submit(() -> diagnostics.clientUsage(node)));
            }
        }
    }

    /// @param nodes the scrapes of the nodes that were passed to [#start]
    Partial<ClientUsage> await(List<NodeScrape> nodes, long deadlineNanos)
            throws InterruptedException {
        var usage = new Partial<ClientUsage>(new ArrayList<>(), new LinkedHashSet<>());
        for (var node : nodes) {
            if (!node.alive()) {
                reads.remove(node.id());
            } else if (reads.containsKey(node.id())) {
                awaitRead(node, deadlineNanos, usage);
            }
        }
        return usage;
    }

    private void awaitRead(NodeScrape node, long deadlineNanos, Partial<ClientUsage> usage)
            throws InterruptedException {
        try {
            var read = reads.get(node.id());
            usage.items().addAll(read.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
        } catch (TimeoutException _) {
            usage.errors().add(missing(node, "it did not respond in time."));
            return;
        } catch (ExecutionException failure) {
            usage.errors().add(missing(node, CliErrors.toCliException(failure).getMessage()));
        }
        reads.remove(node.id());
    }

    private static String missing(NodeScrape node, String reason) {
        return "The clients of node %s are not shown: %s".formatted(node.id(), reason);
    }
}
