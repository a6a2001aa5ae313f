package io.moldau.broker.admin.records;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.admin.model.RecordModel.NewData;
import io.moldau.broker.admin.model.RecordModel.ProduceRecordRequest;
import io.moldau.broker.admin.model.RecordModel.Produced;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.records.codec.Importer;
import io.moldau.broker.records.codec.Importer.Imported;
import io.moldau.broker.records.value.Bytes;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.env.Clock;
import io.moldau.metadata.TopicImage;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// Produces single records with `acks=all`.
public record RecordProducer(Clock clock, RecordCodecs codecs) {
    /// The last version that names topics.
    private static final int PRODUCE_VERSION = 12;

    private static final int TIMEOUT_MS = 10_000;

    public Produced produce(ApiCall call, ProduceRecordRequest request) {
        var audit = new RecordAudit(call, "ProduceRecord", request.topic());
        return audit.record(() -> audit.with(encodeAndSend(call, request)));
    }

    private Produced encodeAndSend(ApiCall call, ProduceRecordRequest request) {
        var headers =
                request.headers().stream()
                        .<Header>map(header ->
                                new org.apache.kafka.common.header.internals.RecordHeader(
                                        header.key(), bytes(header.value())))
                        .toList();
        var key = encode(call, RecordPart.KEY, request.topic(), request.key(), headers);
        var value = encode(call, RecordPart.VALUE, request.topic(), request.value(), headers);
        var record =
                new ProducerRecord<>(
                        request.topic(),
                        null,
                        key.bytes(),
                        value.bytes(),
                        Imported.validHeaders(headers, key, value));
        return send(
                call,
                request.topic(),
                request.partition(),
                record,
                clock.wallMs(),
                request.idempotenceToken());
    }

    private Imported encode(
            ApiCall call,
            RecordPart part,
            String topic,
            @Nullable NewData data,
            List<Header> headers) {
        if (data == null || data.text() == null || data.base64() != null) {
            return Imported.unchanged(bytes(data));
        }
        var text = data.text();
        var encoding = data.encoding();
        if (encoding == null || encoding.format() == DataFormat.AUTO) {
            var ofTopic = codecs.topicEncoder(call, part, topic, headers);
            var encoder =
                    encoding == null
                            ? ofTopic
                            : ofTopic.selecting(
                                    encoding.schemaId(),
                                    encoding.subject(),
                                    encoding.messageType());
            return Imported.ofText(encoder, encoder.explaining(() -> encoder.encodeText(text)));
        }
        var encoder = codecs.encoder(call, part, topic, encoding);
        if (encoding.originalBase64() == null) {
            // Text that is sent as it is remains the payload that a header describes.
            return new Imported(encoder.encodeText(text), encoding.format() != DataFormat.TEXT);
        }
        var original = Bytes.fromBase64(encoding.originalBase64());
        var edit =
                new Importer.Exported(
                        original,
                        encoding.format(),
                        false,
                        null,
                        null,
                        null,
                        encoder.parse(data.text()));
        return new Importer(encoder).toBytes(edit, headers);
    }

    private static byte @Nullable [] bytes(@Nullable NewData data) {
        if (data == null) {
            return null;
        }
        if ((data.text() == null) == (data.base64() == null)) {
            throw ApiException.invalid("A key or value must have either 'text' or 'base64'.");
        }
        if (data.encoding() != null) {
            throw ApiException.invalid("Only the 'text' of a key or value can have an 'encoding'.");
        }
        try {
            return data.text() != null
                    ? Bytes.fromText(data.text())
                    : Base64.getDecoder().decode(data.base64());
        } catch (IllegalArgumentException _) {
            throw ApiException.invalid("'base64' is not valid Base64.");
        }
    }

    /// Produces the key, value and headers of `record`.
    ///
    /// @param selected null for the partition of the key
    static Produced send(
            ApiCall call,
            String topic,
            @Nullable Integer selected,
            ProducerRecord<byte[], byte[]> record,
            long timestampMs,
            @Nullable String idempotenceToken) {
        var token = IdempotenceToken.parse(call, topic, idempotenceToken);
        int partition =
                selected != null
                        ? selected
                        : token != null
                                ? token.partitionFor(record.key())
                                : partitionFor(call.topic(topic), record.key());
        var batch =
                new SimpleRecord(
                        timestampMs, record.key(), record.value(), record.headers().toArray());
        var response = append(call, topic, partition, batchOf(Compression.NONE, batch, token));
        if (response.errorCode() == Errors.MESSAGE_TOO_LARGE.code()) {
            // The topic limits the compressed size, so it may hold records that only fit that way.
            response =
                    append(
                            call,
                            topic,
                            partition,
                            batchOf(Compression.gzip().build(), batch, token));
        }
        if (response.errorCode() == Errors.MESSAGE_TOO_LARGE.code()) {
            throw ApiException.of(
                    Errors.MESSAGE_TOO_LARGE,
                    "The record exceeds max.message.bytes of topic %s, even when it is compressed. Raise that setting."
                            .formatted(topic));
        }
        var reason =
                response.recordErrors().stream()
                        .map(error -> error.batchIndexErrorMessage())
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(response.errorMessage());
        ApiException.check(response.errorCode(), reason);
        return new Produced(topic, partition, response.baseOffset());
    }

    private static MemoryRecords batchOf(
            Compression compression, SimpleRecord record, @Nullable IdempotenceToken token) {
        return token == null
                ? MemoryRecords.withRecords(compression, record)
                : token.batchOf(compression, record);
    }

    private static ProduceResponseData.PartitionProduceResponse append(
            ApiCall call, String topic, int partition, MemoryRecords batch) {
        var data =
                new ProduceRequestData.PartitionProduceData().setIndex(partition).setRecords(batch);
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
        request.topicData()
                .add(
                        new ProduceRequestData.TopicProduceData()
                                .setName(topic)
                                .setPartitionData(List.of(data)));
        int leader = call.leader(topic, partition);
        var produced = call.send(leader, request, PRODUCE_VERSION, ProduceResponseData.class);
        return produced.responses().iterator().next().partitionResponses().getFirst();
    }

    private static int partitionFor(TopicImage topic, byte @Nullable [] key) {
        int count = topic.partitions().size();
        return key == null
                ? ThreadLocalRandom.current().nextInt(count)
                : BuiltInPartitioner.partitionForKey(key, count);
    }
}
