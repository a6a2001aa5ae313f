package io.moldau.chaos.workload;

import io.moldau.chaos.history.MicroOp;
import io.moldau.chaos.history.MicroOp.Poll;
import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.history.MicroOp.Sent;
import io.moldau.chaos.history.Operation.Stage;
import io.moldau.chaos.history.OperationAnnotations;
import io.moldau.chaos.history.OperationValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// A transactional producer paired with a `read_committed` Java consumer. Each transaction sends a
/// few records to random partitions, usually polls, waits, and usually sends more records.
///
/// The client waits inside its transactions instead of between them, so that a fault nearly always
/// finds one open. Some transactions are aborted, and in some the producer is fenced by a successor
/// before it commits.
final class TransactionalClient extends ClientThread {
    /// The number of transactional clients, which share the record rate of the run.
    static final int COUNT = 6;

    private static final int SENDS_MAX = 5;
    private static final int REWIND_MAX = 200;
    private static final double ABORT_PROBABILITY = 0.2;
    private static final double FENCE_PROBABILITY = 0.01;
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(50);
    private static final Duration RESTART_BACKOFF = Duration.ofMillis(300);

    /// At a low rate, the rest of the wait follows the transaction, which must not time out.
    private static final Duration OPEN_WAIT_MAX = Duration.ofMillis(500);

    private final WorkloadContext context;
    private final TransactionalProducer.Library library;
    private final Random random;

    TransactionalClient(
            WorkloadContext context,
            String name,
            TransactionalProducer.Library library,
            long seed) {
        super(name);
        this.context = context;
        this.library = library;
        this.random = new Random(seed);
        start(this::run);
    }

    /// Returns the group without members whose offsets a client commits in its transactions.
    static String groupOf(String name) {
        return "chaos-" + name;
    }

    private void run() {
        while (!isStopping()) {
            var producer = initializedProducer(library);
            if (producer != null) {
                var consumer = context.newConsumer(name());
                try (producer) {
                    runTransactions(producer, consumer);
                } finally {
                    consumer.close(CloseOptions.timeout(Duration.ZERO));
                }
            }
            Threads.pause(RESTART_BACKOFF);
        }
    }

    /// Returns null if the producer could not be initialized.
    private @Nullable TransactionalProducer initializedProducer(TransactionalProducer.Library of) {
        TransactionalProducer producer = null;
        try {
            producer = new TransactionalProducer(context, name(), of);
            producer.init();
            return producer;
        } catch (KafkaException _) {
            if (producer != null) {
                producer.close();
            }
            return null;
        }
    }

    /// Runs transactions until the client crashes, is fenced or gets a fatal error, or the run
    /// ends.
    private void runTransactions(
            TransactionalProducer producer, KafkaConsumer<byte[], byte[]> consumer) {
        int process = context.history().newProcess();
        var partitions = context.keys().partitions();
        context.assignNearEnd(consumer, process, partitions, () -> random.nextInt(REWIND_MAX));
        boolean usable = true;
        while (usable && shouldContinue()) {
            var sends = newSends();
            var wait =
                    Duration.ofSeconds((long) sends.size() * COUNT)
                            .dividedBy(context.config().recordsPerSecond());
            var openWait = wait.compareTo(OPEN_WAIT_MAX) < 0 ? wait : OPEN_WAIT_MAX;
            usable =
                    new Transaction(producer, consumer, process, sends).run(openWait)
                            && producer.mayBeginAnother();
            Threads.pause(wait.minus(openWait));
        }
        if (consumeCrashRequest() && usable) {
            context.history().crash(process, OperationAnnotations.NONE);
        }
    }

    /// Half of the later records go to the partition of the first one. A producer adds a partition
    /// only once, so these records depend on the transaction still being open.
    private List<Send> newSends() {
        var sends = new ArrayList<Send>();
        int count = 1 + random.nextInt(SENDS_MAX);
        for (int i = 0; i < count; i++) {
            int key =
                    i > 0 && random.nextBoolean()
                            ? (int) sends.getFirst().key()
                            : random.nextInt(context.keys().size());
            sends.add(new Send(key, context.keys().newValue(key)));
        }
        return sends;
    }

    /// Initializes another producer with the same transactional id, which fences the current one.
    private boolean fenceWithSuccessor() {
        try (var successor = initializedProducer(JavaProducerDriver::current)) {
            return successor != null;
        }
    }

    /// One transaction, which is one operation of the history. Whatever its outcome, its completion
    /// has the offsets that were acknowledged and the records that were polled.
    private final class Transaction {
        private final TransactionalProducer producer;
        private final KafkaConsumer<byte[], byte[]> consumer;
        private final int process;
        private final List<Send> sends;
        private final int sendsBeforePoll;
        private final boolean polls = random.nextInt(4) > 0;
        private final Map<Send, Long> offsets = new HashMap<>();
        private @Nullable ConsumerRecords<byte[], byte[]> polled;
        private OperationAnnotations annotations = OperationAnnotations.NONE;

