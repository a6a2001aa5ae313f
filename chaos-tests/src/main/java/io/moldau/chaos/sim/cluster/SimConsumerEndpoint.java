package io.moldau.chaos.sim.cluster;

import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.MetadataPropagation;
import io.moldau.broker.api.NodeAddresses;
import io.moldau.broker.api.ReadableTopics;
import io.moldau.broker.api.RecordPayload;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.records.FetchHandler;
import io.moldau.broker.api.records.ListOffsetsHandler;
import io.moldau.broker.fetch.FetchSessionCache;
import io.moldau.broker.fetch.ReadReplicaSelector;
import io.moldau.broker.partition.DelayedRequest;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.env.Clock;
import io.moldau.env.MemoryAccount;
import io.moldau.metadata.MetadataStore;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Serves consumer requests for one incarnation of a node, by calling the production handlers as a
/// client connection does.
public final class SimConsumerEndpoint {
    private static final int SESSIONS_MAX = 1_000;
    private static final int RESPONSE_BYTES_MAX = 55 << 20;

    private final RequestHandler<FetchRequestData, FetchResponseData> fetchHandler;
    private final ListOffsetsHandler listOffsetsHandler;
    private final OpenConnection connection;
    private final RequestDeadlines deadlines;

    /// @param scheduler schedules tasks on the node's local clock
    SimConsumerEndpoint(
            ReplicaManager replicaManager,
            Clock clock,
            DelayedRequest.Scheduler scheduler,
            RequestDeadlines deadlines,
            MetadataStore metadata,
            MutationHooks hooks) {
        this.deadlines = deadlines;
        var production =
                new FetchHandler(
                        replicaManager,
                        new MetadataAccess(metadata, MetadataPropagation.singleNode()),
                        new FetchSessionCache(
                                SESSIONS_MAX, Integer.MAX_VALUE, MemoryAccount.unlimited(), clock),
                        NodeAddresses.advertised(replicaManager.nodeId()),
                        RESPONSE_BYTES_MAX,
                        ReadReplicaSelector.SAME_RACK,
                        ReadableTopics.ALL);
        fetchHandler = hooks.fetchHandler(production);
        listOffsetsHandler = new ListOffsetsHandler(replicaManager);
        connection = new OpenConnection(scheduler);
    }

    /// @param reply receives a response whose records are copied to memory, as they would be after
    ///   a network transfer
    public void fetch(FetchRequestData request, short version, Consumer<FetchResponseData> reply) {
        // Serialization drops the fields that the version lacks, such as topic names from version
        // 13.
        var serialized = MessageUtil.toByteBufferAccessor(request, version);
        handle(
                fetchHandler,
                new FetchRequestData(serialized, version),
                version,
                deadlines.expect(request, response -> reply.accept(withCopiedRecords(response))));
    }

    public void listOffsets(
            ListOffsetsRequestData request,
            short version,
            Consumer<ListOffsetsResponseData> reply) {
        handle(
                listOffsetsHandler,
                request,
                version,
                deadlines.expect(ApiKeys.LIST_OFFSETS, request.timeoutMs(), reply));
    }

    private <Q extends ApiMessage, S extends ApiMessage> void handle(
            RequestHandler<Q, S> handler, Q request, short version, Consumer<S> reply) {
        var _ = connection.handle(handler, request, version).thenAccept(reply);
    }

    private static FetchResponseData withCopiedRecords(FetchResponseData response) {
        for (var topic : response.responses()) {
            for (var partition : topic.partitions()) {
                if (partition.records() instanceof RecordPayload payload) {
                    var bytes = ByteBuffer.allocate(payload.sizeInBytes());
                    payload.readFully(bytes);
                    payload.release();
                    partition.setRecords(MemoryRecords.readableRecords(bytes.flip()));
                }
            }
        }
        return response;
    }
}
