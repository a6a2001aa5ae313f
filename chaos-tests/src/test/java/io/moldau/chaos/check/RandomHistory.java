package io.moldau.chaos.check;

import io.moldau.chaos.history.HistoryFormat;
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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/// Generates the history of concurrent clients of a model broker that has two partitions and
/// occasionally shows the given defects. It ends with a read of all records.
final class RandomHistory {
    private static final int CLIENTS = 3;
    private static final List<Long> KEYS = List.of(0L, 1L);

    /// The value of an entry that no consumer receives.
    private static final long MARKER = 0;

    enum Defect {
        WRONG_OFFSET,
        LOST_RECORD,
        DUPLICATED_RECORD,
        REORDERED_RECORDS,
        CORRUPT_RECORD,
        READ_BEFORE_COMMIT,
        COMMIT_AFTER_FAILURE,
        PARTIAL_COMMIT,
        WRONG_POSITION,
        NO_REWIND_AFTER_FAILURE,
        SEEK_IN_ASSIGN
    }

    private enum State {
        OPEN,
        COMMITTED,
        ABORTED
    }

    private static final class Entry {
        private final long value;
        private State state;

        private Entry(long value, State state) {
            this.value = value;
            this.state = state;
        }
    }

    private final Random random;
    private final HistoryFormat format;
    private final Set<Defect> defects;
    private final int defectPercent;
    private final List<Operation> history = new ArrayList<>();
    private final List<List<Entry>> logs = List.of(new ArrayList<>(), new ArrayList<>());
    private int nextProcess;
    private long nextValue = 1;

    private RandomHistory(long seed, HistoryFormat format, Set<Defect> defects) {
        random = new Random(seed);
        this.format = format;
        this.defects = defects;
        defectPercent = 1 + random.nextInt(random.nextBoolean() ? 20 : 100);
    }

    static List<Operation> of(long seed, int steps, HistoryFormat format, Set<Defect> defects) {
        return new RandomHistory(seed, format, defects).generate(steps);
    }

