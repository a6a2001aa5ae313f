package io.moldau.broker.group.classic;

import com.google.protobuf.ByteString;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/// Parses the subscriptions of consumers that use the classic protocol. Members may send arbitrary
/// bytes; a malformed subscription is treated as unknown.
public final class ClassicSubscriptions {
    /// The protocol type of Kafka consumers. Other types, such as Kafka Connect's `connect`, have
    /// their own metadata format.
    public static final String CONSUMER = "consumer";

    private static final int VERSION_BYTES = 2;

    private ClassicSubscriptions() {}

    /// Returns the union of the members' subscriptions, or empty if the members are not consumers
    /// or a subscription is malformed.
    static Optional<Set<String>> ofAll(
            Optional<String> protocolType,
            Optional<String> protocolName,
            ClassicGroupMembers members) {
        if (protocolName.isEmpty() || !protocolType.equals(Optional.of(CONSUMER))) {
            return Optional.empty();
        }
        var all = new HashSet<String>();
        for (var member : members.all()) {
            var topics = of(member.metadata(protocolName.get()));
            if (topics.isEmpty()) {
                return Optional.empty();
            }
            all.addAll(topics.get());
        }
        return Optional.of(all);
    }

    /// Returns the topics in one member's metadata.
    static Optional<Set<String>> of(ByteString metadata) {
        return read(metadata).map(subscription -> Set.copyOf(subscription.topics()));
    }

    /// Parses one member's metadata; empty if it is malformed.
    public static Optional<ConsumerProtocolSubscription> read(ByteString metadata) {
        if (metadata.size() < VERSION_BYTES) {
            return Optional.empty();
        }
        var buffer = metadata.asReadOnlyByteBuffer();
        short version = buffer.getShort();
        if (version < ConsumerProtocolSubscription.LOWEST_SUPPORTED_VERSION) {
            return Optional.empty();
        }
        short readVersion =
                (short) Math.min(version, ConsumerProtocolSubscription.HIGHEST_SUPPORTED_VERSION);
        try {
            return Optional.of(
                    new ConsumerProtocolSubscription(new ByteBufferAccessor(buffer), readVersion));
        } catch (RuntimeException malformed) {
            return Optional.empty();
        }
    }
}
