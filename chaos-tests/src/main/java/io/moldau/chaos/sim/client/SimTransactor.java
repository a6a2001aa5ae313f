package io.moldau.chaos.sim.client;

import static io.moldau.chaos.sim.world.Violation.unless;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimTransactions;
import io.moldau.chaos.sim.disk.Batches;
import io.moldau.chaos.sim.disk.Records;
import io.moldau.chaos.sim.world.Fault;
import io.moldau.chaos.sim.world.Luck;
import io.moldau.chaos.sim.world.Mix;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A transactional producer that sends a few batches to different partitions and then commits or
/// aborts. It retries each request until it receives a response.
///
/// It sometimes crashes and restarts with the same transactional ID while its requests are still in
/// flight. An instance with a short transaction timeout sometimes abandons its transaction, and
/// continues only after the cluster has aborted it.
public final class SimTransactor {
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
                    Errors.PRODUCER_FENCED);

    private final int id;
    private final String name;
    private final SimCluster cluster;
    private final TransactionJudge judge;
    private final TransactionDeadlines deadlines;
    private final CompetingCommitter competitor;
    private final int transactionTimeoutMs;

    /// The probability that a batch goes to [Mix#SHORT_LIVED_TOPIC], while that exists.
    private final double shortLivedShare;

    private final Luck luck;
    private final Luck offsetLuck;
    private final MovedOffsets offsets;
    private final int[] sequences;
    private @Nullable ProducerEpoch producer;
    private long records;
    private int transaction;
    private int batchesLeft;
    private boolean movesOffsets;
    private boolean movesSharedOffsets;
    private boolean hasAcknowledgedBatch;
    private int attempt;
    private boolean stopped;
    private boolean done;

    public SimTransactor(
            int id,
            SimCluster cluster,
            TransactionJudge judge,
            TransactionDeadlines deadlines,
            CompetingCommitter competitor) {
        this.deadlines = deadlines;
        this.competitor = competitor;
        this.id = id;
        this.name = "transactor-" + id;
        this.cluster = cluster;
        this.judge = judge;
        luck = new Luck(cluster.mix().seed(), 900 + id);
        offsetLuck = new Luck(cluster.mix().seed(), 950 + id);
        offsets = new MovedOffsets("moved-by-" + id, judge);
        transactionTimeoutMs =
                luck.chance(0.5) ? DEFAULT_TRANSACTION_TIMEOUT_MS : (int) luck.between(100, 1_000);
        shortLivedShare = luck.below(3) / 2.0;
        sequences = new int[cluster.mix().partitions()];
        begin();
    }

    public void stop() {
        stopped = true;
    }

    public boolean isDone() {
        return done;
    }

    private void begin() {
        producer = null;
        this.<Outcome>ask(
                (node, reply) -> node.begin(name, transactionTimeoutMs, reply),
                outcome -> {
                    if (outcome instanceof Outcome.ProducerBegun(var begun)) {
                        next(begun);
                    } else {
                        later(this::begin);
                    }
                });
    }

    private void next(ProducerEpoch now) {
        if (stopped) {
            find(_ -> done = true);
            return;
        }
        if (!now.equals(producer)) {
            Arrays.fill(sequences, 0);
        }
        producer = now;
        deadlines.onInitialized(now, transactionTimeoutMs);
        hasAcknowledgedBatch = false;
        transaction = judge.begun();
        batchesLeft = 1 + luck.below(BATCHES_MAX);
        movesOffsets = !cluster.mix().expiresOffsets() && offsetLuck.chance(0.4);
        movesSharedOffsets = competitor.isActive() && offsetLuck.chance(0.4);
        later(this::send);
    }

    /// Fetches and checks the group's committed offsets.
    private void find(Consumer<SimTransactions.Found> then) {
        long least = offsets.committed();
        this.<SimTransactions.Found>ask(
                (node, reply) -> node.findOffsets(offsets.group(), reply),
                found -> {
                    if (found == null) {
                        later(() -> find(then));
                    } else {
                        offsets.onFound(found, least);
                        then.accept(found);
                    }
                });
    }

    private void moveOffsets(String group, long offset, Runnable then) {
        var now = producer;
        this.<Outcome>ask(
                (node, reply) -> node.moveOffsets(name, now, group, offset, reply),
                outcome -> {
                    switch (outcome) {
                        case Outcome.Accepted _ -> then.run();
                        case Outcome.Refused(var error, _) when FATAL.contains(error) -> {
                            judge.gaveUp(transaction);
                            begin();
                        }
                        case null, default -> later(() -> moveOffsets(group, offset, then));
                    }
                });
    }

    private void onMoved() {
        if (offsetLuck.chance(0.3)) {
            find(found -> {
                if (isItsOwn()) {
                    offsets.onFoundBeforeTheEnd(found);
                }
                later(this::send);
            });
        } else {
            later(this::send);
        }
    }

    /// Returns false if a duplicate of this producer's `InitProducerId` request has bumped the
    /// epoch and aborted its transaction.
    private boolean isItsOwn() {
        var known = cluster.metadata().newest().transactions().get(name);
        return known != null && known.producer().equals(producer);
    }

    private void send() {
        if (movesOffsets && offsetLuck.chance(0.5)) {
            movesOffsets = false;
            moveOffsets(offsets.group(), offsets.next(transaction), this::onMoved);
            return;
        }
        if (movesSharedOffsets && offsetLuck.chance(0.5)) {
            movesSharedOffsets = false;
            moveOffsets(OffsetOrderChecker.GROUP, competitor.nextOffset(), () -> later(this::send));
            return;
        }
        if (transactionTimeoutMs < DEFAULT_TRANSACTION_TIMEOUT_MS
                && luck.chance(stopped ? 0.3 : 0.03)) {
            abandon();
            return;
        }
        if (batchesLeft-- == 0) {
            boolean commits = luck.chance(0.75);
            end(commits);
            return;
        }
        if (luck.chance(0.05)) {
            judge.gaveUp(transaction); // Simulates a crash before EndTxn.
            begin();
            return;
        }
        var shortLived = cluster.metadata().newest().topic(Mix.SHORT_LIVED_TOPIC);
        if (shortLived != null && luck.chance(shortLivedShare)) {
            // Always sequence 0, so the broker treats any further batch as a retry.
            append(new PartitionId(shortLived.id(), 0), Records.of(200 + id, 0, 1, true), 0);
        } else {
            int partition = luck.below(sequences.length);
            int sequence = sequences[partition];
            append(idOf(partition), nextBatch(partition), sequence);
        }
    }

    private PartitionId idOf(int partition) {
        return new PartitionId(cluster.metadata().newest().topic(Mix.TOPIC).id(), partition);
    }

    /// Returns the first record of a new batch.
    private long nextBatch(int partition) {
        long first = Records.of(200 + id, 0, records + 1, true);
        int count = Batches.countFrom(first);
        records += count;
        for (int i = 0; i < count; i++) {
            judge.sent(transaction, partition, first + i);
        }
        sequences[partition] += count;
        return first;
    }

    /// Abandons the transaction. At feature level 4, a last batch may reach a leader that runs the
    /// previous release.
    private void abandon() {
        judge.gaveUp(transaction);
        int partition = luck.below(sequences.length);
        int leader = cluster.partition(partition).leader();
        if (cluster.mix().startsAtLevel4() && leader > 0 && sequences[partition] == 0) {
            var now = producer;
            long first = nextBatch(partition);
            to(
                    leader,
                    node ->
                            node.appendAsLevel4(
                                    now,
                                    idOf(partition),
                                    Batches.inTransaction(
                                            first, now.producerId(), now.epoch(), 0)));
        }
        awaitAbort();
    }

    private void awaitAbort() {
        cluster.timeline()
                .in(
                        TIMEOUT_MS,
                        () -> {
                            if (deadlines.hasEnded(producer)) {
                                begin();
                            } else {
                                awaitAbort();
                            }
                        });
    }

    private void append(PartitionId partition, long first, int sequence) {
        var topic = cluster.metadata().newest().topic(partition.topicId());
        if (topic == null) {
            later(this::send);
            return;
        }
        var now = producer;
        int number = ++attempt;
        int leader = topic.partitions().get(partition.partition()).leader();
        int node = leader < 0 || luck.chance(0.1) ? anyNode() : leader;
        Consumer<Errors> reply =
                error -> back(() -> onAppended(number, partition, first, sequence, error));
        to(
                node,
                transactions ->
                        transactions.append(
                                name,
                                now,
                                partition,
                                Batches.inTransaction(
                                        first, now.producerId(), now.epoch(), sequence),
                                TIMEOUT_MS,
                                reply));
        cluster.timeline()
                .in(
                        luck.between(TIMEOUT_MS, 2 * TIMEOUT_MS),
                        () -> {
                            if (number == attempt) {
                                append(partition, first, sequence);
                            }
                        });
    }

    private void onAppended(
            int number, PartitionId partition, long first, int sequence, Errors error) {
        if (number != attempt) {
            return;
        }
        attempt++;
        if (error == Errors.NONE) {
            hasAcknowledgedBatch = true;
            deadlines.onAcknowledged(producer, partition);
            later(this::send);
        } else if (FATAL.contains(error)) {
            judge.gaveUp(transaction);
            begin();
        } else {
            later(() -> append(partition, first, sequence));
        }
    }

    private void end(boolean commits) {
        var now = producer;
        judge.asked(transaction, commits);
        this.<Outcome>ask(
                (node, reply) -> node.end(name, now, commits, reply),
                outcome -> {
                    switch (outcome) {
                        case Outcome.ProducerBegun(var next) -> {
                            judge.ended(transaction, commits);
                            if (commits) {
                                offsets.onCommitted(transaction);
                            }
                            goOn(next);
                        }
                        case Outcome.Refused(var error, _) when FATAL.contains(error) -> {
                            unless(
                                    error != Errors.INVALID_TXN_STATE || !hasAcknowledgedBatch,
                                    "%s cannot end its transaction, although a batch was acknowledged",
                                    name);
                            begin();
                        }
                        case null, default -> later(() -> end(commits));
                    }
                });
    }

    private void goOn(ProducerEpoch next) {
        if (offsetLuck.chance(0.2)) {
            find(_ -> next(next));
        } else {
            next(next);
        }
    }

    /// Sends a request to a random node. The callback receives null if the request times out.
    private <T> void ask(
            BiConsumer<SimTransactions, Consumer<@Nullable T>> request,
            Consumer<@Nullable T> answer) {
        int number = ++attempt;
        Consumer<@Nullable T> once =
                outcome -> {
                    if (number == attempt) {
                        attempt++;
                        answer.accept(outcome);
                    }
                };
        to(anyNode(), node -> request.accept(node, outcome -> back(() -> once.accept(outcome))));
        cluster.timeline().in(luck.between(1_200, 2_500), () -> once.accept(null));
    }

    private int anyNode() {
        return 1 + luck.below(cluster.mix().nodes());
    }

    private void to(int nodeId, Consumer<SimTransactions> request) {
        if (cluster.network().strikes(Fault.DROP, 0.03)) {
            return;
        }
        var node = cluster.node(nodeId);
        Runnable arrives =
                () ->
                        node.deliver(
                                node.life(),
                                () -> {
                                    if (node.broker() != null) {
                                        request.accept(node.broker().transactions());
                                    }
                                });
        cluster.timeline().in(cluster.network().delayMs(), arrives);
        if (cluster.network().strikes(Fault.DUPLICATE, 0.15)) {
            cluster.timeline().in(luck.between(1, 1_500), arrives);
        }
    }

    private void back(Runnable answer) {
        if (!cluster.network().strikes(Fault.DROP, 0.03)) {
            cluster.timeline().in(cluster.network().delayMs(), answer);
        }
    }

    private void later(Runnable step) {
        int number = ++attempt;
        cluster.timeline()
                .in(
                        luck.between(1, 30),
                        () -> {
                            if (number == attempt) {
                                step.run();
                            }
                        });
    }
}
