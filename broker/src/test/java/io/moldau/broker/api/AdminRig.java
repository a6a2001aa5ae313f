package io.moldau.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ConfigService;
import io.moldau.broker.config.Sources;
import io.moldau.broker.group.MemoryGroupStore;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.NodeImage;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;

/// The dependencies of the handlers of node 1: the real metadata state machine in memory, without
/// logs or sockets.
final class AdminRig {
    static final int NODE = 1;

    final MemoryGroupStore store = new MemoryGroupStore();
    final NodeAddresses addresses = NodeAddresses.advertisedTo(NODE);
    private final BrokerConfig started;

    /// Tests replace it to control when the other nodes apply metadata.
    Visibility visibility = Visibility.ofOneNode();

    final MetadataAccess metadata = new MetadataAccess(store, new AsSet());

    /// Returns the [MetadataAccess] of a single-node cluster over `store`.
    static MetadataAccess metadata(MetadataStore store) {
        return new MetadataAccess(store, Visibility.ofOneNode());
    }

    private final class AsSet implements Visibility {
        @Override
        public CompletableFuture<Boolean> await(long index, long timeoutMs) {
            return visibility.await(index, timeoutMs);
        }

        @Override
        public boolean hasLost(NodeImage node) {
            return visibility.hasLost(node);
        }
    }

    static CoordinatorTopic offsetsTopic(MetadataAccess metadata, int replicationFactor) {
        var rig = new AdminRig("offsets.topic.replication.factor", "" + replicationFactor);
        return CoordinatorTopic.ofGroups(metadata, rig::config, Policies.NONE);
    }

    /// @param settings alternating names and values
    AdminRig(String... settings) {
        var given = new HashMap<>(Map.of("node.id", "1"));
        for (int i = 0; i < settings.length; i += 2) {
            given.put(settings[i], settings[i + 1]);
        }
        started = BrokerConfig.load(Sources.of(given));
    }

    /// Returns the effective configuration: the static settings with the dynamic overrides.
    BrokerConfig config() {
        var service = new ConfigService(started);
        service.start(image());
        return service.current();
    }

    ClusterImage image() {
        return store.image();
    }

    Map<String, String> overridesOf(String topic) {
        return image().configs(new ConfigResource(ConfigResource.Type.TOPIC, topic));
    }

    /// Calls the handler and returns the response as a client would deserialize it.
    static <Q extends ApiMessage, S extends ApiMessage> S call(
            RequestHandler<Q, S> handler, int version, Q request) {
        var answer = start(handler, version, request).orTimeout(10, TimeUnit.SECONDS).join();
        return overTheWire(
                answer, ApiMessageType.fromApiKey(answer.apiKey()).newResponse(), version);
    }

    /// Calls the handler without waiting. The response is not serialized.
    static <Q extends ApiMessage, S extends ApiMessage> CompletableFuture<S> start(
            RequestHandler<Q, S> handler, int version, Q request) {
        assertThat(version).isBetween((int) handler.minVersion(), (int) handler.maxVersion());
        var received =
                overTheWire(
                        request, ApiMessageType.fromApiKey(request.apiKey()).newRequest(), version);
        var refusal = handler.errorResponse(received, Errors.UNKNOWN_SERVER_ERROR, "broken");
        overTheWire(refusal, ApiMessageType.fromApiKey(request.apiKey()).newResponse(), version);
        return handler.handle(FakeConnection.context(handler.key(), version), received);
    }

    /// Serializes and deserializes a message at the given version.
    @SuppressWarnings("unchecked")
    static <M extends ApiMessage> M overTheWire(M message, ApiMessage empty, int version) {
        var cache = new ObjectSerializationCache();
        var bytes = ByteBuffer.allocate(message.size(cache, (short) version));
        message.write(new ByteBufferAccessor(bytes), cache, (short) version);
        assertThat(bytes.hasRemaining()).isFalse();
        empty.read(new ByteBufferAccessor(bytes.flip()), (short) version);
        return (M) empty;
    }

    static Errors error(short code) {
        return Errors.forCode(code);
    }
}
