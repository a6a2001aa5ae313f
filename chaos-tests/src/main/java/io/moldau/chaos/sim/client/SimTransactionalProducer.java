package io.moldau.chaos.sim.client;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.broker.partition.append.AppendOptions;
import io.moldau.chaos.sim.client.TransactionRequestSender.Endpoint;
import io.moldau.chaos.sim.client.TransactionRequestSender.Request;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimTransactionApis;
import io.moldau.chaos.sim.cluster.SimTransactionApis.Appended;
import io.moldau.chaos.sim.disk.CompressedBatches;
import io.moldau.chaos.sim.disk.KeyedBatches;
import io.moldau.chaos.sim.disk.SimBatches;
import io.moldau.chaos.sim.disk.SimRecords;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TopicImage;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A transactional producer that sends a few batches to different partitions and then commits or
/// aborts. It retries each request until it receives a response.
///
/// It sometimes crashes and restarts with the same transactional ID while its requests are still in
/// flight. An instance with a short transaction timeout sometimes abandons its transaction, and
/// continues only after the cluster has aborted it.
///
/// A producer that keeps its epoch (transaction version 1) adds each partition and group to the
/// transaction before it writes there. After an abortable error, or if it gives up on a batch, it
/// aborts the transaction and requests a new epoch (KIP-360). After a timeout, it may also abort
/// and keep its epoch.
public final class SimTransactionalProducer {
    private static final int TIMEOUT_MS = 300;
    private static final int BATCHES_MAX = 4;
    private static final int DEFAULT_TRANSACTION_TIMEOUT_MS = 60_000;

    /// Errors after which the producer must initialize again, because it was fenced or its state is
    /// invalid.
    private static final Set<Errors> FATAL =
            EnumSet.of(
                    Errors.INVALID_PRODUCER_EPOCH,
                    Errors.INVALID_PRODUCER_ID_MAPPING,
                    Errors.INVALID_TXN_STATE,
                    Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
                    Errors.UNKNOWN_PRODUCER_ID,
                    Errors.PRODUCER_FENCED);

    /// The errors of [#FATAL] after which a producer that keeps its epoch aborts instead.
    private static final Set<Errors> ABORTABLE =
            EnumSet.of(
                    Errors.INVALID_PRODUCER_EPOCH,
                    Errors.INVALID_TXN_STATE,
                    Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
                    Errors.UNKNOWN_PRODUCER_ID);

    private final int id;
    private final boolean keepsEpoch;
    private final TransactionRequestSender sender;
    private final LateRequestChecker lateRequestChecker;

    /// The partitions and groups that the producer has added to the current transaction.
    private final Set<PartitionId> addedPartitions = new HashSet<>();

    private final Set<String> addedGroups = new HashSet<>();
    private final String transactionalId;
    private final SimCluster cluster;
    private final TransactionAtomicityChecker atomicityChecker;
    private final TransactionTimeoutChecker timeoutChecker;
    private final CompetingCommitter competingCommitter;
    private final int transactionTimeoutMs;

    /// The probability that a batch goes to [Scenario#SHORT_LIVED_TOPIC], while that exists.
    private final double shortLivedProbability;

    private final SimRandom random;
    private final SimRandom offsetRandom;
    private final TransactionalOffsetChecker offsetChecker;
    private final SimRandom batchRandom;
    private final int[] sequences;
    private int compactedSequence;
    private long compactedRecords;
    private @Nullable ProducerEpoch producer;
    private long records;
    private int transaction;
    private int batchesLeft;
    private boolean commitsOffsets;
    private boolean commitsSharedOffsets;
    private boolean hasAcknowledgedBatch;
    private boolean stopped;
    private boolean done;

