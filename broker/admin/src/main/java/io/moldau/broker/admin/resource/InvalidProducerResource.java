package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.NodeQueries;
import io.moldau.broker.admin.cluster.NodeQueries.InvalidProducersReport;
import io.moldau.broker.admin.model.ClusterModel.InvalidProducer;
import io.moldau.broker.admin.model.Page;
import io.moldau.broker.admin.model.PageQuery;
import java.util.Comparator;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.NullMarked;

/// The clients whose records have failed schema validation.
@NullMarked
final class InvalidProducerResource {
    private InvalidProducerResource() {}

    static Page<InvalidProducer> list(ApiCall call, PageQuery query) {
        var reports = call.queryAll(NodeQueries.INVALID_PRODUCERS);
        var all = reports.concat(InvalidProducersReport::producers);
        return Pages.of(
                InvalidProducer.class,
                call.describable(ResourceType.TOPIC, all, InvalidProducer::topic),
                query,
                Comparator.comparingLong(InvalidProducer::lastAtMs).reversed(),
                reports.unavailable());
    }
}
