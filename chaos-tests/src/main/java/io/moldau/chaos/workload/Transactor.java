package io.moldau.chaos.workload;

import io.moldau.chaos.history.Mop;
import io.moldau.chaos.history.Mop.Poll;
import io.moldau.chaos.history.Mop.Send;
import io.moldau.chaos.history.Mop.Sent;
import io.moldau.chaos.history.Notes;
import io.moldau.chaos.history.Operation.Stage;
import io.moldau.chaos.history.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// A transactional producer paired with a `read_committed` consumer. Each transaction sends a few
/// records to random partitions and usually includes a poll.
///
/// Some transactions are aborted, and in some the producer is fenced by a successor before it
/// commits.
final class Transactor extends ClientThread {
    /// The number of transactional clients, which share the record rate of the run.
    static final int COUNT = 4;

    private static final int SENDS_MAX = 5;
    private static final int BACK_MAX = 200;
    private static final double ABORTS = 0.1;
    private static final double SUCCESSORS = 0.03;
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration AGAIN = Duration.ofMillis(300);

    private final Scene scene;
    private final Random random;

    /// A record of the current transaction, and the result of its send.
    private record Sending(Send send, Future<RecordMetadata> answer) {}

    Transactor(Scene scene, String name, long seed) {
        super(name);
        this.scene = scene;
        this.random = new Random(seed);
        start(this::run);
    }

    private void run() {
        while (!isStopping()) {
            var producer = newProducer();
            var consumer = newConsumer();
            try {
                live(producer, consumer);
            } finally {
                // Close as if the process had been killed; the broker must abort an open
                // transaction.
                producer.close(Duration.ZERO);
                consumer.close(CloseOptions.timeout(Duration.ZERO));
            }
            Threads.pause(AGAIN);
        }
    }

