/// The handlers of share groups (KIP-932): membership, fetching, acknowledging and offsets.
///
/// API keys 83 to 87, which Kafka's brokers send to its share coordinator, are not served: the
/// state of share partitions is in the metadata quorum.
@NullMarked
package io.moldau.broker.api.share;

import org.jspecify.annotations.NullMarked;
