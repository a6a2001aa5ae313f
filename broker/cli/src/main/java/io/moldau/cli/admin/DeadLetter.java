package io.moldau.cli.admin;

import io.moldau.broker.share.DeadLetterHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/// A record of a dead-letter topic (KIP-1191).
record DeadLetter(String group, Origin origin, ConsumerRecord<byte[], byte[]> copy) {
    record Origin(TopicPartition partition, long offset) {}

    /// Returns empty for a record that lacks the headers of a dead letter.
    static Optional<DeadLetter> parse(ConsumerRecord<byte[], byte[]> record) {
        try {
            var partition =
                    new TopicPartition(
                            header(record, DeadLetterHeaders.TOPIC),
                            Integer.parseInt(header(record, DeadLetterHeaders.PARTITION)));
            var origin =
                    new Origin(partition, Long.parseLong(header(record, DeadLetterHeaders.OFFSET)));
            return Optional.of(
                    new DeadLetter(header(record, DeadLetterHeaders.GROUP), origin, record));
        } catch (NumberFormatException malformed) {
            return Optional.empty();
        }
    }

    private static String header(ConsumerRecord<byte[], byte[]> record, String name) {
        var header = record.headers().lastHeader(name);
        return header == null || header.value() == null
                ? ""
                : new String(header.value(), StandardCharsets.UTF_8);
    }

    boolean hasContent() {
        return copy.key() != null || copy.value() != null;
    }

    /// Returns false if the copy shows that the record at the origin is another one, as it is after
    /// the topic was recreated.
    boolean matches(ConsumerRecord<byte[], byte[]> record) {
        return !hasContent()
                || (Arrays.equals(copy.key(), record.key())
                        && Arrays.equals(copy.value(), record.value()));
    }
}
