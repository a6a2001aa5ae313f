package io.moldau.chaos.sim.cluster;

import io.moldau.broker.api.Connection;
import io.moldau.broker.api.FetchHandler;
import io.moldau.broker.api.ListOffsetsHandler;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.NodeAddresses;
import io.moldau.broker.api.ReadableTopics;
import io.moldau.broker.api.RecordPayload;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.Visibility;
import io.moldau.broker.fetch.FetchSessions;
import io.moldau.broker.fetch.NearestReplica;
import io.moldau.broker.partition.FetchJob;
import io.moldau.broker.partition.Partitions;
import io.moldau.chaos.sim.world.Rules;
import io.moldau.env.Clock;
import io.moldau.metadata.MetadataStore;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Serves consumer requests for one incarnation of a node, by calling the production handlers as a
/// client connection does.
public final class SimEndpoint {
    private static final int SESSIONS_MAX = 1_000;
    private static final int ANSWER_BYTES_MAX = 55 << 20;
    private static final InetSocketAddress ADDRESS =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 9092);

    private final RequestHandler<FetchRequestData, FetchResponseData> fetching;
    private final ListOffsetsHandler listing;
    private final Connection connection;

    /// @param alarm schedules tasks on the node's local clock
    SimEndpoint(
            Partitions partitions,
            Clock clock,
            FetchJob.Alarm alarm,
            MetadataStore metadata,
            Rules rules) {
        var production =
                new FetchHandler(
                        partitions,
                        new MetadataAccess(metadata, Visibility.ofOneNode()),
                        new FetchSessions(SESSIONS_MAX, clock),
                        NodeAddresses.advertisedTo(partitions.nodeId()),
                        ANSWER_BYTES_MAX,
                        NearestReplica.SAME_RACK,
                        ReadableTopics.ALL);
        fetching = rules.fetching(production);
        listing = new ListOffsetsHandler(partitions);
        connection = new Open(alarm);
    }

    /// @param reply receives a response whose records are copied to memory, as they would be after
    ///     a network transfer
    public void fetch(FetchRequestData request, short version, Consumer<FetchResponseData> reply) {
        // Serialization drops the fields that the version lacks, such as topic names from version
        // 13.
        var sent = MessageUtil.toByteBufferAccessor(request, version);
        ask(
                fetching,
                new FetchRequestData(sent, version),
                version,
                answer -> reply.accept(delivered(answer)));
    }

    public void listOffsets(
            ListOffsetsRequestData request,
            short version,
            Consumer<ListOffsetsResponseData> reply) {
        ask(listing, request, version, reply);
    }

    private <Q extends ApiMessage, S extends ApiMessage> void ask(
            RequestHandler<Q, S> handler, Q request, short version, Consumer<S> reply) {
        var context = new RequestContext(handler.key(), version, 1, "simulated", connection);
        var _ =
                handler.handle(context, request)
                        .exceptionally(failure ->
                                handler.errorResponse(
                                        request, Errors.UNKNOWN_SERVER_ERROR, failure.toString()))
                        .thenAccept(reply);
    }

    private static FetchResponseData delivered(FetchResponseData answer) {
        for (var topic : answer.responses()) {
            for (var partition : topic.partitions()) {
                if (partition.records() instanceof RecordPayload payload) {
                    var bytes = ByteBuffer.allocate(payload.sizeInBytes());
                    payload.readFully(bytes);
                    payload.release();
                    partition.setRecords(MemoryRecords.readableRecords(bytes.flip()));
                }
            }
        }
        return answer;
    }

    /// A connection that never closes. A client ignores the response to a request that has timed
    /// out.
    private record Open(FetchJob.Alarm alarm) implements Connection {
        @Override
        public String listener() {
            return "PLAINTEXT";
        }

        @Override
        public InetSocketAddress clientAddress() {
            return ADDRESS;
        }

        @Override
        public InetSocketAddress localAddress() {
            return ADDRESS;
        }

        @Override
        public Executor eventLoop() {
            return Runnable::run;
        }

        @Override
        public Runnable schedule(long delayMs, Runnable task) {
            return alarm.after(delayMs, task);
        }

        @Override
        public void clientSoftware(String name, String version) {
            // Not used in the simulation.
        }

        @Override
        public Runnable onEnd(Runnable task) {
            return () -> {};
        }

        @Override
        public void close() {
            throw new IllegalStateException("a handler must not close the simulated connection");
        }
    }
}