    public SimTransactionalProducer(
            int id,
            SimCluster cluster,
            TransactionAtomicityChecker atomicityChecker,
            TransactionTimeoutChecker timeoutChecker,
            CompetingCommitter competingCommitter) {
        this.timeoutChecker = timeoutChecker;
        this.competingCommitter = competingCommitter;
        this.id = id;
        this.transactionalId = "transactor-" + id;
        this.cluster = cluster;
        this.atomicityChecker = atomicityChecker;
        random = new SimRandom(cluster.scenario().seed(), 900 + id);
        offsetRandom = new SimRandom(cluster.scenario().seed(), 950 + id);
        batchRandom = new SimRandom(cluster.scenario().seed(), 4920 + id);
        offsetChecker = new TransactionalOffsetChecker("moved-by-" + id, cluster, atomicityChecker);
        keepsEpoch = cluster.scenario().keepsEpoch(id);
        sender = new TransactionRequestSender(cluster, random, keepsEpoch);
        lateRequestChecker =
                new LateRequestChecker(transactionalId, cluster, atomicityChecker, offsetChecker);
        transactionTimeoutMs =
                random.chance(0.5)
                        ? DEFAULT_TRANSACTION_TIMEOUT_MS
                        : (int) random.between(100, 1_000);
        shortLivedProbability = random.below(3) / 2.0;
        sequences = new int[cluster.scenario().partitions()];
        initProducerId();
    }

    public void stop() {
        stopped = true;
    }

    public boolean isDone() {
        return done;
    }

    private void initProducerId() {
        initProducerId(null);
    }

    /// @param current null for a new instance, and otherwise the epoch to bump
    private void initProducerId(@Nullable ProducerEpoch current) {
        producer = null;
        sendToCoordinator(
                (node, connection, reply) ->
                        node.initProducerId(
                                connection, transactionalId, transactionTimeoutMs, current, reply),
                outcome -> {
                    switch (outcome) {
                        case Outcome.ProducerEpochAssigned(var initialized) ->
                                beginTransaction(initialized);
                        case Outcome.Rejected(var error, _) when FATAL.contains(error) ->
                                sender.scheduleStep(this::initProducerId);
                        case null, default -> sender.scheduleStep(() -> initProducerId(current));
                    }
                });
    }

    /// Ends the transaction after an error of [#FATAL].
    private void onFailed(Errors error) {
        if (keepsEpoch && ABORTABLE.contains(error)) {
            abortAndBumpEpoch();
        } else {
            atomicityChecker.onAbandoned(transaction);
            initProducerId();
        }
    }

    private void abortAndBumpEpoch() {
        endTransaction(false, this::initProducerId);
    }

    private void beginTransaction(ProducerEpoch current) {
        if (stopped) {
            fetchOffsets(_ -> done = true);
            return;
        }
        if (!current.equals(producer)) {
            Arrays.fill(sequences, 0);
            compactedSequence = 0;
        }
        producer = current;
        timeoutChecker.onInitialized(current, transactionTimeoutMs);
        hasAcknowledgedBatch = false;
        addedPartitions.clear();
        addedGroups.clear();
        transaction = atomicityChecker.onBegin(keepsEpoch);
        if (keepsEpoch) {
            lateRequestChecker.onBegin(transaction, current);
        }
        batchesLeft = 1 + random.below(BATCHES_MAX);
        commitsOffsets = offsetRandom.chance(keepsEpoch ? 0.7 : 0.4);
        commitsSharedOffsets = offsetRandom.chance(0.4);
        sender.scheduleStep(this::send);
    }

    /// Fetches and checks the group's committed offsets.
    private void fetchOffsets(Consumer<SimTransactionApis.FetchedOffsets> then) {
        long minOffset = offsetChecker.committed();
        sender.<SimTransactionApis.FetchedOffsets>send(
                sender.anyNode(),
                (node, _, reply) -> node.fetchOffsets(offsetChecker.group(), reply),
                fetched -> {
                    if (fetched == null) {
                        sender.scheduleStep(() -> fetchOffsets(then));
                    } else {
                        offsetChecker.onOffsetsFetched(fetched, minOffset);
                        then.accept(fetched);
                    }
                });
    }

    private void sendOffsets(String group, long offset, Runnable then) {
        sendOffsets(group, cluster.latestImage().topic(Scenario.TOPIC), offset, then);
    }

