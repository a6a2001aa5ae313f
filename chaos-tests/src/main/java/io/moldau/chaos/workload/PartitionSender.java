package io.moldau.chaos.workload;

import io.moldau.chaos.history.MicroOp;
import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.history.MicroOp.Sent;
import io.moldau.chaos.history.Operation.Stage;
import io.moldau.chaos.history.OperationAnnotations;
import io.moldau.chaos.history.OperationValue;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.jspecify.annotations.Nullable;

/// Sends the records of one producer to one key, one operation at a time. Each instance has its own
/// process number, so an unavailable partition does not block sends to other partitions.
///
/// The application thread starts an operation, and the producer's network thread completes it. Only
/// one of them accesses the operation at a time.
final class PartitionSender {
    private static final long NO_OFFSET = -1;

    private final WorkloadContext context;
    private final int key;
    private int process;
    private volatile boolean busy;
    private volatile @Nullable Thread sendingThread;

    /// The state of the operation in flight.
    private long[] values = {};

    private long[] offsets = {};
    private boolean[] rejected = {};
    private long startNanos;
    private int pending;
    private String error = "";

    PartitionSender(WorkloadContext context, int key) {
        this.context = context;
        this.key = key;
        this.process = context.history().newProcess();
    }

    boolean isBusy() {
        return busy;
    }

    /// Sends `count` new values.
    void send(Producer<byte[], byte[]> producer, int count) {
        begin(count);
        for (int i = 0; i < count; i++) {
            sendRecord(producer, i);
        }
        countDown(); // Releases the extra count, which keeps callbacks from completing too early.
    }

    private synchronized void begin(int count) {
        busy = true;
        values = new long[count];
        offsets = new long[count];
        rejected = new boolean[count];
        error = "";
        pending = count + 1;
        var microOps = new ArrayList<MicroOp>(count);
        for (int i = 0; i < count; i++) {
            values[i] = context.keys().newValue(key);
            offsets[i] = NO_OFFSET;
            microOps.add(new Send(key, values[i]));
        }
        context.meter().onSent(count);
        startNanos =
                context.history().invoke(process, "send", new OperationValue.MicroOps(microOps));
    }

    private void sendRecord(Producer<byte[], byte[]> producer, int index) {
        var record = context.keys().recordOf(key, values[index]);
        sendingThread = Thread.currentThread();
        try {
            var _ =
                    producer.send(
                            record,
                            (metadata, failure) ->
                                    onCompletion(index, metadata, failure, isInsideSend()));
        } catch (RuntimeException e) {
            onCompletion(index, null, e, true);
        } finally {
            sendingThread = null;
        }
    }

    /// Returns true during `send` on the calling thread. A record that fails there was never
    /// transmitted.
    private boolean isInsideSend() {
        return Thread.currentThread().equals(sendingThread);
    }

    private synchronized void onCompletion(
            int index, @Nullable RecordMetadata metadata, Exception failure, boolean neverSent) {
        if (failure == null && metadata.hasOffset()) {
            offsets[index] = metadata.offset();
            context.keys().onAcknowledged(key, metadata.offset());
            context.meter().onAcknowledged(context.clock().nanos() - startNanos);
        } else if (failure != null) {
            rejected[index] = neverSent;
            error = failure.getClass().getSimpleName() + ": " + failure.getMessage();
            if (neverSent) {
                context.meter().onFailed();
            } else {
                context.meter().onUnknown();
            }
        }
        countDown();
    }

    private synchronized void countDown() {
        if (--pending > 0) {
            return;
        }
        var type = outcome();
        var value = new OperationValue.MicroOps(microOps(type));
        context.history().complete(process, type, "send", value, error);
        if (type == Stage.INFO) {
            process = context.history().newProcess();
        }
        busy = false;
    }

    private Stage outcome() {
        int known = 0;
        int failed = 0;
        for (int i = 0; i < values.length; i++) {
            known += offsets[i] != NO_OFFSET ? 1 : 0;
            failed += rejected[i] ? 1 : 0;
        }
        if (failed == values.length) {
            return Stage.FAIL;
        }
        return known == values.length ? Stage.OK : Stage.INFO;
    }

    private List<MicroOp> microOps(Stage type) {
        var microOps = new ArrayList<MicroOp>(values.length);
        for (int i = 0; i < values.length; i++) {
            microOps.add(
                    type == Stage.FAIL || offsets[i] == NO_OFFSET
                            ? new Send(key, values[i])
                            : new Sent(key, values[i], offsets[i]));
        }
        return microOps;
    }

    /// Records a client crash and switches to a new process number. Must not be called while an
    /// operation is in flight.
    synchronized void crash() {
        context.history().crash(process, OperationAnnotations.NONE);
        process = context.history().newProcess();
    }
}
