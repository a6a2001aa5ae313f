package io.moldau.broker.deadletter;

import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;

/// The headers of a dead letter (KIP-1191). Their values are text.
public final class DeadLetterHeaders {
    public static final String PREFIX = "__dlq.errors.";
    public static final String TOPIC = PREFIX + "topic";
    public static final String PARTITION = PREFIX + "partition";
    public static final String OFFSET = PREFIX + "offset";
    public static final String GROUP = PREFIX + "group";
    public static final String DELIVERY_COUNT = PREFIX + "delivery.count";
    public static final String MESSAGE = PREFIX + "message";

    /// Kafka writes none of the following, and neither did version 0.3.0. They identify the record,
    /// because its offset can be used again.
    public static final String CLUSTER_ID = PREFIX + "cluster.id";

    public static final String TOPIC_ID = PREFIX + "topic.id";

    /// The record's timestamp; -1 if the record could not be read.
    public static final String TIMESTAMP = PREFIX + "timestamp";

    /// Kafka's values of [#MESSAGE]. They are the only way for an application to tell the causes
    /// apart, so they are part of the format.
    public static final String REJECTED = "Offset rejected by client.";

    public static final String EXHAUSTED = "Offset delivery count exceeded the threshold.";

    private DeadLetterHeaders() {}

    /// Returns the headers that are not those of a dead letter.
    public static Header[] ofApplication(Header[] headers) {
        return Stream.of(headers)
                .filter(header -> !header.key().startsWith(PREFIX))
                .toArray(Header[]::new);
    }
}
