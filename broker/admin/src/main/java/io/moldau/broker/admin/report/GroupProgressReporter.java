package io.moldau.broker.admin.report;

import io.moldau.broker.admin.cluster.NodeQueries.EarlierOffsets;
import io.moldau.broker.admin.cluster.NodeQueries.Fetcher;
import io.moldau.broker.admin.cluster.NodeQueries.LagTotal;
import io.moldau.broker.admin.cluster.NodeQueries.ProgressReport;
import io.moldau.broker.admin.cluster.NodeQueries.ProgressRequest;
import io.moldau.broker.lag.LagHistory;
import io.moldau.broker.net.SocketServer;
import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// Reports what only this node knows of a group's progress: earlier lags, and the fetches of its
/// clients.
@NullMarked
public record GroupProgressReporter(
        LagHistory history, SocketServer server, Supplier<ClusterImage> image, Clock clock) {
    public ProgressReport report(ProgressRequest request) {
        history.watch(request.group());
        var current = image.get();
        long nowMs = clock.wallMs();
        var totals = new TreeMap<Long, LagTotal>();
        var earlier = new ArrayList<EarlierOffsets>();
        var topicIds = new HashSet<Uuid>();
        for (var name : request.topics()) {
            var topic = current.topic(name);
            if (topic == null) {
                continue;
            }
            topicIds.add(topic.id());
            for (var sample : history.samples(request.group(), name)) {
                var total = new LagTotal(sample.atMs(), sample.records(), sample.partitions());
                totals.merge(sample.atMs(), total, LagTotal::plus);
            }
            for (int index = 0; index < topic.partitions().size(); index++) {
                var partition = new TopicPartition(name, index);
                var offsets = history.earlier(request.group(), partition, nowMs);
                if (offsets != null) {
                    earlier.add(
                            new EarlierOffsets(
                                    name,
                                    index,
                                    nowMs - offsets.atMs(),
                                    offsets.committed(),
                                    offsets.end(),
                                    !history.advancesRepeatedly(
                                            request.group(), partition, nowMs)));
                }
            }
        }
        return new ProgressReport(
                List.copyOf(totals.values()),
                earlier,
                fetchers(new HashSet<>(request.clientIds()), topicIds));
    }

    private List<Fetcher> fetchers(Set<String> clientIds, Set<Uuid> topicIds) {
        return server.fetchingClients().stream()
                .filter(each ->
                        clientIds.contains(each.clientId()) && topicIds.contains(each.topicId()))
                .map(each ->
                        new Fetcher(
                                each.clientId(),
                                each.host(),
                                each.readCommitted(),
                                each.hasRecords(),
                                each.idleMs(),
                                each.throttleTimeMs()))
                .toList();
    }
}
