package io.moldau.broker.admin.operation;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A cluster as one user sees it, from a command or from a node's admin API. The methods block, and
/// throw [ApiException] if the cluster rejects a request or a node is unavailable.
@NullMarked
public interface ManagedCluster {
    int NO_LEADER = -1;

    /// @param leaders the node id of each partition's leader, or [#NO_LEADER]
    record Topic(Uuid id, boolean isInternal, List<Integer> leaders) {
        public boolean has(int partition) {
            return partition >= 0 && partition < leaders.size();
        }
    }

    String clusterId();

    /// Returns null if there is no such topic.
    @Nullable Topic topic(String name);

    /// Announces calls of [#topic], so that one request can serve them.
    default void prefetchTopics(Collection<String> names) {}

    int coordinator(String group);

    /// Returns true if the share group has offsets for the topic.
    boolean consumes(String shareGroup, String topic);

    /// Sends a request once. Its records are valid until the next request.
    ///
    /// @param version a broker that lacks it gets the highest one below it
    <S extends ApiMessage> S send(int nodeId, ApiMessage request, int version, Class<S> response);

    /// Reads from `from`, and at most to `to`, which is exclusive. The range is empty only at the
    /// end of the partition.
    RecordRange read(TopicPartition partition, long from, long to);

    /// Discards the cached leaders and coordinators.
    void refresh();

    /// Returns how long a request is repeated after retriable errors.
    Duration retryTimeout();

    long wallMs();
}
