package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.NodeQueries;
import io.moldau.broker.admin.model.Page;
import io.moldau.broker.admin.model.StrayModel.TopicStray;
import io.moldau.broker.admin.model.TopicModel.TopicListRequest;
import io.moldau.broker.admin.model.TopicModel.TopicRequest;
import java.util.Comparator;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/// Lists the records that the nodes keep apart from a topic. Saved records stay on a node when its
/// replica moves or the topic is deleted, so all nodes are asked.
@NullMarked
final class TopicStrays {
    private TopicStrays() {}

    static Page<TopicStray> list(ApiCall call, TopicListRequest request) {
        var reports =
                call.cluster()
                        .queryAll(
                                call.image().nodes().keySet(),
                                NodeQueries.STRAYS,
                                new TopicRequest(request.topic()));
        var strays = reports.concat(NodeQueries.StraysReport::strays);
        var unavailable = reports.unavailable();
        if (strays.stream().allMatch(stray -> stray.saved() == null)
                && (call.image().links().pairLink() == null || unavailable.isEmpty())) {
            var replicas =
                    call.topic(request.topic()).partitions().stream()
                            .flatMap(partition -> partition.replicas().stream())
                            .collect(Collectors.toSet());
            unavailable =
                    unavailable.stream().filter(node -> replicas.contains(node.node())).toList();
        }
        return Pages.of(
                TopicStray.class,
                strays,
                request.page(),
                Comparator.comparingInt(TopicStray::partition)
                        .thenComparingLong(TopicStray::firstOffset)
                        .thenComparingInt(TopicStray::node)
                        .thenComparing(TopicStray::name),
                unavailable);
    }
}