    private List<Operation> generate(int steps) {
        var clients = new ArrayList<Client>();
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(new Client());
        }
        var running = clients.getFirst();
        for (int i = 0; i < steps; i++) {
            // A client runs several steps at once, so that whole operations fit inside others.
            if (random.nextInt(5) == 0) {
                running = clients.get(random.nextInt(CLIENTS));
            }
            running.step();
        }
        clients.forEach(Client::finishOperation);
        new Client().readAll();
        return history;
    }

    private boolean shows(Defect defect) {
        return defects.contains(defect) && random.nextInt(100) < defectPercent;
    }

    private final class Client {
        /// What remains of the operation in flight.
        private final Deque<Runnable> steps = new ArrayDeque<>();

        private int process;

        /// The next offset of each assigned key.
        private Map<Long, Integer> positions;

        private Client() {
            restart();
        }

        private void restart() {
            process = nextProcess++;
            positions = new TreeMap<>();
            KEYS.forEach(key -> positions.put(key, 0));
        }

        private void step() {
            if (!steps.isEmpty()) {
                steps.pop().run();
            } else if (random.nextInt(8) == 0) {
                assign(KEYS.stream().filter(_ -> random.nextInt(4) > 0).toList());
            } else {
                invoke(List.of("send", "poll", "txn", "txn").get(random.nextInt(4)));
            }
        }

        private void finishOperation() {
            while (!steps.isEmpty()) {
                steps.pop().run();
            }
        }

        private void assign(List<Long> keys) {
            positions.keySet().retainAll(keys);
            for (long key : keys) {
                if (!positions.containsKey(key) || shows(Defect.SEEK_IN_ASSIGN)) {
                    positions.put(key, random.nextInt(logs.get((int) key).size() + 1));
                }
            }
            add(Stage.INVOKE, "assign", new OperationValue.Keys(keys));
            add(Stage.OK, "assign", new OperationValue.Keys(keys));
        }

        private void invoke(String f) {
            var requested = new ArrayList<MicroOp>();
            for (int i = random.nextInt(4); i >= 0; i--) {
                boolean sends = f.equals("txn") ? random.nextBoolean() : f.equals("send");
                requested.add(
                        sends ? new Send(random.nextInt(KEYS.size()), nextValue++) : new Poll());
            }
            add(Stage.INVOKE, f, new OperationValue.MicroOps(requested));
            int draw = random.nextInt(5);
            var outcome = draw == 0 ? Stage.FAIL : draw == 1 ? Stage.INFO : Stage.OK;
            boolean transactional = !f.equals("send") || format.hasTransactionalSends();
            var state =
                    transactional
                            ? State.OPEN
                            : outcome == Stage.FAIL ? State.ABORTED : State.COMMITTED;
            var initialPositions = new TreeMap<>(positions);
            var results = new ArrayList<MicroOp>();
            var entries = new ArrayList<Entry>();
            for (var microOp : requested) {
                steps.add(() ->
                        results.add(
                                microOp instanceof Send send
                                        ? append(send, state, entries)
                                        : poll(random.nextInt(5))));
            }
            if (transactional || outcome == Stage.FAIL) {
                steps.add(() -> endTransaction(outcome, entries));
            }
            steps.add(() -> {
                add(outcome, f, new OperationValue.MicroOps(results));
                if (outcome == Stage.INFO) {
                    restart();
                } else if (outcome == Stage.FAIL && !shows(Defect.NO_REWIND_AFTER_FAILURE)) {
                    positions = initialPositions;
                }
            });
        }

        private Polled poll(int recordsMax) {
            var batches = new ArrayList<Batch>();
            positions.replaceAll((key, position) -> {
                var log = logs.get(key.intValue());
                int offset =
                        shows(Defect.WRONG_POSITION) ? random.nextInt(log.size() + 1) : position;
                var records = new ArrayList<PolledRecord>();
                for (; offset < log.size() && records.size() < recordsMax; offset++) {
                    var entry = log.get(offset);
                    if (entry.state == State.OPEN) {
                        break;
                    }
                    if (entry.state != State.ABORTED) {
                        long value = shows(Defect.CORRUPT_RECORD) ? -nextValue++ : entry.value;
                        records.add(new PolledRecord(offset, value));
                    }
                }
                if (!records.isEmpty()) {
                    batches.add(new Batch(key, records));
                }
                return offset;
            });
            return new Polled(batches);
        }

        private void readAll() {
            add(Stage.INVOKE, "poll", OperationValue.of(new Poll()));
            add(Stage.OK, "poll", OperationValue.of(poll(Integer.MAX_VALUE)));
        }

        private void add(Stage type, String f, OperationValue value) {
            int index = history.size();
            history.add(
                    new Operation(
                            index, index, process, type, f, value, OperationAnnotations.NONE));
        }
    }

    /// @return the send as the producer reports it, sometimes without its offset
    private MicroOp append(Send send, State state, List<Entry> entries) {
        var log = logs.get((int) send.key());
        var entry =
                new Entry(send.value(), shows(Defect.READ_BEFORE_COMMIT) ? State.COMMITTED : state);
        entries.add(entry);
        int offset = log.size();
        if (shows(Defect.REORDERED_RECORDS) && offset > 1 && log.get(offset - 2).value == MARKER) {
            offset -= 2;
            log.set(offset, entry);
        } else if (!shows(Defect.LOST_RECORD)) {
            if (random.nextInt(3) == 0) {
                log.add(new Entry(MARKER, State.ABORTED));
                offset++;
            }
            log.add(entry);
        }
        if (shows(Defect.DUPLICATED_RECORD)) {
            log.add(entry);
        }
        if (shows(Defect.WRONG_OFFSET)) {
            offset = random.nextInt(log.size() + 1);
        }
        return random.nextInt(6) == 0 ? send : new Sent(send.key(), send.value(), offset);
    }

    private void endTransaction(Stage outcome, List<Entry> entries) {
        boolean commits =
                switch (outcome) {
                    case FAIL -> shows(Defect.COMMIT_AFTER_FAILURE);
                    case INFO -> random.nextInt(3) > 0;
                    case OK, INVOKE -> true;
                };
        for (var entry : entries) {
            entry.state =
                    commits && !shows(Defect.PARTIAL_COMMIT) ? State.COMMITTED : State.ABORTED;
        }
    }
}