    private KafkaProducer<byte[], byte[]> newProducer() {
        var settings = ClientSettings.transactional(scene.plan(), name());
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private KafkaConsumer<byte[], byte[]> newConsumer() {
        return new KafkaConsumer<>(
                ClientSettings.consumer(scene.plan(), name()),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
    }

    /// Runs transactions until the client crashes, is fenced or gets a fatal error, or the run
    /// ends.
    private void live(
            KafkaProducer<byte[], byte[]> producer, KafkaConsumer<byte[], byte[]> consumer) {
        try {
            producer.initTransactions();
        } catch (KafkaException _) {
            return; // No operation has started; a new producer retries.
        }
        int process = scene.history().newProcess();
        assign(consumer, process);
        boolean goesOn = true;
        while (goesOn && goesOn()) {
            var sends = newSends();
            goesOn = transact(sends, producer, consumer, process);
            Threads.pause(
                    Duration.ofSeconds((long) sends.size() * COUNT)
                            .dividedBy(scene.plan().recordsPerSecond()));
        }
        if (takeCrash() && goesOn) {
            scene.history().crash(process, Notes.NONE);
        }
    }

    private void assign(KafkaConsumer<byte[], byte[]> consumer, int process) {
        var partitions = scene.keys().partitions();
        var value = new Value.Keys(scene.keys().keysOf(partitions));
        scene.history().invoke(process, "assign", value);
        consumer.assign(partitions);
        for (var partition : partitions) {
            long end = scene.keys().acknowledgedEnd(scene.keys().key(partition));
            consumer.seek(partition, Math.max(0, end - random.nextInt(BACK_MAX)));
        }
        scene.history().complete(process, Stage.OK, "assign", value, Notes.NONE);
    }

    /// @return true if the producer and its process number may be used again
    private boolean transact(
            List<Send> sends,
            KafkaProducer<byte[], byte[]> producer,
            KafkaConsumer<byte[], byte[]> consumer,
            int process) {
        var asked = new ArrayList<Mop>(sends);
        boolean polls = random.nextInt(4) > 0;
        if (polls) {
            asked.add(new Poll());
        }
        scene.meter().onSent(sends.size());
        long beganNanos = scene.history().invoke(process, "txn", new Value.Mops(asked));
        var sendings = new ArrayList<Sending>();
        var got = new ArrayList<Mop>();
        try {
            producer.beginTransaction();
            for (var send : sends) {
                sendings.add(new Sending(send, producer.send(recordOf(send))));
            }
            if (polls) {
                got.addAll(poll(consumer));
            }
            for (var sending : sendings) {
                sending.answer().get();
            }
        } catch (KafkaException | ExecutionException failure) {
            return giveUp(producer, process, asked, failure);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return giveUp(producer, process, asked, stopped);
        }
        if (random.nextDouble() < ABORTS) {
            return giveUp(producer, process, asked, null);
        }
        boolean succeeded = random.nextDouble() < SUCCESSORS && comeAgain();
        return commit(producer, process, sendings, got, beganNanos, succeeded);
    }

    private List<Send> newSends() {
        var sends = new ArrayList<Send>();
        int count = 1 + random.nextInt(SENDS_MAX);
        for (int i = 0; i < count; i++) {
            int key = random.nextInt(scene.keys().size());
            sends.add(new Send(key, scene.keys().newValue(key)));
        }
        return sends;
    }

    private ProducerRecord<byte[], byte[]> recordOf(Send send) {
        var partition = scene.keys().partition((int) send.key());
        return new ProducerRecord<>(
                partition.topic(), partition.partition(), null, KeySpace.bytesOf(send.value()));
    }

    private List<Mop> poll(KafkaConsumer<byte[], byte[]> consumer) {
        var records = consumer.poll(POLL);
        scene.meter().onPolled(records.count());
        return ((Value.Mops) PollStep.valueOf(scene.keys(), records)).mops();
    }

    /// Aborts the transaction. It is recorded as failed even if the abort fails, because no commit
    /// was requested.
    private boolean giveUp(
            KafkaProducer<byte[], byte[]> producer, int process, List<Mop> asked, Exception why) {
        boolean aborted = true;
        try {
            producer.abortTransaction();
        } catch (KafkaException _) {
            aborted = false;
        }
        scene.meter().onFailed();
        var notes = why == null ? Notes.ofError("aborted by the workload") : Notes.ofError(why.toString());
        scene.history().complete(process, Stage.FAIL, "txn", new Value.Mops(asked), notes);
        return aborted;
    }

    /// Initializes another producer with the same transactional id, which fences this one just
    /// before it commits.
    private boolean comeAgain() {
        try (var successor = newProducer()) {
            successor.initTransactions();
            return true;
        } catch (KafkaException _) {
            return false;
        }
    }

    /// @param succeeded true if a successor has fenced the producer, in which case the commit must
    ///     fail
    private boolean commit(
            KafkaProducer<byte[], byte[]> producer,
            int process,
            List<Sending> sendings,
            List<Mop> got,
            long beganNanos,
            boolean succeeded) {
        var done = new ArrayList<Mop>();
        for (var sending : sendings) {
            var send = sending.send();
            done.add(new Sent(send.key(), send.value(), sending.answer().resultNow().offset()));
        }
        try {
            producer.commitTransaction();
        } catch (KafkaException failure) {
            var end = succeeded ? Stage.FAIL : Stage.INFO;
            scene.meter().onUnknown();
            scene.history()
                    .complete(
                            process,
                            end,
                            "txn",
                            new Value.Mops(done),
                            Notes.ofError(failure.toString()));
            return false;
        }
        for (var mop : done) {
            if (mop instanceof Sent(var key, _, var offset)) {
                scene.keys().onAcknowledged((int) key, offset);
                scene.meter().onAcknowledged(scene.clock().nanos() - beganNanos);
            }
        }
        done.addAll(got);
        scene.history().complete(process, Stage.OK, "txn", new Value.Mops(done), Notes.NONE);
        return true;
    }
}
