package io.moldau.cli.records;

import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.setting.RetentionRule;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ClientOptions;
import io.moldau.cli.common.Lookups;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Applies the [RetentionRule] to the records that a command copies into a topic.
@NullMarked
public final class ImportRetention {
    private static final String OPERATION = "import";

    /// @param exists false if the first record would create the topic, with the cluster's defaults
    private record Target(RetentionRule rule, int partitionCount, boolean exists) {}

    private final String topic;

    /// Null if the user may not read the topic's settings.
    private final @Nullable Target target;

    /// Sizes are those before compression, which only the producer learns.
    private final Map<Integer, Long> bytesByPartition = new HashMap<>();

    /// Of the records that the producer spreads over all partitions.
    private long spreadBytes;

    private long totalBytes;
    private long oldestMs = Long.MAX_VALUE;

    private ImportRetention(String topic, @Nullable Target target) {
        this.topic = topic;
        this.target = target;
    }

    /// Returns a check that accepts every record.
    public static ImportRetention unlimited(String topic) {
        return new ImportRetention(topic, new Target(new RetentionRule(topic, -1, -1), 1, true));
    }

    /// Reads the topic's settings. This creates no topic.
    public static ImportRetention of(ClientOptions client, String topic) throws Exception {
        try (var admin = client.admin()) {
            return new ImportRetention(topic, find(admin, topic).orElse(null));
        }
    }

    private static Optional<Target> find(Admin admin, String topic) throws Exception {
        var description =
                Lookups.find(Lookups.topic(admin, topic), UnknownTopicOrPartitionException.class);
        if (description.isPresent()) {
            int partitionCount = description.get().partitions().size();
            return Lookups.find(
                            Lookups.config(admin, ConfigResource.Type.TOPIC, topic),
                            TopicAuthorizationException.class)
                    .map(config -> new Target(ruleOf(topic, config), partitionCount, true));
        }
        var created =
                admin.createTopics(
                        List.of(new NewTopic(topic, Optional.empty(), Optional.empty())),
                        new CreateTopicsOptions().validateOnly(true));
        if (Lookups.find(
                        created.all().thenApply(_ -> true),
                        TopicAuthorizationException.class,
                        PolicyViolationException.class)
                .isEmpty()) {
            throw CliException.failure(
                    "There is no topic %s; create it with: moldau topics create %s"
                            .formatted(topic, topic));
        }
        var config = Lookups.find(created.config(topic), TopicAuthorizationException.class);
        return config.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new Target(
                                ruleOf(topic, config.get()),
                                created.numPartitions(topic).get(),
                                false));
    }

    /// The limits of a tiered topic include the object store, so its local ones do not matter.
    private static RetentionRule ruleOf(String topic, Config config) {
        if (!Lookups.value(config, TopicConfig.CLEANUP_POLICY_CONFIG, "")
                .contains(TopicConfig.CLEANUP_POLICY_DELETE)) {
            return new RetentionRule(topic, -1, -1);
        }
        boolean replacesTimestamps =
                Lookups.value(config, TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG, "")
                        .equals(TimestampType.LOG_APPEND_TIME.name);
        return new RetentionRule(
                topic,
                replacesTimestamps ? -1 : limit(config, TopicConfig.RETENTION_MS_CONFIG),
                limit(config, TopicConfig.RETENTION_BYTES_CONFIG));
    }

    private static long limit(Config config, String name) {
        return Long.parseLong(Lookups.value(config, name, "-1").strip());
    }

    /// Adds a record of an input that is read completely before it is sent.
    public void add(ProducerRecord<byte[], byte[]> record) {
        if (record.timestamp() != null) {
            oldestMs = Math.min(oldestMs, record.timestamp());
        }
        long bytes =
                DefaultRecord.sizeInBytes(
                        0,
                        0,
                        Utils.wrapNullable(record.key()),
                        Utils.wrapNullable(record.value()),
                        record.headers().toArray());
        totalBytes += bytes;
        if (record.partition() != null) {
            bytesByPartition.merge(record.partition(), bytes, Long::sum);
        } else if (record.key() != null && target != null) {
            int partition = BuiltInPartitioner.partitionForKey(record.key(), target.partitionCount);
            bytesByPartition.merge(partition, bytes, Long::sum);
        } else {
            spreadBytes += bytes;
        }
    }

    /// Must be called after the last [#add].
    ///
    /// @throws CliException unless the topic keeps all of those records
    public void requireKept(Consumer<String> notices) {
        long largest = bytesByPartition.values().stream().max(Long::compare).orElse(0L);
        var refusal =
                refusal(
                        oldestMs,
                        totalBytes,
                        target == null ? 0 : largest + spreadBytes / target.partitionCount);
        if (refusal != null) {
            throw CliException.failure(refusal + " No record was sent.");
        }
        if (target == null) {
            notices.accept(
                    "The retention.bytes of %s was not checked, because that needs DescribeConfigs on the topic."
                            .formatted(topic));
        }
    }

    /// For a record of a pipe. Its size is not checked, because a pipe can be endless.
    ///
    /// @throws CodecException unless the topic keeps it
    void requireKept(ProducerRecord<byte[], byte[]> record) {
        var refusal = record.timestamp() == null ? null : refusal(record.timestamp(), 0, 0);
        if (refusal != null) {
            throw new CodecException(refusal);
        }
    }

    /// @param timestampMs the oldest one, or [Long#MAX_VALUE] if no record keeps its timestamp
    private @Nullable String refusal(long timestampMs, long bytes, long partitionBytes) {
        if (target == null) {
            return timestampMs == Long.MAX_VALUE
                    ? null
                    : ("The records keep their timestamps, so the retention of %s may delete them at once. Checking that needs DescribeConfigs on the topic."
                                    + " Get that permission, add --new-timestamps, or add --accept-expiry to skip the check.")
                            .formatted(topic);
        }
        long nowMs = System.currentTimeMillis();
        var age =
                target.rule.checkAge(
                        timestampMs, nowMs, RetentionRule.endMs(nowMs, bytes), OPERATION);
        var size = target.rule.checkSize(partitionBytes);
        if (age.isEmpty() && size.isEmpty()) {
            return null;
        }
        var effects = new ArrayList<String>();
        var command = new StringBuilder(target.exists ? "alter " : "create ").append(topic);
        age.ifPresent(effect -> {
            effects.add(effect);
            command.append(" -c retention.ms=-1");
        });
        size.ifPresent(effect -> {
            effects.add(effect + " That size is before compression.");
            command.append(" -c retention.bytes=-1");
        });
        return "Retention would delete imported records. %s To keep them, first run 'moldau topics %s'%s. Add --accept-expiry to accept the deletion."
                .formatted(
                        String.join(" ", effects),
                        command,
                        size.isEmpty() ? ", or add --new-timestamps" : "");
    }
}
