package io.moldau.broker.audit;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.audit.RequestDescriber.Pending;
import io.moldau.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.jspecify.annotations.Nullable;

/// Describes the requests that end the transaction of another producer.
record TransactionEvents(Supplier<ClusterImage> image) {
    /// An administrator aborts a transaction by initializing its id, as a restarted producer does.
    @Nullable Pending<InitProducerIdResponseData> initProducer(
            RequestContext context, InitProducerIdRequestData request) {
        var id = request.transactionalId();
        var transaction = id == null ? null : image.get().transactions().get(id);
        if (transaction == null || transaction.open() == null || request.producerId() >= 0) {
            return null;
        }
        return new Pending<>(
                context.apiKey().name,
                response ->
                        List.of(
                                AuditEvent.of("TRANSACTIONAL_ID", id, response.errorCode())
                                        .with("producerId", transaction.producer().producerId())));
    }

    static List<AuditEvent> writeMarkers(
            WriteTxnMarkersRequestData request, WriteTxnMarkersResponseData response) {
        var events = new ArrayList<AuditEvent>();
        var results = response.markers().iterator();
        for (var marker : request.markers()) {
            var partitions = new PartitionEvents();
            for (var topic : results.next().topics()) {
                topic.partitions()
                        .forEach(each ->
                                partitions.addResult(
                                        topic.name(), each.partitionIndex(), each.errorCode()));
            }
            var type = marker.transactionResult() ? "COMMIT" : "ABORT";
            for (var topic : marker.topics()) {
                topic.partitionIndexes()
                        .forEach(index -> partitions.addChange(topic.name(), index, type));
            }
            partitions
                    .ofTopics()
                    .forEach(event -> events.add(event.with("producerId", marker.producerId())));
        }
        return events;
    }
}
