package io.moldau.broker.api.records;

import io.moldau.broker.api.NodeAddresses;
import io.moldau.broker.api.RequestContext;
import io.moldau.metadata.ClusterImage;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;

/// Collects the current leaders while a response is built, and adds their endpoints to the response
/// (KIP-951).
public final class LeaderHints {
    /// Adds a node endpoint to a response; each response schema has its own class for it.
    @FunctionalInterface
    public interface Writer {
        void node(int id, String host, int port, String rack);
    }

    private static final short PRODUCE_VERSION = 10;
    private static final short FETCH_VERSION = 16;

    private final Supplier<ClusterImage> image;
    private final NodeAddresses addresses;
    private final RequestContext context;
    private Set<Integer> nodes = Set.of(); // Nearly every response has none.

    public LeaderHints(
            Supplier<ClusterImage> image, NodeAddresses addresses, RequestContext context) {
        this.image = image;
        this.addresses = addresses;
        this.context = context;
    }

    public void add(int nodeId) {
        if (nodeId >= 0) {
            if (nodes.isEmpty()) {
                nodes = new LinkedHashSet<>();
            }
            nodes.add(nodeId);
        }
    }

    /// Returns false for versions that lack the fields and would fail to serialize with them. Older
    /// clients refresh their metadata instead.
    boolean isSupported() {
        return switch (context.apiKey()) {
            case PRODUCE -> context.apiVersion() >= PRODUCE_VERSION;
            case FETCH -> context.apiVersion() >= FETCH_VERSION;
            default -> true;
        };
    }

    public void writeTo(Writer writer) {
        if (nodes.isEmpty() || !isSupported()) {
            return;
        }
        for (int id : nodes) {
            var node = image.get().nodes().get(id);
            if (node == null) {
                continue;
            }
            addresses
                    .of(node, context)
                    .ifPresent(address ->
                            writer.node(id, address.host(), address.port(), node.rack()));
        }
    }
}
