package io.moldau.broker.admin.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.access.Resource;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.model.RecordModel.NewData;
import io.moldau.broker.admin.model.RecordModel.ProduceRecordRequest;
import io.moldau.broker.admin.model.RecordModel.Produced;
import io.moldau.broker.admin.model.RecordModel.ResendRequest;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.env.Clock;
import io.moldau.metadata.TopicImage;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Produces single records with `acks=all`.
public record RecordProducer(Clock clock, ReadLimiter limiter) {
    /// The last version that names topics.
    private static final int PRODUCE_VERSION = 12;

    private static final int TIMEOUT_MS = 10_000;

    public Produced produce(ApiCall call, ProduceRecordRequest request) {
        var headers =
                request.headers().stream()
                        .map(header ->
                                new org.apache.kafka.common.header.internals.RecordHeader(
                                        header.key(), bytes(header.value())))
                        .toArray(Header[]::new);
        var record =
                new SimpleRecord(
                        clock.wallMs(), bytes(request.key()), bytes(request.value()), headers);
        return send(call, request.topic(), request.partition(), record);
    }

    public Produced resend(ApiCall call, ResendRequest request) {
        var target = Objects.requireNonNullElse(request.toTopic(), request.topic());
        call.authorize(AclOperation.WRITE, Resource.topic(target), ApiKeys.PRODUCE);
        // The record refers to its whole batch, so the permit is held until it has been produced.
        return limiter.run(() -> copy(call, request, target));
    }

    private Produced copy(ApiCall call, ResendRequest request, String target) {
        var record = find(call, request).record();
        var partition =
                request.toPartition() == null && target.equals(request.topic())
                        ? (Integer) request.partition()
                        : request.toPartition();
        var copy = new SimpleRecord(clock.wallMs(), record.key(), record.value(), record.headers());
        return send(call, target, partition, copy);
    }

    private static StoredRecord find(ApiCall call, ResendRequest request) {
        var partition = new TopicPartition(request.topic(), request.partition());
        var fetcher =
                new PartitionFetcher(
                        call,
                        partition,
                        notice -> {
                            throw ApiException.of(Errors.INVALID_RECORD, notice);
                        });
        var records =
                request.offset() < 0
                        ? List.<StoredRecord>of()
                        : fetcher.fetch(request.offset(), request.offset() + 1, 1).records();
        if (records.isEmpty()) {
            throw ApiException.of(
                    Errors.OFFSET_OUT_OF_RANGE,
                    "No record could be read at offset %s of %s."
                            .formatted(request.offset(), partition));
        }
        return records.getFirst();
    }

    private static byte @Nullable [] bytes(@Nullable NewData data) {
        if (data == null) {
            return null;
        }
        if ((data.text() == null) == (data.base64() == null)) {
            throw ApiException.invalid("A key or value must have either 'text' or 'base64'.");
        }
        try {
            return data.text() != null
                    ? data.text().getBytes(UTF_8)
                    : Base64.getDecoder().decode(data.base64());
        } catch (IllegalArgumentException _) {
            throw ApiException.invalid("'base64' is not valid Base64.");
        }
    }

    private static Produced send(
            ApiCall call, String topic, @Nullable Integer selected, SimpleRecord record) {
        int partition = selected == null ? partitionFor(call.topic(topic), record.key()) : selected;
        var data =
                new ProduceRequestData.PartitionProduceData()
                        .setIndex(partition)
                        .setRecords(MemoryRecords.withRecords(Compression.NONE, record));
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
        request.topicData()
                .add(
                        new ProduceRequestData.TopicProduceData()
                                .setName(topic)
                                .setPartitionData(List.of(data)));
        int leader = call.leader(topic, partition);
        var produced = call.send(leader, request, PRODUCE_VERSION, ProduceResponseData.class);
        var response = produced.responses().iterator().next().partitionResponses().getFirst();
        ApiException.check(response.errorCode(), response.errorMessage());
        return new Produced(topic, partition, response.baseOffset());
    }

    private static int partitionFor(TopicImage topic, @Nullable ByteBuffer key) {
        int count = topic.partitions().size();
        return key == null
                ? ThreadLocalRandom.current().nextInt(count)
                : BuiltInPartitioner.partitionForKey(Utils.toArray(key), count);
    }
}
