package io.moldau.chaos.differential;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/// Waits for the asynchronous parts of one sequence's transactions on one cluster: the markers of a
/// transaction that has ended, and the abort of one that has a short timeout.
final class TransactionTracker {
    /// A transaction with this timeout is always left to time out.
    static final int SHORT_TIMEOUT_MS = 500;

    static final int LONG_TIMEOUT_MS = 600_000;

    private static final short EPOCH_BUMP_VERSION = 5;
    private static final long SETTLE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(20);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final ComparedCluster cluster;

    /// The deleted topics that the open transaction of each id still includes.
    private final Map<String, Set<String>> deletedTopics = new HashMap<>();

    /// The timeouts of the transactional ids that were initialized, by their names on the wire.
    private final Map<String, Integer> timeoutsMs = new HashMap<>();

    /// The epoch of each id whose last transaction ended without an epoch bump.
    private final Map<String, Integer> version1EndEpochs = new HashMap<>();

    /// The epoch in which the producer of each id has last ended a transaction with an epoch bump.
    private final Map<String, Short> version2EndEpochs = new HashMap<>();

    private boolean mayBeEnding;

    /// Whether the current request is an InitProducerId with an epoch that found an open
    /// transaction.
    private boolean wasOngoing;

    /// No transaction with a short timeout was open at this time.
    private long settledAtNs;

    TransactionTracker(ComparedCluster cluster) {
        this.cluster = cluster;
    }

    void beforeSending(ApiMessage request) {
        wasOngoing =
                request instanceof InitProducerIdRequestData init
                        && init.producerId() != -1
                        && timeoutsMs.containsKey(init.transactionalId())
                        && isOngoing(init.transactionalId());
    }

    /// Returns true if this is an EndTxn whose epoch precedes that of a transaction that ended
    /// without an epoch bump.
    boolean precedesVersion1End(ApiMessage request) {
        return request instanceof EndTxnRequestData end
                && Objects.equals(
                        version1EndEpochs.get(end.transactionalId()), end.producerEpoch() + 1);
    }

    /// Returns true if this is an EndTxn in an epoch that has ended with the same result.
    boolean repeatsEnd(ApiMessage request) {
        if (!(request instanceof EndTxnRequestData end)
                || !timeoutsMs.containsKey(end.transactionalId())) {
            return false;
        }
        var transaction = describe(end.transactionalId());
        return transaction.transactionState().endsWith(end.committed() ? "Commit" : "Abort")
                && transaction.producerEpoch() == end.producerEpoch() + 1;
    }

    /// Returns true if this is an EndTxn with another epoch than the producer's current one, unless
    /// the producer itself has ended that epoch.
    boolean endsInOtherEpoch(ApiMessage request) {
        return request instanceof EndTxnRequestData end
                && timeoutsMs.containsKey(end.transactionalId())
                && !Objects.equals(
                        version2EndEpochs.get(end.transactionalId()), end.producerEpoch())
                && describe(end.transactionalId()).producerEpoch() != end.producerEpoch();
    }

    void onSuccess(ApiMessage request, short version) {
        if (request instanceof EndTxnRequestData end) {
            if (version < EPOCH_BUMP_VERSION) {
                version1EndEpochs.put(end.transactionalId(), (int) end.producerEpoch());
            } else {
                version1EndEpochs.remove(end.transactionalId());
                version2EndEpochs.put(end.transactionalId(), end.producerEpoch());
            }
        }
        if (request instanceof InitProducerIdRequestData init && init.transactionalId() != null) {
            timeoutsMs.put(init.transactionalId(), init.transactionTimeoutMs());
            mayBeEnding = true;
        }
        mayBeEnding |= request instanceof EndTxnRequestData;
    }

    /// Returns after 20 seconds at the latest; later responses then show the difference.
    void awaitSettled() {
        if (mayBeEnding || timeoutsMs.containsValue(SHORT_TIMEOUT_MS)) {
            long startNs = System.nanoTime();
            for (var id : timeoutsMs.keySet()) {
                while (isEnding(id) && System.nanoTime() - startNs < SETTLE_TIMEOUT_NS) {
                    LockSupport.parkNanos(POLL_NS);
                }
            }
        }
        mayBeEnding = false;
        settledAtNs = System.nanoTime();
    }