    private void sendOffsets(String group, TopicImage topic, long offset, Runnable then) {
        var current = producer;
        Runnable retry = () -> sendOffsets(group, topic, offset, then);
        if (keepsEpoch && !addedGroups.contains(group)) {
            Runnable onAdded =
                    () -> {
                        addedGroups.add(group);
                        sender.deliverDelayed();
                        retry.run();
                    };
            sendToCoordinator(
                    (node, connection, reply) ->
                            node.addGroup(connection, transactionalId, current, group, reply),
                    outcome -> onResponse(outcome, onAdded, retry));
            return;
        }
        sender.<Outcome>send(
                sender.findGroupCoordinator(group),
                (node, connection, reply) ->
                        node.commitOffsets(
                                connection,
                                transactionalId,
                                current,
                                !keepsEpoch,
                                group,
                                topic,
                                offset,
                                reply),
                outcome -> {
                    if (outcome == null && mayAbortWithoutResponse()) {
                        endTransaction(false, this::onTransactionEnded);
                    } else {
                        onResponse(outcome, then, retry);
                    }
                });
    }

    private void onResponse(@Nullable Outcome outcome, Runnable next, Runnable retry) {
        switch (outcome) {
            case Outcome.Accepted _ -> next.run();
            case Outcome.Rejected(var error, _) when FATAL.contains(error) -> onFailed(error);
            case null, default -> sender.scheduleStep(retry);
        }
    }

    private void onOffsetsSent() {
        if (offsetRandom.chance(0.3)) {
            fetchOffsets(fetched -> {
                if (hasCurrentEpoch()) {
                    offsetChecker.onOffsetsFetchedWhileOpen(fetched);
                }
                sender.scheduleStep(this::send);
            });
        } else {
            sender.scheduleStep(this::send);
        }
    }

    /// Returns false if a duplicate of this producer's `InitProducerId` request has bumped the
    /// epoch and aborted its transaction.
    private boolean hasCurrentEpoch() {
        var transactionImage = cluster.latestImage().transactions().get(transactionalId);
        return transactionImage != null && transactionImage.producer().equals(producer);
    }

    private void send() {
        if (commitsOffsets && offsetRandom.chance(0.5)) {
            commitsOffsets = false;
            sendOffsets(
                    offsetChecker.group(),
                    offsetChecker.nextOffset(transaction),
                    this::onOffsetsSent);
            return;
        }
        if (commitsSharedOffsets && offsetRandom.chance(0.5)) {
            commitsSharedOffsets = false;
            sendOffsets(
                    OffsetOrderChecker.GROUP,
                    competingCommitter.nextOffset(),
                    () -> sender.scheduleStep(this::send));
            return;
        }
        if (transactionTimeoutMs < DEFAULT_TRANSACTION_TIMEOUT_MS
                && random.chance(stopped ? 0.3 : 0.03)) {
            abandon();
            return;
        }
        if (batchesLeft-- == 0) {
            endTransaction(random.chance(0.75), this::onTransactionEnded);
            return;
        }
        if (random.chance(0.05)) {
            atomicityChecker.onAbandoned(transaction); // Simulates a crash before EndTxn.
            initProducerId();
            return;
        }
        var shortLived = cluster.latestImage().topic(Scenario.SHORT_LIVED_TOPIC);
        if (cluster.scenario().hasCompaction() && batchRandom.chance(0.7)) {
            appendToCompactedTopic();
        } else if (shortLived != null && random.chance(shortLivedProbability)) {
            // Always sequence 0, so the broker treats any further batch as a retry.
            append(
                    new PartitionId(shortLived.id(), 0),
                    SimRecords.of(200 + id, 0, 1, true),
                    0,
                    this::send);
        } else {
            int partition = random.below(sequences.length);
            int sequence = sequences[partition];
            if (!keepsEpoch && sequence == 0 && batchRandom.chance(0.1)) {
                appendOutOfOrder(partition);
            } else {
                append(idOf(partition), nextBatch(partition), sequence, this::send);
            }
        }
    }

    private void appendToCompactedTopic() {
        var topic = cluster.latestImage().topic(Scenario.COMPACTED_TOPIC);
        long first = SimRecords.of(200 + id, 0, compactedRecords + 1, true);
        int sequence = compactedSequence;
        atomicityChecker.onSent(
                transaction, producer, cluster.scenario().compactedLog(), first, sequence);
        compactedRecords += SimBatches.recordCountFor(first);
        compactedSequence += SimBatches.recordCountFor(first);
        append(new PartitionId(topic.id(), 0), first, sequence, this::send);
    }

