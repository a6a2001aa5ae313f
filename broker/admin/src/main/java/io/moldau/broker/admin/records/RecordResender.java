package io.moldau.broker.admin.records;

import io.moldau.broker.acl.Resource;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.model.DeadLetterModel.ResendPlan;
import io.moldau.broker.admin.model.DeadLetterModel.ResendPlanRequest;
import io.moldau.broker.admin.model.DeadLetterModel.ResendSource;
import io.moldau.broker.admin.model.RecordModel.Produced;
import io.moldau.broker.admin.model.RecordModel.ResendRequest;
import io.moldau.broker.admin.redrive.DeadLetterOrigins;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.deadletter.DeadLetter;
import io.moldau.env.Clock;
import java.util.Objects;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/// Produces a stored record again. For a dead letter, that is the record that it refers to.
///
/// A record refers to its whole batch, so a permit of the limiter is held until it was produced.
public record RecordResender(Clock clock, ReadLimiter limiter) {
    public ResendPlan plan(ApiCall call, ResendPlanRequest request) {
        return limiter.run(
                call,
                () -> {
                    var stored = find(call, request.topic(), request.partition(), request.offset());
                    var letter = DeadLetter.parse(stored).orElse(null);
                    if (letter == null) {
                        return new ResendPlan(null, ResendSource.ORIGINAL, null);
                    }
                    var resolution = resolve(call, letter);
                    return new ResendPlan(
                            new StoredProgress(call, letter.group()).describe(letter),
                            resolution.source(),
                            resolution.problem());
                });
    }

    public Produced resend(ApiCall call, ResendRequest request) {
        var audit =
                new RecordAudit(call, "ResendRecord", request.topic())
                        .with("fromPartition", request.partition())
                        .with("fromOffset", request.offset())
                        .with("verbatim", request.verbatim() ? true : null);
        return audit.record(() -> {
            var produced = audit.with(findAndSend(call, request));
            audit.with("toTopic", produced.topic());
            return produced;
        });
    }

    private Produced findAndSend(ApiCall call, ResendRequest request) {
        if (request.toTopic() != null) {
            authorizeWrite(call, request.toTopic());
        }
        return limiter.run(
                call,
                () -> {
                    var record = recordOf(call, request);
                    var target = Objects.requireNonNullElse(request.toTopic(), record.topic());
                    authorizeWrite(call, target);
                    var partition =
                            request.toPartition() == null && target.equals(record.topic())
                                    ? record.partition()
                                    : request.toPartition();
                    return RecordProducer.send(
                            call,
                            target,
                            partition,
                            record,
                            clock.wallMs(),
                            request.idempotenceToken());
                });
    }

    private static void authorizeWrite(ApiCall call, String topic) {
        call.authorize(AclOperation.WRITE, Resource.topic(topic), ApiKeys.PRODUCE);
    }

    private ProducerRecord<byte[], byte[]> recordOf(ApiCall call, ResendRequest request) {
        var stored = find(call, request.topic(), request.partition(), request.offset());
        var letter = request.verbatim() ? null : DeadLetter.parse(stored).orElse(null);
        if (letter == null) {
            return new ProducerRecord<>(
                    stored.topic(),
                    stored.partition(),
                    stored.key(),
                    stored.value(),
                    stored.headers());
        }
        var resolution = resolve(call, letter);
        if (resolution.record() == null) {
            throw ApiException.of(
                    Errors.RESOURCE_NOT_FOUND,
                    resolution.problem() + " Set 'verbatim' to send the dead letter itself.");
        }
        // Otherwise the headers of a record in any topic could select where this user writes.
        if (request.toTopic() == null
                && !request.topic().equals(StoredProgress.deadLetterTopic(call, letter.group()))) {
            throw ApiException.invalid(
                    "The record has the headers of a dead letter, but %s is not the dead-letter topic of its group. Set 'toTopic' or 'verbatim'."
                            .formatted(request.topic()));
        }
        return resolution.record();
    }

    /// The permissions come first, so that forged headers reveal nothing about a group or a topic.
    private DeadLetterOrigins.Resolution resolve(ApiCall call, DeadLetter letter) {
        call.authorize(
                AclOperation.DESCRIBE,
                new Resource(ResourceType.GROUP, letter.group()),
                ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS);
        call.authorize(
                AclOperation.READ,
                Resource.topic(letter.origin().partition().topic()),
                ApiKeys.FETCH);
        return new DeadLetterOrigins(new CallerCluster(call, clock)).resolve(letter);
    }

    private ConsumerRecord<byte[], byte[]> find(
            ApiCall call, String topic, int index, long offset) {
        var partition = new TopicPartition(topic, index);
        var record =
                offset < 0
                        ? null
                        : new CallerCluster(call, clock)
                                .read(partition, offset, offset + 1)
                                .find(offset);
        if (record == null) {
            throw ApiException.of(
                    Errors.OFFSET_OUT_OF_RANGE,
                    "No record could be read at offset %s of %s.".formatted(offset, partition));
        }
        return record;
    }
}