        private Transaction(
                TransactionalProducer producer,
                KafkaConsumer<byte[], byte[]> consumer,
                int process,
                List<Send> sends) {
            this.producer = producer;
            this.consumer = consumer;
            this.process = process;
            this.sends = sends;
            this.sendsBeforePoll = 1 + random.nextInt(Math.max(1, sends.size() - 1));
        }

        /// @return true if the producer and its process number may be used again
        private boolean run(Duration wait) {
            context.meter().onSent(sends.size());
            long startNanos = context.history().invoke(process, "txn", value());
            try {
                producer.begin();
                producer.send(sends.subList(0, sendsBeforePoll), offsets::put);
                if (polls) {
                    polled = consumer.poll(POLL_TIMEOUT);
                    context.meter().onPolled(polled.count());
                }
                Threads.pause(wait);
                context.coordinators().gate().passInTransaction(name());
                if (sendsBeforePoll < sends.size()) {
                    producer.send(sends.subList(sendsBeforePoll, sends.size()), offsets::put);
                }
                if (context.config().offsetsInTransactions()) {
                    sendOffsets();
                }
            } catch (KafkaException failure) {
                return abort(failure.toString());
            }
            if (random.nextDouble() < ABORT_PROBABILITY) {
                return abort("aborted by the workload");
            }
            boolean fenced = random.nextDouble() < FENCE_PROBABILITY && fenceWithSuccessor();
            return commit(startNanos + wait.toNanos(), fenced);
        }

        /// Returns the sends and the poll in the order of their calls, with the results so far.
        private OperationValue value() {
            var microOps = new ArrayList<MicroOp>();
            for (var send : sends) {
                var offset = offsets.get(send);
                microOps.add(offset == null ? send : new Sent(send.key(), send.value(), offset));
            }
            if (polls) {
                microOps.add(
                        sendsBeforePoll,
                        polled == null ? new Poll() : PollResults.polled(context.keys(), polled));
            }
            return new OperationValue.MicroOps(microOps);
        }

        /// Adds the offsets after the transaction's records to it, so that they reveal whether it
        /// has committed.
        @SuppressWarnings("removal") // Only this constructor describes a group without a consumer.
        private void sendOffsets() {
            var positions = new HashMap<TopicPartition, OffsetAndMetadata>();
            for (var send : sends) {
                positions.put(
                        context.keys().partition((int) send.key()),
                        new OffsetAndMetadata(offsets.get(send) + 1));
            }
            var group = groupOf(name());
            producer.sendOffsets(positions, new ConsumerGroupMetadata(group));
            var commits = new ArrayList<OperationAnnotations.Commit>();
            positions.forEach((partition, next) ->
                    commits.add(
                            new OperationAnnotations.Commit(
                                    context.keys().key(partition), next.offset())));
            annotations = new OperationAnnotations(group, List.of(), commits, "");
        }

        /// Aborts the transaction. It is recorded as failed even if the abort fails, because no
        /// commit was requested.
        private boolean abort(String reason) {
            boolean aborted = true;
            try {
                producer.abort();
            } catch (KafkaException _) {
                aborted = false;
            }
            context.meter().onFailed();
            complete(Stage.FAIL, reason);
            if (aborted && polls) {
                rewindOrSkip();
            }
            return aborted;
        }

        /// After an abort, the consumer either reads the polled records again, as an application
        /// does, or continues after them, which the history must declare.
        private void rewindOrSkip() {
            var records = polled;
            if (records != null && random.nextBoolean()) {
                for (var partition : records.partitions()) {
                    consumer.seek(partition, records.records(partition).getFirst().offset());
                }
            } else {
                context.history().resetPositions(process);
            }
        }

        /// @param startNanos the time from which the latency counts
        /// @param fenced true if a successor has fenced the producer, in which case the commit must
        ///   fail
        private boolean commit(long startNanos, boolean fenced) {
            try {
                producer.commit();
            } catch (KafkaException failure) {
                if (fenced) {
                    context.meter().onFailed();
                } else {
                    context.meter().onUnknown();
                }
                complete(fenced ? Stage.FAIL : Stage.INFO, failure.toString());
                return false;
            }
            offsets.forEach((send, offset) -> {
                context.keys().onAcknowledged((int) send.key(), offset);
                context.meter().onAcknowledged(context.clock().nanos() - startNanos);
            });
            complete(Stage.OK, "");
            return true;
        }

        private void complete(Stage type, String error) {
            context.history().complete(process, type, "txn", value(), annotations.withError(error));
        }
    }
}
