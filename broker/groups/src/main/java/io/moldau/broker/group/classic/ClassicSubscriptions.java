package io.moldau.broker.group.classic;

import com.google.protobuf.ByteString;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Message;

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
        return readVersioned(metadata, new ConsumerProtocolSubscription());
    }

    /// Fills `message` from bytes that start with its version; empty if they are malformed.
    static <M extends Message> Optional<M> readVersioned(ByteString bytes, M message) {
        if (bytes.size() < VERSION_BYTES) {
            return Optional.empty();
        }
        var buffer = bytes.asReadOnlyByteBuffer();
        short version = buffer.getShort();
        if (version < message.lowestSupportedVersion()) {
            return Optional.empty();
        }
        short readVersion = (short) Math.min(version, message.highestSupportedVersion());
        try {
            message.read(new ByteBufferAccessor(buffer), readVersion);
            return Optional.of(message);
        } catch (RuntimeException malformed) {
            return Optional.empty();
        }
    }
}
