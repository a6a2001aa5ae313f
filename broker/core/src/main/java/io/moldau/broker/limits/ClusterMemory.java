package io.moldau.broker.limits;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.LimitSettings;
import io.moldau.env.MemoryAccount;
import io.moldau.env.MemoryBudget;
import io.moldau.env.MemoryUse;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The memory for state on this node, and what the other nodes have last reported. Thread-safe.
public final class ClusterMemory {
    private final int nodeId;
    private final MemoryBudget budget;
    private final Supplier<ClusterImage> image;
    private final MemoryAccount metadata;
    private final MemoryAccount producers;
    private final long derivedMetadataBytes;
    private final long derivedProducerBytes;
    private final Map<Integer, NodeMemory> reports = new ConcurrentHashMap<>();

    public ClusterMemory(int nodeId, MemoryBudget budget, Supplier<ClusterImage> image) {
        this.nodeId = nodeId;
        this.budget = budget;
        this.image = image;
        this.metadata = budget.account(MemoryUse.METADATA);
        this.producers = budget.account(MemoryUse.PRODUCER_STATE);
        this.derivedMetadataBytes = metadata.limitBytes();
        this.derivedProducerBytes = producers.limitBytes();
    }

    /// Applies the settings that replace the derived limits.
    public void reconfigure(BrokerConfig config) {
        long metadataBytes = config.getLong(LimitSettings.MAX_METADATA_BYTES_PER_NODE);
        metadata.setLimitBytes(
                metadataBytes < 0 ? derivedMetadataBytes : Math.max(1, metadataBytes));
        long producerBytes = config.getLong(LimitSettings.MAX_PRODUCER_STATE_BYTES_PER_NODE);
        producers.setLimitBytes(producerBytes < 0 ? derivedProducerBytes : producerBytes);
    }

    public NodeMemory local() {
        return new NodeMemory(
                nodeId, metadata.limitBytes(), producers.limitBytes(), producers.usedBytes());
    }

    /// A node that is missing from `latest` keeps its last report until it is unregistered, because
    /// it must load the state when it starts again.
    public void onReports(List<NodeMemory> latest) {
        latest.forEach(report -> reports.put(report.nodeId(), report));
        reports.keySet().retainAll(image.get().nodes().keySet());
    }

    MemoryAccount account(MemoryUse use) {
        return budget.account(use);
    }

    /// Returns null if the node has reported nothing.
    @Nullable NodeMemory of(int id) {
        var report = id == nodeId ? local() : reports.get(id);
        return report != null && report.isKnown() ? report : null;
    }

    /// Returns this node, and then the others that have reported their memory.
    List<NodeMemory> all() {
        var all = new ArrayList<>(List.of(local()));
        for (var report : reports.values()) {
            if (report.nodeId() != nodeId && report.isKnown()) {
                all.add(report);
            }
        }
        return all;
    }
}
