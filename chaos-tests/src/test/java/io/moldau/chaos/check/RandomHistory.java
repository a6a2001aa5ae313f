package io.moldau.chaos.check;

import io.moldau.chaos.history.MicroOp;
import io.moldau.chaos.history.MicroOp.Batch;
import io.moldau.chaos.history.MicroOp.Poll;
import io.moldau.chaos.history.MicroOp.Polled;
import io.moldau.chaos.history.MicroOp.PolledRecord;
import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.history.MicroOp.Sent;
import io.moldau.chaos.history.Operation;
import io.moldau.chaos.history.Operation.Stage;
import io.moldau.chaos.history.OperationAnnotations;
import io.moldau.chaos.history.OperationValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/// Generates the history of clients of a model broker that has two partitions and occasionally
/// violates its guarantees.
final class RandomHistory {
    private static final int PROCESSES = 3;
    private static final int KEYS = 2;

    private final Random random;
    private final int errorPercent;
    private final List<Operation> history = new ArrayList<>();
    private final List<List<Long>> logs = List.of(new ArrayList<>(), new ArrayList<>());
    private final Map<String, Integer> positions = new HashMap<>();
    private final int[] processNumbers = {0, 1, 2};
    private int nextProcessNumber = PROCESSES;
    private long nextValue;

    private RandomHistory(long seed) {
        random = new Random(seed);
        errorPercent = random.nextInt(30); // 0 gives a correct broker.
    }

    static List<Operation> of(long seed, int operations) {
        var history = new RandomHistory(seed);
        for (int i = 0; i < operations; i++) {
            int client = history.random.nextInt(PROCESSES);
            if (history.random.nextBoolean()) {
                history.send(client);
            } else {
                history.poll(client);
            }
        }
        return history.history;
    }

    private boolean misbehaves() {
        return random.nextInt(100) < errorPercent;
    }

    private void send(int client) {
        int key = random.nextInt(KEYS);
        var sends = new ArrayList<MicroOp>();
        for (int i = 0; i <= random.nextInt(3); i++) {
            sends.add(new Send(key, nextValue++));
        }
        add(client, Stage.INVOKE, "send", sends);
        int outcome = random.nextInt(10);
        if (outcome == 0) {
            if (misbehaves()) {
                append(key, sends);
            }
            add(client, Stage.FAIL, "send", sends);
        } else if (outcome == 1) {
            if (random.nextBoolean()) {
                append(key, sends);
            }
            add(client, Stage.INFO, "send", sends);
            processNumbers[client] = nextProcessNumber++;
        } else {
            add(client, Stage.OK, "send", append(key, sends));
        }
    }

    private List<MicroOp> append(int key, List<MicroOp> sends) {
        var log = logs.get(key);
        var sent = new ArrayList<MicroOp>();
        for (var microOp : sends) {
            long value = ((Send) microOp).value();
            long offset = misbehaves() && !log.isEmpty() ? random.nextInt(log.size()) : log.size();
            sent.add(new Sent(key, value, offset));
            if (!misbehaves()) {
                log.add(value);
            }
            if (misbehaves()) {
                log.add(value);
            }
        }
        return sent;
    }

    private void poll(int client) {
        add(client, Stage.INVOKE, "poll", List.of(new Poll()));
        var batches = new ArrayList<Batch>();
        for (int key = 0; key < KEYS; key++) {
            var log = logs.get(key);
            int position = positions.getOrDefault(processNumbers[client] + "/" + key, 0);
            if (misbehaves() && !log.isEmpty()) {
                position = random.nextInt(log.size());
            }
            var records = new ArrayList<PolledRecord>();
            for (int i = 0; i < 3 && position < log.size(); i++, position++) {
                records.add(
                        new PolledRecord(
                                position, misbehaves() ? -nextValue++ : log.get(position)));
            }
            positions.put(processNumbers[client] + "/" + key, position);
            batches.add(new Batch(key, records));
        }
        add(client, Stage.OK, "poll", List.of(new Polled(batches)));
    }

    private void add(int client, Stage type, String f, List<MicroOp> microOps) {
        history.add(
                new Operation(
                        history.size(),
                        history.size(),
                        processNumbers[client],
                        type,
                        f,
                        new OperationValue.MicroOps(microOps),
                        OperationAnnotations.NONE));
    }
}
