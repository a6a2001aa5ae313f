package io.moldau.cli.records;

import io.moldau.broker.records.value.CodecException;
import io.moldau.cli.common.ClientOptions;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.NullMarked;

/// Checks the large records of an input that can be read only once, before they are sent.
///
/// The broker's rejection would arrive after later records were sent. If the batch also has a small
/// record, Kafka's producer can even fail to separate them, and retries until its timeout.
@NullMarked
final class LargeRecordCheck {
    /// An input without larger values needs no request for the topic's settings.
    private static final int UNCHECKED_BYTES_MAX = 16 << 10;

    private final ClientOptions client;
    private final Properties producer;
    private boolean hasAsked;
    private Optional<TopicLimits> limits = Optional.empty();

    LargeRecordCheck(ClientOptions client, Properties producer) {
        this.client = client;
        this.producer = producer;
    }

    /// @throws CodecException if the topic would reject the record
    void check(ProducerRecord<byte[], byte[]> record) {
        if (record.value() == null || record.value().length <= UNCHECKED_BYTES_MAX) {
            return;
        }
        if (hasAsked) {
            try {
                limits.ifPresent(each -> each.check(record));
                return;
            } catch (CodecException _) {
                // The settings may have changed while the command was running.
            }
        }
        hasAsked = true;
        limits = find(record.topic());
        limits.ifPresent(each -> each.check(record));
    }

    private Optional<TopicLimits> find(String topic) {
        try {
            return TopicLimits.find(client, topic, producer);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (Exception _) {
            return Optional.empty(); // The producer reports a failure that affects the records.
        }
    }
}
