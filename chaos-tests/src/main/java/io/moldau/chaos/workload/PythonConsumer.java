package io.moldau.chaos.workload;

import io.moldau.chaos.history.MicroOp.Batch;
import io.moldau.chaos.history.MicroOp.Poll;
import io.moldau.chaos.history.MicroOp.PolledRecord;
import io.moldau.chaos.history.Operation.Stage;
import io.moldau.chaos.history.OperationValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;

/// A Python consumer that assigns itself all partitions and reads them from near the log end.
final class PythonConsumer extends PythonClientThread {
    private static final int REWIND_MAX = 1_000;
    private static final int POLL_MS = 300;

    private boolean assigned;

    PythonConsumer(WorkloadContext context, String library, String name, long seed) {
        super(context, library, name, new Random(seed));
    }

    @Override
    boolean runOperation(PythonClientProcess client) {
        assigned = assigned || assign(client);
        boolean succeeded = assigned && poll(client);
        assigned = succeeded; // A replacement client needs a new assignment.
        return succeeded;
    }

    @Override
    void onReplaced() {
        assigned = false;
    }

    private boolean assign(PythonClientProcess client) {
        var keys = LongStream.range(0, context().keys().size()).boxed().toList();
        context().history().invoke(process(), "assign", new OperationValue.Keys(keys));
        var positions =
                IntStream.range(0, context().keys().size())
                        .mapToObj(key -> {
                            var partition = context().keys().partition(key);
                            long end = context().keys().acknowledgedEnd(key);
                            return PythonClientProcess.argument(
                                    partition, Math.max(0, end - random().nextInt(REWIND_MAX)));
                        });
        var response = client.request("assign " + PythonClientProcess.joined(positions));
        boolean done = response.equals("assigned");
        var error = done ? "" : response;
        complete(done ? Stage.OK : Stage.INFO, "assign", new OperationValue.Keys(keys), error);
        return done;
    }

    private boolean poll(PythonClientProcess client) {
        var request = OperationValue.of(new Poll());
        context().history().invoke(process(), "poll", request);
        var response = client.request("poll " + POLL_MS);
        if (!response.startsWith("polled")) {
            complete(Stage.INFO, "poll", request, response);
            return false;
        }
        var batches = batches(response);
        int polled = batches.stream().mapToInt(batch -> batch.records().size()).sum();
        context().meter().onPolled(polled);
        count(polled);
        context()
                .history()
                .succeed(
                        process(),
                        "poll",
                        OperationValue.of(PollResults.polled(context().keys(), batches)));
        return true;
    }

    /// Parses a response such as `polled chaos-0:3:17=42 …`.
    private List<Batch> batches(String response) {
        var tokens = response.split(" ", -1);
        Map<TopicPartition, List<PolledRecord>> polled = new LinkedHashMap<>();
        for (int i = 1; i < tokens.length && !tokens[i].isEmpty(); i++) {
            var parts = tokens[i].split("[:=]", -1);
            var partition = new TopicPartition(parts[0], Integer.parseInt(parts[1]));
            polled.computeIfAbsent(partition, _ -> new ArrayList<>())
                    .add(new PolledRecord(Long.parseLong(parts[2]), Long.parseLong(parts[3])));
        }
        return polled.entrySet().stream()
                .map(entry -> new Batch(context().keys().key(entry.getKey()), entry.getValue()))
                .toList();
    }
}