    /// Returns the reason why the clusters may be in different states from this request on: the
    /// machine was too slow, or one of the cases that [IntendedDifferences] lists has occurred.
    Optional<String> divergenceAfter(ApiMessage request, boolean succeeded) {
        if (!succeeded
                && wasOngoing
                && request instanceof InitProducerIdRequestData init
                && !isOngoing(init.transactionalId())) {
            return Optional.of("transaction aborted by a fenced producer");
        }
        if (isLate()) {
            return Optional.of("slower than a transaction timeout");
        }
        if (request instanceof DeleteTopicsRequestData) {
            timeoutsMs
                    .keySet()
                    .forEach(id ->
                            deletedTopics
                                    .computeIfAbsent(id, _ -> new HashSet<>())
                                    .addAll(deletedTopicsOf(id)));
        }
        // Kafka keeps a deleted topic in the transaction, and writes a marker to its successor.
        for (var id : List.copyOf(deletedTopics.keySet())) {
            if (!isOngoing(id) && deletedTopics.remove(id).stream().anyMatch(this::exists)) {
                return Optional.of("marker in the successor of a deleted topic");
            }
        }
        return Optional.empty();
    }

    private List<String> deletedTopicsOf(String id) {
        return describe(id).topics().stream()
                .map(topic -> topic.topic())
                .filter(topic -> !exists(topic))
                .toList();
    }

    private boolean exists(String topic) {
        cluster.awaitMetadataPropagation();
        var request =
                new MetadataRequestData()
                        .setAllowAutoTopicCreation(false)
                        .setTopics(
                                List.of(
                                        new MetadataRequestData.MetadataRequestTopic()
                                                .setName(topic)));
        var response =
                (MetadataResponseData)
                        cluster.sendAndReceive(ApiKeys.METADATA, request, (short) 12);
        return response.topics().iterator().next().errorCode()
                != Errors.UNKNOWN_TOPIC_OR_PARTITION.code();
    }

    /// Whether a transaction that began after [#awaitSettled] may have timed out by now.
    private boolean isLate() {
        return System.nanoTime() - settledAtNs > TimeUnit.MILLISECONDS.toNanos(SHORT_TIMEOUT_MS)
                && timeoutsMs.entrySet().stream()
                        .anyMatch(each ->
                                each.getValue() == SHORT_TIMEOUT_MS
                                        && !describe(each.getKey())
                                                .transactionState()
                                                .equals("Empty"));
    }

    private boolean isOngoing(String id) {
        return describe(id).transactionState().equals("Ongoing");
    }

    private boolean isEnding(String id) {
        var transaction = describe(id);
        return transaction.transactionState().startsWith("Prepare")
                || (transaction.transactionState().equals("Ongoing")
                        && transaction.transactionTimeoutMs() == SHORT_TIMEOUT_MS);
    }

    private DescribeTransactionsResponseData.TransactionState describe(String id) {
        var request = new DescribeTransactionsRequestData().setTransactionalIds(List.of(id));
        var response =
                (DescribeTransactionsResponseData)
                        cluster.sendToCoordinator(
                                CoordinatorType.TRANSACTION,
                                id,
                                ApiKeys.DESCRIBE_TRANSACTIONS,
                                request,
                                (short) 0);
        return response.transactionStates().getFirst();
    }

    /// Aborts the open transactions, which would otherwise keep their groups from being deleted.
    void abortAll() {
        for (var id : timeoutsMs.keySet()) {
            if (isOngoing(id)) {
                var request =
                        new InitProducerIdRequestData()
                                .setTransactionalId(id)
                                .setTransactionTimeoutMs(LONG_TIMEOUT_MS);
                cluster.sendToCoordinator(
                        CoordinatorType.TRANSACTION,
                        id,
                        ApiKeys.INIT_PRODUCER_ID,
                        request,
                        (short) 4);
            }
        }
    }
}
