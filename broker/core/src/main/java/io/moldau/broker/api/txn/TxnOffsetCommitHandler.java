package io.moldau.broker.api.txn;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.group.ParsedOffsetCommit;
import io.moldau.broker.group.GroupCoordinator;
import io.moldau.broker.txn.TransactionCoordinator;
import io.moldau.env.Clock;
import io.moldau.metadata.CoordinatorPartition;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.machine.MetadataMachine;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.jspecify.annotations.Nullable;

/// `TxnOffsetCommit`, API key 28, versions 0–6: adds offsets to a transaction. They take effect
/// atomically when the transaction commits.
///
/// - v2: the leader epoch of the last consumed record (KIP-320)
/// - v3: flexible versions; the member id and generation (KIP-447)
/// - v4: TRANSACTION_ABORTABLE (KIP-890)
/// - v5: the group is added to the transaction implicitly, without AddOffsetsToTxn (KIP-890)
/// - v6: topic ids replace names (KIP-1319)
///
/// @param metadataMaxChars `offset.metadata.max.bytes`, which Kafka counts in characters
public record TxnOffsetCommitHandler(
        GroupCoordinator groups,
        MetadataStore store,
        TransactionCoordinator transactions,
        IntSupplier metadataMaxChars,
        Clock clock)
        implements RequestHandler<TxnOffsetCommitRequestData, TxnOffsetCommitResponseData> {
    private static final short ABORTABLE_VERSION = 4;
    private static final short IMPLICIT_ADD_VERSION = 5;
    private static final short TOPIC_ID_VERSION = 6;

    private static final Set<Errors> MEMBER_ERRORS =
            Set.of(
                    Errors.FENCED_INSTANCE_ID,
                    Errors.GROUP_ID_NOT_FOUND,
                    Errors.ILLEGAL_GENERATION,
                    Errors.STALE_MEMBER_EPOCH,
                    Errors.UNKNOWN_MEMBER_ID);

    @Override
    public CompletableFuture<TxnOffsetCommitResponseData> handle(
            RequestContext context, TxnOffsetCommitRequestData request) {
        var commits =
                ParsedOffsetCommit.parse(
                        request.topics().stream().map(TxnOffsetCommitHandler::asCommit).toList(),
                        context.apiVersion() >= TOPIC_ID_VERSION,
                        store.image(),
                        metadataMaxChars.getAsInt());
        if (commits.isEmpty()) {
            if (commits.hasOversizedMetadata() && request.generationIdOrMemberEpoch() < 0) {
                groups.retain(request.groupId());
            }
            return CompletableFuture.completedFuture(toTxnResponse(commits.response()));
        }
        if (request.groupId().isEmpty()) {
            // Unlike OffsetCommit, which old clients send with an empty group id.
            var rejected = new Outcome.Rejected(Errors.INVALID_GROUP_ID, "The group id is empty.");
            return CompletableFuture.completedFuture(toTxnResponse(commits.complete(rejected)));
        }
        var offsets =
                new CommitOffsets(
                        request.groupId(),
                        clock.wallMs(),
                        -1,
                        commits.valid(),
                        MetadataCommand.ANY_COORDINATOR);
        boolean addsGroup = context.apiVersion() >= IMPLICIT_ADD_VERSION;
        var committed =
                commit(context, request, offsets, addsGroup)
                        // The quorum knew of a later abort, which this node has now applied too.
                        .thenCompose(outcome ->
                                TransactionErrors.of(outcome) == Errors.COORDINATOR_LOAD_IN_PROGRESS
                                                && !context.producerRequest().retries()
                                        ? commit(context, request, offsets, addsGroup)
                                        : CompletableFuture.completedFuture(outcome))
                        .thenCompose(outcome ->
                                TransactionErrors.of(outcome) == Errors.INVALID_TXN_STATE
                                                && includesPartitionOfGroup(request)
                                        ? commit(context, request, offsets, true)
                                        : CompletableFuture.completedFuture(outcome))
                        .thenApply(outcome -> asAbortable(context, outcome));
        return commits.completeAfter(committed).thenApply(TxnOffsetCommitHandler::toTxnResponse);
    }

    private CompletableFuture<Outcome> commit(
            RequestContext context,
            TxnOffsetCommitRequestData request,
            CommitOffsets offsets,
            boolean addsGroup) {
        var producer = new ProducerEpoch(request.producerId(), request.producerEpoch());
        var id = request.transactionalId();
        Function<CommitOffsets, @Nullable MetadataCommand> admit =
                commit -> {
                    var command = transactions.offsetsCommand(id, producer, addsGroup, commit);
                    return context.apiVersion() >= IMPLICIT_ADD_VERSION
                                    || transactions.admits(command, context.producerRequest())
                            ? command
                            : null;
                };
        return transactions
                .whenMayBegin(id, producer)
                .thenCompose(_ ->
                        groups.commitInTransaction(
                                offsets,
                                request.memberId(),
                                Optional.ofNullable(request.groupInstanceId()),
                                request.generationIdOrMemberEpoch(),
                                admit))
                .thenCompose(outcome ->
                        MEMBER_ERRORS.contains(TransactionErrors.of(outcome))
                                ? addOrVerifyGroup(
                                                context,
                                                request,
                                                transactions.offsetsCommand(
                                                        id, producer, addsGroup, offsets))
                                        .thenApply(added ->
                                                added instanceof Outcome.Rejected ? added : outcome)
                                : CompletableFuture.completedFuture(outcome));
    }

    /// In Kafka, AddOffsetsToTxn adds a partition of `__consumer_offsets`, and with it all groups
    /// of that partition.
    private boolean includesPartitionOfGroup(TxnOffsetCommitRequestData request) {
        var image = store.image();
        var transaction = image.transactions().get(request.transactionalId());
        var partition = CoordinatorPartition.of(request.groupId(), image);
        return transaction != null
                && transaction.open() != null
                && transaction.open().offsets().keySet().stream()
                        .anyMatch(added -> CoordinatorPartition.of(added, image).equals(partition));
    }

    /// Kafka adds the group to the transaction, or verifies that it was added, before it validates
    /// the member. So the transaction is open after a rejected commit too, and a fenced producer
    /// gets that error first.
    private CompletableFuture<Outcome> addOrVerifyGroup(
            RequestContext context, TxnOffsetCommitRequestData request, MetadataCommand commit) {
        if (context.apiVersion() < IMPLICIT_ADD_VERSION) {
            return transactions
                    .barrier()
                    .thenApply(_ -> MetadataMachine.decide(commit, store.image()).outcome());
        }
        var producer = new ProducerEpoch(request.producerId(), request.producerEpoch());
        return transactions.addOwnGroup(request.transactionalId(), producer, request.groupId());
    }

    /// A producer can recover from a group that is not part of its transaction by aborting.
    private static Outcome asAbortable(RequestContext context, Outcome outcome) {
        return outcome instanceof Outcome.Rejected(var error, var message)
                        && error == Errors.INVALID_TXN_STATE
                        && context.apiVersion() >= ABORTABLE_VERSION
                ? new Outcome.Rejected(Errors.TRANSACTION_ABORTABLE, message)
                : outcome;
    }

    private static OffsetCommitRequestTopic asCommit(TxnOffsetCommitRequestTopic topic) {
        return new OffsetCommitRequestTopic()
                .setName(topic.name())
                .setTopicId(topic.topicId())
                .setPartitions(
                        topic.partitions().stream().map(TxnOffsetCommitHandler::asCommit).toList());
    }

    private static OffsetCommitRequestPartition asCommit(
            TxnOffsetCommitRequestPartition partition) {
        return new OffsetCommitRequestPartition()
                .setPartitionIndex(partition.partitionIndex())
                .setCommittedOffset(partition.committedOffset())
                .setCommittedLeaderEpoch(partition.committedLeaderEpoch())
                .setCommittedMetadata(partition.committedMetadata());
    }

    private static TxnOffsetCommitResponseData toTxnResponse(
            OffsetCommitResponseData commitResponse) {
        var response = new TxnOffsetCommitResponseData();
        for (var topic : commitResponse.topics()) {
            var partitions =
                    topic.partitions().stream()
                            .map(p -> result(p.partitionIndex(), p.errorCode()))
                            .toList();
            response.topics()
                    .add(
                            new TxnOffsetCommitResponseTopic()
                                    .setName(topic.name())
                                    .setTopicId(topic.topicId())
                                    .setPartitions(partitions));
        }
        return response;
    }

    @Override
    public TxnOffsetCommitResponseData errorResponse(
            TxnOffsetCommitRequestData request, Errors error, String message) {
        return TxnOffsetCommitRequest.getErrorResponse(request, error);
    }

    private static TxnOffsetCommitResponsePartition result(int index, short error) {
        return new TxnOffsetCommitResponsePartition().setPartitionIndex(index).setErrorCode(error);
    }
}
