package io.moldau.chaos.workload;

import io.moldau.chaos.history.MicroOp;
import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.history.MicroOp.Sent;
import io.moldau.chaos.history.Operation.Stage;
import io.moldau.chaos.history.OperationValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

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
        var sends =
                Stream.generate(() -> new Send(key, context().keys().newValue(key)))
                        .limit(1 + random().nextInt(RECORDS_MAX))
                        .toList();
        context().meter().onSent(sends.size());
        var request = new OperationValue.MicroOps(List.<MicroOp>copyOf(sends));
        long startNanos = context().history().invoke(process(), "send", request);
        return completeSend(sends, startNanos, client.send(context().keys(), sends));
    }

    /// Records the completion of a send.
    ///
    /// @return true if the process number may be used again
    private boolean completeSend(
            List<Send> sends, long startNanos, PythonClientProcess.SendResponse response) {
        var microOps = new ArrayList<MicroOp>();
        for (var send : sends) {
            var offset = response.offsets().get(send);
            if (offset != null) {
                microOps.add(acknowledged((int) send.key(), send.value(), offset, startNanos));
            } else if (response.rejected().contains(send)) {
                context().meter().onFailed();
                microOps.add(send);
            } else {
                context().meter().onUnknown();
                microOps.add(send);
            }
        }
        count(response.offsets().size());
        var type =
                response.rejected().size() == sends.size()
                        ? Stage.FAIL
                        : response.offsets().size() == sends.size() ? Stage.OK : Stage.INFO;
        complete(type, "send", new OperationValue.MicroOps(microOps), response.error());
        return type != Stage.INFO;
    }

    private MicroOp acknowledged(int key, long value, long offset, long startNanos) {
        context().keys().onAcknowledged(key, offset);
        context().meter().onAcknowledged(context().clock().nanos() - startNanos);
        return new Sent(key, value, offset);
    }
}
