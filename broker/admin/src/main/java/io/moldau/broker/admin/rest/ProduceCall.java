package io.moldau.broker.admin.rest;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.records.OutgoingRecord;
import io.moldau.broker.admin.records.SchemaSelection;
import io.moldau.broker.admin.records.SchemaSelector;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.http.ExchangeMemory;
import io.moldau.broker.records.registry.SchemaLookupException;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.metadata.TopicImage;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The steps of one produce request that both versions of the API share, and its limits. The
/// methods throw [RestException].
@NullMarked
final class ProduceCall {
    private static final int ITEMS_MAX = 100_000;
    private static final int SCHEMAS_MAX = 100;

    /// The objects of a record or a header, and the message of its failure.
    private static final int HEAP_PER_ITEM_BYTES = 512;

    /// Memory is reserved for this many items at once. The body's share covers the first ones.
    private static final int ITEMS_PER_RESERVATION = 128;

    /// Defaults can make a record much larger than its JSON.
    private static final int ENCODED_BYTES_PER_BODY_BYTE_MAX = 2;

    /// Below the 30 s after which many HTTP clients give up.
    private static final long TIMEOUT_MS = 25_000;

    private static final int METADATA_VERSION = 12;

    private final ApiCall call;
    private final String topic;
    private final RestBackend backend;
    private final ExchangeMemory memory;
    private final long deadlineMs;
    private final long nowMs;

    /// A [PartFormat] or a [RestException].
    private final Map<SchemaSelection, Object> schemas = new HashMap<>();

    private int items;
    private long encodedBytes;
    private long reservedEncodedBytes;

    /// Must be created when the body has arrived.
    ProduceCall(ApiCall call, String topic, RestBackend backend, int bodyBytes) {
        this.call = call;
        this.topic = topic;
        this.backend = backend;
        this.memory = Objects.requireNonNull(call.memory());
        this.deadlineMs = backend.clock().monotonicMs() + TIMEOUT_MS;
        this.nowMs = backend.clock().wallMs();
        this.reservedEncodedBytes = bodyBytes;
    }

    String topic() {
        return topic;
    }

    String clusterId() {
        return call.image().clusterId();
    }

    /// Returns the timestamp of the records that have none.
    long nowMs() {
        return nowMs;
    }

    /// Counts a record or a header that is being parsed.
    void countItem() {
        if (++items > ITEMS_MAX) {
            throw new RestException(
                    RestException.TOO_LARGE,
                    "A request must not have more than %s records and headers. Send fewer at a time."
                            .formatted(ITEMS_MAX));
        }
        if (items % ITEMS_PER_RESERVATION == 0) {
            memory.require(ITEMS_PER_RESERVATION * HEAP_PER_ITEM_BYTES);
        }
    }

    PartFormat formatOf(SchemaSelection selection) {
        if (schemas.size() == SCHEMAS_MAX && !schemas.containsKey(selection)) {
            throw new RestException(
                    RestException.TOO_LARGE,
                    "A request must not select more than %s schemas.".formatted(SCHEMAS_MAX));
        }
        var result = schemas.computeIfAbsent(selection, this::select);
        if (result instanceof RestException failure) {
            throw failure;
        }
        return (PartFormat) result;
    }

    private Object select(SchemaSelection selection) {
        if (backend.clock().monotonicMs() > deadlineMs) {
            return new RestException(
                    RestException.RETRIABLE, "The schema registry has not responded in time.");
        }
        try {
            return PartFormat.of(
                    new SchemaSelector(backend.codecs(), call, topic).select(selection));
        } catch (ApiException rejection) {
            return RestException.of(rejection);
        } catch (CodecException unusable) {
            return new RestException(
                    unusable instanceof SchemaLookupException
                            ? RestException.RETRIABLE
                            : RestException.UNUSABLE_SCHEMA,
                    "Cannot use the schema of the %s. %s"
                            .formatted(selection.part().label(), unusable.getMessage()));
        }
    }

    /// Returns null for JSON's null, in every format.
    ///
    /// @param index of the record in the request
    @Nullable ByteBuffer encode(
            int index, RecordPart part, PartFormat format, @Nullable JsonSlice data) {
        if (data == null) {
            return null;
        }
        ByteBuffer bytes;
        try {
            bytes = format.encode(data);
        } catch (CodecException invalid) {
            throw new RestException(
                    RestException.MALFORMED,
                    "The %s of the record at index %s is invalid. %s"
                            .formatted(part.label(), index, invalid.getMessage()));
        }
        if (format.schema() != null) {
            countEncoded(bytes.remaining());
        }
        return bytes;
    }

    private void countEncoded(int bytes) {
        long bytesMax = (long) ENCODED_BYTES_PER_BODY_BYTE_MAX * backend.bodyBytesMax();
        if (encodedBytes + bytes > bytesMax) {
            throw new RestException(
                    RestException.TOO_LARGE,
                    "The encoded records of a request must not exceed %s bytes. Send fewer at a time."
                            .formatted(bytesMax));
        }
        encodedBytes += bytes;
        if (encodedBytes > reservedEncodedBytes) {
            memory.require(2 * encodedBytes); // With the copy in a batch.
            reservedEncodedBytes += encodedBytes;
        }
    }

    /// Returns when each record has its position or its failure; see [BatchProducer].
    void produce(List<OutgoingRecord> records) {
        if (!records.isEmpty()) {
            int throttleMs =
                    backend.producer().produce(call, topicFor(records), records, deadlineMs);
            backend.throttled().throttle(call, throttleMs);
        }
    }

    /// Another node may just have created the topic, or a partition.
    private TopicImage topicFor(List<OutgoingRecord> records) {
        var known = call.cluster().image().topic(topic);
        if (known != null && known.internal()) {
            throw new RestException(
                    RestException.REJECTED_BY_KAFKA,
                    "Topic %s is internal, so clients cannot produce to it.".formatted(topic));
        }
        if (known != null && hasPartitions(known, records)) {
            return known;
        }
        var error = known == null ? create() : Errors.NONE;
        call.cluster().catchUp();
        var current = call.cluster().image().topic(topic);
        if (current != null) {
            return current;
        }
        if (error == Errors.UNKNOWN_TOPIC_OR_PARTITION
                || error == Errors.TOPIC_AUTHORIZATION_FAILED) {
            throw new RestException(
                    RestException.NO_TOPIC,
                    "There is no topic %s. Create it first.".formatted(topic));
        }
        throw ApiException.of(
                error == Errors.NONE ? Errors.LEADER_NOT_AVAILABLE : error,
                "There is no topic %s, and it was not created. %s"
                        .formatted(topic, error == Errors.NONE ? "Try again." : error.message()));
    }

    private static boolean hasPartitions(TopicImage topic, List<OutgoingRecord> records) {
        for (var record : records) {
            var selected = record.selectedPartition();
            if (selected != null && selected >= topic.partitions().size()) {
                return false;
            }
        }
        return true;
    }

    /// Like a producer's first request, which `auto.create.topics.enable` and the ACLs decide.
    private Errors create() {
        var request =
                new MetadataRequestData()
                        .setAllowAutoTopicCreation(true)
                        .setTopics(
                                List.of(
                                        new MetadataRequestData.MetadataRequestTopic()
                                                .setName(topic)));
        var response = call.send(request, METADATA_VERSION, MetadataResponseData.class);
        return Errors.forCode(response.topics().iterator().next().errorCode());
    }
}
