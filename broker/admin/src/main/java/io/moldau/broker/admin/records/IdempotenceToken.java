package io.moldau.broker.admin.records;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.model.RecordModel.Idempotence;
import io.moldau.broker.admin.model.TopicModel.TopicRequest;
import io.moldau.broker.admin.route.ApiException;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Makes a record the first one of an idempotent producer of its own. Its partition then stores it
/// once and responds to a repetition with the same offset, through any node and after a failover.
///
/// @param partitions the topic's count when the token was issued, so that a repetition selects the
///   same partition
@NullMarked
public record IdempotenceToken(int partitions, long producerId) {
    private static final Pattern TEXT =
            Pattern.compile("([\\w-]+)\\.([1-9]\\d{0,8})\\.(\\d{1,18})");
    private static final int INIT_PRODUCER_ID_VERSION = 4;

    public static Idempotence issue(ApiCall call, TopicRequest request) {
        var topic = call.topic(request.topic());
        var producer =
                call.send(
                        new InitProducerIdRequestData().setTransactionalId(null),
                        INIT_PRODUCER_ID_VERSION,
                        InitProducerIdResponseData.class);
        ApiException.check(producer.errorCode(), null);
        return new Idempotence(
                "%s.%s.%s".formatted(topic.id(), topic.partitions().size(), producer.producerId()));
    }

    /// Returns null for a request without a token.
    ///
    /// @throws ApiException unless the token was issued for the topic
    static @Nullable IdempotenceToken parse(ApiCall call, String topic, @Nullable String text) {
        if (text == null) {
            return null;
        }
        var parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw ApiException.invalid(
                    "'idempotenceToken' is not a token of POST /topics/{topic}/idempotence-token.");
        }
        if (!call.topic(topic).id().toString().equals(parts.group(1))) {
            throw ApiException.changedSinceShown(
                    "The token is for another topic than the one that is now named %s."
                            .formatted(topic));
        }
        return new IdempotenceToken(
                Integer.parseInt(parts.group(2)), Long.parseLong(parts.group(3)));
    }

    int partitionFor(byte @Nullable [] key) {
        return key == null
                ? Math.floorMod(producerId, partitions)
                : BuiltInPartitioner.partitionForKey(key, partitions);
    }

    MemoryRecords batchOf(Compression compression, SimpleRecord record) {
        return MemoryRecords.withIdempotentRecords(compression, producerId, (short) 0, 0, record);
    }
}