    /// Sends two batches as a producer with several requests in flight does when the first one
    /// fails: the second arrives alone, and then both are retried in order.
    private void appendOutOfOrder(int number) {
        var partition = idOf(number);
        long first = nextBatch(number);
        int sequence = sequences[number];
        long second = nextBatch(number);
        int attemptId = sender.nextAttempt();
        sendBatch(
                partition,
                second,
                sequence,
                result ->
                        require(
                                !sender.isCurrent(attemptId) || result.error() != Errors.NONE,
                                "a batch of %s with sequence %s was appended before the batch with sequence 0",
                                transactionalId,
                                sequence));
        Runnable retrySecond = () -> append(partition, second, sequence, this::send);
        cluster.schedule(
                batchRandom.between(10, 100), () -> append(partition, first, 0, retrySecond));
    }

    private PartitionId idOf(int partition) {
        return new PartitionId(cluster.latestImage().topic(Scenario.TOPIC).id(), partition);
    }

    /// Returns the first record of a new batch.
    private long nextBatch(int partition) {
        long first = SimRecords.of(200 + id, 0, records + 1, true);
        int count = SimBatches.recordCountFor(first);
        records += count;
        atomicityChecker.onSent(transaction, producer, partition, first, sequences[partition]);
        sequences[partition] += count;
        return first;
    }

    private void abandon() {
        atomicityChecker.onAbandoned(transaction);
        awaitAbort();
    }

    private void awaitAbort() {
        cluster.schedule(
                TIMEOUT_MS,
                () -> {
                    if (timeoutChecker.hasEnded(producer)) {
                        initProducerId();
                    } else {
                        awaitAbort();
                    }
                });
    }

    /// @param next the step after the batch is acknowledged
    private void append(PartitionId partition, long first, int sequence, Runnable next) {
        var topic = cluster.latestImage().topic(partition.topicId());
        if (topic == null) {
            sender.scheduleStep(next);
            return;
        }
        Runnable retry = () -> append(partition, first, sequence, next);
        if (keepsEpoch && !addedPartitions.contains(partition)) {
            addPartition(topic.name(), partition, retry);
            return;
        }
        int attemptId = sender.nextAttempt();
        sendBatch(
                partition,
                first,
                sequence,
                result ->
                        cluster.transmit(() -> {
                            reportAcknowledged(partition, first, result);
                            onAppended(attemptId, partition, result.error(), next, retry);
                        }));
        sender.scheduleIfCurrent(
                attemptId,
                random.between(TIMEOUT_MS, 2 * TIMEOUT_MS),
                keepsEpoch && batchRandom.chance(0.3) ? () -> giveUp(partition, sequence) : retry);
    }

    /// Aborts the transaction although a batch has no response. librdkafka keeps its epoch, and
    /// gives the batch's sequence to the next one.
    private void giveUp(PartitionId partition, int sequence) {
        if (mayAbortWithoutResponse()
                && Scenario.TOPIC.equals(cluster.latestImage().topicName(partition.topicId()))) {
            sequences[partition.partition()] = sequence;
            endTransaction(false, this::onTransactionEnded);
        } else {
            abortAndBumpEpoch();
        }
    }

    private boolean mayAbortWithoutResponse() {
        return keepsEpoch && batchRandom.chance(0.6);
    }

    private void addPartition(String topic, PartitionId partition, Runnable append) {
        var current = producer;
        var name = new TopicPartition(topic, partition.partition());
        Runnable onAdded =
                () -> {
                    addedPartitions.add(partition);
                    sender.deliverDelayed();
                    append.run();
                };
        sendToCoordinator(
                (node, connection, reply) ->
                        node.addPartition(connection, transactionalId, current, name, reply),
                outcome -> onResponse(outcome, onAdded, append));
    }

    private void reportAcknowledged(PartitionId partition, long first, Appended result) {
        if (result.error() == Errors.NONE
                && Scenario.TOPIC.equals(cluster.latestImage().topicName(partition.topicId()))) {
            for (int i = 0; i < SimBatches.recordCountFor(first); i++) {
                cluster.replicationChecker()
                        .onAcknowledged(
                                partition.partition(),
                                partition.topicId(),
                                first + i,
                                result.baseOffset() + i);
            }
        }
    }

