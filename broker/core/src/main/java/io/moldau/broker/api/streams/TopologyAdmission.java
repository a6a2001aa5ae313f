package io.moldau.broker.api.streams;

import com.google.protobuf.ByteString;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.streams.Topology;
import java.util.Optional;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Checks topologies and their descriptions against the limit on their total size. Only growth
/// counts, so an unchanged application can always start again.
///
/// @param limit returns the rejection of a growth by a number of bytes, or null
record TopologyAdmission(MetadataStore store, LongFunction<Outcome.@Nullable Rejected> limit) {
    /// Only the first member of a group can change its topology.
    Optional<Outcome.Rejected> rejection(String groupId, Topology topology) {
        var saved = store.image().streamsGroup(groupId);
        if (saved == null) {
            return rejection(topology.sizeBytes());
        }
        return saved.members().isEmpty()
                ? rejection(topology.sizeBytes() - saved.topology().sizeBytes())
                : Optional.empty();
    }

    Optional<Outcome.Rejected> descriptionRejection(String groupId, ByteString description) {
        var saved = store.image().streamsGroup(groupId);
        return saved == null
                ? Optional.empty()
                : rejection((long) description.size() - saved.description().size());
    }

    private Optional<Outcome.Rejected> rejection(long addedBytes) {
        return Optional.ofNullable(limit.apply(addedBytes));
    }
}
