package io.moldau.cli.records;

import io.moldau.broker.records.value.CodecException;
import io.moldau.cli.common.ClientOptions;
import io.moldau.cli.common.Lookups;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.NullMarked;

/// What an existing topic requires of records. A setting that the user may not read is not checked.
///
/// @param hasSettings false if the user may not describe the topic's settings
/// @param mayWrite false if the cluster says that the user may not write the topic
@NullMarked
public record TopicLimits(
        String topic,
        int partitionCount,
        boolean needsKeys,
        int batchBytesMax,
        boolean hasSettings,
        boolean mayWrite) {
    /// Fails if the topic does not exist. Unlike a producer's request for metadata, this creates
    /// none.
    ///
    /// @param producer the producer's settings. The size of compressed records is not checked
    public static TopicLimits of(ClientOptions client, String topic, Properties producer)
            throws Exception {
        try (var admin = client.admin()) {
            return of(admin, Lookups.existing(topic, describe(admin, topic)), producer);
        }
    }

    /// Like [#of(ClientOptions, String, Properties)], but empty if the topic does not exist.
    static Optional<TopicLimits> find(ClientOptions client, String topic, Properties producer)
            throws Exception {
        try (var admin = client.admin()) {
            var description =
                    Lookups.find(describe(admin, topic), UnknownTopicOrPartitionException.class);
            return description.isEmpty()
                    ? Optional.empty()
                    : Optional.of(of(admin, description.get(), producer));
        }
    }

    private static TopicLimits of(Admin admin, TopicDescription description, Properties producer)
            throws Exception {
        var topic = description.name();
        boolean isCompressed = !"none".equals(producer.getOrDefault("compression.type", "none"));
        var config =
                Lookups.find(
                        Lookups.config(admin, ConfigResource.Type.TOPIC, topic),
                        TopicAuthorizationException.class);
        var operations = description.authorizedOperations();
        return new TopicLimits(
                topic,
                description.partitions().size(),
                config.map(each -> Lookups.value(each, TopicConfig.CLEANUP_POLICY_CONFIG, ""))
                        .orElse("")
                        .contains(TopicConfig.CLEANUP_POLICY_COMPACT),
                config.map(each -> Lookups.value(each, TopicConfig.MAX_MESSAGE_BYTES_CONFIG, ""))
                        .filter(bytes -> !bytes.isEmpty() && !isCompressed)
                        .map(Integer::parseInt)
                        .orElse(Integer.MAX_VALUE),
                config.isPresent(),
                operations == null || operations.contains(AclOperation.WRITE));
    }

    private static KafkaFuture<TopicDescription> describe(Admin admin, String topic) {
        var options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
        return Objects.requireNonNull(
                admin.describeTopics(List.of(topic), options).topicNameValues().get(topic));
    }

    /// @throws CodecException if the topic would reject the record
    public void check(ProducerRecord<byte[], byte[]> record) {
        if (needsKeys && record.key() == null) {
            throw new CodecException("It has no key, but topic %s is compacted.".formatted(topic));
        }
        int uncompressedBytes =
                DefaultRecordBatch.sizeInBytes(
                        List.of(
                                new SimpleRecord(
                                        0,
                                        record.key(),
                                        record.value(),
                                        record.headers().toArray())));
        if (uncompressedBytes > batchBytesMax) {
            throw new CodecException(
                    "It has %s bytes, but max.message.bytes of topic %s is %s. Raise that setting, or add -X compression.type=zstd."
                            .formatted(uncompressedBytes, topic, batchBytesMax));
        }
    }
}
