package io.moldau.chaos.workload;

import io.moldau.chaos.history.MicroOp;
import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.history.MicroOp.Sent;
import io.moldau.chaos.history.Operation.Stage;
import io.moldau.chaos.history.OperationValue;
import java.util.ArrayList;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;

/// A Python producer that runs one operation at a time, at a few records per second.
final class PythonProducer extends PythonClientThread {
    private static final int RECORDS_MAX = 5;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    PythonProducer(WorkloadContext context, String library, String name, long seed) {
        super(context, library, name, new Random(seed));
    }

    @Override
    boolean runOperation(PythonClientProcess client) {
        LockSupport.parkNanos(PAUSE_NANOS);
        int key = random().nextInt(context().keys().size());
        var values =
                LongStream.generate(() -> context().keys().newValue(key))
                        .limit(1 + random().nextInt(RECORDS_MAX))
                        .toArray();
        var sends = new ArrayList<MicroOp>();
        LongStream.of(values).forEach(value -> sends.add(new Send(key, value)));
        context().meter().onSent(values.length);
        long startNanos =
                context().history().invoke(process(), "send", new OperationValue.MicroOps(sends));
        var partition = context().keys().partition(key);
        var response =
                client.request(
                        "send %s %s %s"
                                .formatted(
                                        partition.topic(),
                                        partition.partition(),
                                        PythonClientProcess.joined(LongStream.of(values).boxed())));
        return completeSend(key, values, startNanos, response);
    }

    /// Records the completion of a send.
    ///
    /// @return true if the process number may be used again
    private boolean completeSend(int key, long[] values, long startNanos, String response) {
        var parts = response.split(" # ", 2);
        var tokens = parts[0].split(" ", -1);
        boolean validResponse = tokens[0].equals("sent") && tokens.length == values.length + 1;
        var microOps = new ArrayList<MicroOp>();
        int known = 0;
        int rejected = 0;
        for (int i = 0; i < values.length; i++) {
            var token = validResponse ? tokens[i + 1] : "-";
            if (token.equals("!")) {
                rejected++;
                context().meter().onFailed();
                microOps.add(new Send(key, values[i]));
            } else if (token.equals("-")) {
                context().meter().onUnknown();
                microOps.add(new Send(key, values[i]));
            } else {
                known++;
                microOps.add(acknowledged(key, values[i], Long.parseLong(token), startNanos));
            }
        }
        var type =
                rejected == values.length
                        ? Stage.FAIL
                        : known == values.length ? Stage.OK : Stage.INFO;
        var error = parts.length == 2 ? parts[1] : validResponse ? "" : response;
        complete(type, "send", new OperationValue.MicroOps(microOps), error);
        return type != Stage.INFO;
    }

    private MicroOp acknowledged(int key, long value, long offset, long startNanos) {
        context().keys().onAcknowledged(key, offset);
        context().meter().onAcknowledged(context().clock().nanos() - startNanos);
        return new Sent(key, value, offset);
    }
}