    private void sendBatch(
            PartitionId partition, long first, int sequence, Consumer<Appended> reply) {
        var topic = cluster.latestImage().topic(partition.topicId());
        var current = producer;
        int leader = topic.partitions().get(partition.partition()).leader();
        int node = leader < 0 || random.chance(0.1) ? cluster.randomNode(random).id() : leader;
        var options =
                new AppendOptions(
                        true, TIMEOUT_MS, !keepsEpoch && cluster.hooks().checksFirstSequence());
        int logIndex =
                switch (topic.name()) {
                    case Scenario.TOPIC -> partition.partition();
                    case Scenario.COMPACTED_TOPIC -> cluster.scenario().compactedLog();
                    default -> -1;
                };
        sender.<Appended>call(
                Endpoint.of(node),
                (transactions, connection, onNode) ->
                        transactions.append(
                                connection,
                                transactionalId,
                                current,
                                partition,
                                batchOf(topic.name(), first, current, sequence),
                                !keepsEpoch,
                                options,
                                () -> atomicityChecker.onAppending(node, logIndex, first),
                                onNode),
                reply);
    }

    private ByteBuffer batchOf(String topic, long first, ProducerEpoch producer, int sequence) {
        var batch =
                topic.equals(Scenario.COMPACTED_TOPIC)
                        ? KeyedBatches.inTransaction(
                                first, producer.producerId(), producer.epoch(), sequence)
                        : SimBatches.inTransaction(
                                first, producer.producerId(), producer.epoch(), sequence);
        return cluster.scenario().compressesBatches() ? CompressedBatches.of(batch) : batch;
    }

    private void onAppended(
            int attemptId, PartitionId partition, Errors error, Runnable next, Runnable retry) {
        if (!sender.isCurrent(attemptId)) {
            return;
        }
        var _ = sender.nextAttempt();
        sender.onResponse();
        if (error == Errors.NONE) {
            hasAcknowledgedBatch = true;
            timeoutChecker.onAcknowledged(producer, partition);
            sender.scheduleStep(next);
        } else if (FATAL.contains(error)) {
            onFailed(error);
        } else {
            sender.scheduleStep(retry);
        }
    }

    /// @param then receives the epoch that follows the transaction
    private void endTransaction(boolean commits, Consumer<ProducerEpoch> then) {
        var current = producer;
        int ended = transaction;
        atomicityChecker.onEndRequested(ended, commits);
        if (keepsEpoch && addedPartitions.isEmpty() && addedGroups.isEmpty()) {
            then.accept(current); // The coordinator has no transaction to end.
            return;
        }
        lateRequestChecker.onEndRequested(commits);
        sendToCoordinator(
                (node, connection, reply) -> {
                    lateRequestChecker.onEndArrived(node.nodeId(), ended);
                    node.endTransaction(
                            connection, transactionalId, current, commits, keepsEpoch, reply);
                },
                outcome -> {
                    switch (outcome) {
                        case Outcome.ProducerEpochAssigned(var next) -> {
                            atomicityChecker.onEnded(ended, commits);
                            if (commits) {
                                offsetChecker.onCommitted(ended);
                            }
                            then.accept(next);
                        }
                        case Outcome.Rejected(var error, _) when FATAL.contains(error) -> {
                            require(
                                    error != Errors.INVALID_TXN_STATE || !hasAcknowledgedBatch,
                                    "%s cannot end its transaction, although a batch was"
                                            + " acknowledged",
                                    transactionalId);
                            initProducerId();
                        }
                        case null, default ->
                                sender.scheduleStep(() -> endTransaction(commits, then));
                    }
                });
    }

    private void onTransactionEnded(ProducerEpoch next) {
        if (offsetRandom.chance(0.2)) {
            fetchOffsets(_ -> beginTransaction(next));
        } else {
            beginTransaction(next);
        }
    }

    /// Sends a request to the transaction coordinator. The callback receives null after a timeout.
    private void sendToCoordinator(Request<Outcome> request, Consumer<@Nullable Outcome> callback) {
        sender.send(sender.findTransactionCoordinator(transactionalId), request, callback);
    }
}
