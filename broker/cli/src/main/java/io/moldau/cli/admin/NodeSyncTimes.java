package io.moldau.cli.admin;

import io.moldau.broker.admin.route.PageFormats;
import io.moldau.cli.common.CliException;
import io.moldau.cli.endpoint.ListenerPages;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import org.jspecify.annotations.NullMarked;

/// Reads how long a sync takes in each node's slowest log directory.
@NullMarked
final class NodeSyncTimes {
    private NodeSyncTimes() {}

    /// Returns milliseconds by node id. Omits a node that cannot be reached or denies the request.
    static Map<Integer, Double> read(ListenerPages pages, List<Integer> nodes) {
        var times = new ConcurrentHashMap<Integer, Double>();
        try (var readers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int node : nodes) {
                readers.execute(() -> read(pages, node).ifPresent(ms -> times.put(node, ms)));
            }
        }
        return times;
    }

    private static Optional<Double> read(ListenerPages pages, int node) {
        try {
            var page = pages.read(node, PageFormats.NODE_CHECKS_PATH).lines().toList();
            return Optional.ofNullable(PageFormats.NODE_CHECKS.read(page).getFirst().syncMs());
        } catch (CliException _) {
            return Optional.empty();
        }
    }
}
