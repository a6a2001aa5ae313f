package io.moldau.chaos.check;

import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.history.HistoryFormat;
import io.moldau.chaos.history.MicroOp.Polled;
import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.history.MicroOp.Sent;
import io.moldau.chaos.history.Operation;
import io.moldau.chaos.history.Operation.Stage;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// A reference checker that compares all pairs of records, and finds cycles in the transitive
/// closure of all events. The index of an operation must be its position in the history.
final class NaiveHistoryChecker {
    private static final long NO_OFFSET = -1;

    private final List<Operation> history;
    private final HistoryFormat format;

    /// The records of all completions, in the order of the history.
    private final List<Observation> sent = new ArrayList<>();

    private final List<Observation> polled = new ArrayList<>();

    /// The observations that prove an offset. Of several, the first is the offset of a record.
    private final List<Observation> located = new ArrayList<>();

    private final Set<Kind> kinds = EnumSet.noneOf(Kind.class);

    /// A record as one operation observed it.
    private record Observation(Operation op, long key, long value, long offset) {
        private boolean isSameRecord(Observation other) {
            return key == other.key && value == other.value;
        }

        private boolean isSameOffset(Observation other) {
            return key == other.key && offset == other.offset;
        }

        private boolean isSameProcessAndKey(Observation other) {
            return op.process() == other.op.process() && key == other.key;
        }

        private boolean isSameOperation(Observation other) {
            return op.index() == other.op.index();
        }

        private boolean succeeded() {
            return op.type() == Stage.OK;
        }
    }

    private NaiveHistoryChecker(List<Operation> history, HistoryFormat format) {
        this.history = history;
        this.format = format;
    }

    static Set<Kind> check(List<Operation> history, HistoryFormat format) {
        var checker = new NaiveHistoryChecker(history, format);
        history.stream().filter(op -> op.type() != Stage.INVOKE).forEach(checker::collect);
        checker.locate();
        checker.checkOffsets();
        checker.checkReads();
        checker.checkSendOrder();
        checker.checkPollOrder();
        checker.checkMissing();
        checker.checkCycles();
        return checker.kinds;
    }

    private void collect(Operation op) {
        for (var microOp : op.microOps()) {
            switch (microOp) {
                case Send(var key, var value) ->
                        sent.add(new Observation(op, key, value, NO_OFFSET));
                case Sent(var key, var value, var offset) ->
                        sent.add(new Observation(op, key, value, offset));
                case Polled(var batches) -> {
                    for (var batch : batches) {
                        for (var record : batch.records()) {
                            polled.add(
                                    new Observation(
                                            op, batch.key(), record.value(), record.offset()));
                        }
                    }
                }
                default -> {
                    // A poll without a result.
                }
            }
        }
    }

    private void locate() {
        var withOffsets = sent.stream().filter(send -> send.offset() != NO_OFFSET).toList();
        Stream.concat(withOffsets.stream().filter(this::isAcknowledged), polled.stream())
                .sorted(Comparator.comparingLong(observation -> observation.op().index()))
                .forEach(located::add);
        withOffsets.stream().filter(this::isProvenCommitted).forEach(located::add);
    }

    private boolean isAcknowledged(Observation send) {
        return send.succeeded()
                || (send.op().type() == Stage.INFO
                        && !mayBeTransaction(send.op())
                        && send.offset() != NO_OFFSET);
    }

    private boolean mayBeTransaction(Operation op) {
        return op.f().equals("txn") || format == HistoryFormat.JEPSEN;
    }

    private boolean isProvenCommitted(Observation send) {
        return send.op().type() == Stage.INFO
                && mayBeTransaction(send.op())
                && sent.stream().filter(send::isSameOperation).anyMatch(this::isPolled);
    }

    private boolean isPolled(Observation send) {
        return polled.stream().anyMatch(send::isSameRecord);
    }

    private long offsetOf(Observation send) {
        return located.stream()
                .filter(send::isSameRecord)
                .mapToLong(Observation::offset)
                .findFirst()
                .orElse(NO_OFFSET);
    }

    private void checkOffsets() {
        for (var one : located) {
            for (var other : located) {
                if (one.isSameRecord(other) && one.offset() != other.offset()) {
                    kinds.add(Kind.DUPLICATE);
                }
                if (one.isSameOffset(other) && one.value() != other.value()) {
                    kinds.add(Kind.INCONSISTENT_OFFSETS);
                }
            }
        }
    }

    private void checkReads() {
        for (var read : polled) {
            var send = sent.stream().filter(read::isSameRecord).findFirst().orElse(null);
            if (send == null) {
                kinds.add(Kind.UNEXPECTED_WRITE);
                continue;
            }
            if (send.op().type() == Stage.FAIL) {
                kinds.add(Kind.ABORTED_READ);
            }
            if (send.isSameOperation(read)) {
                kinds.add(Kind.PRECOMMITTED_READ);
            }
        }
    }

    private void checkSendOrder() {
        var ordered =
                sent.stream()
                        .filter(send -> send.op().type() != Stage.FAIL)
                        .filter(send -> offsetOf(send) != NO_OFFSET)
                        .toList();
        for (int i = 0; i < ordered.size(); i++) {
            for (var later : ordered.subList(i + 1, ordered.size())) {
                if (later.isSameProcessAndKey(ordered.get(i))
                        && offsetOf(later) <= offsetOf(ordered.get(i))) {
                    kinds.add(Kind.NONMONOTONIC_SEND);
                }
            }
        }
    }

    private void checkPollOrder() {
        for (int i = 0; i < polled.size(); i++) {
            var read = polled.get(i);
            var previous =
                    polled.subList(0, i).reversed().stream()
                            .filter(read::isSameProcessAndKey)
                            .filter(other -> other.succeeded() || other.isSameOperation(read))
                            .findFirst()
                            .orElse(null);
            if (previous == null || isUnassignedBetween(previous, read)) {
                continue;
            }
            if (read.offset() <= previous.offset()) {
                kinds.add(Kind.NONMONOTONIC_POLL);
            } else if (hasRecordBetween(previous, read)) {
                kinds.add(Kind.POLL_SKIP);
            }
        }
    }

    private boolean isUnassignedBetween(Observation first, Observation second) {
        return history.subList((int) first.op().index(), (int) second.op().index()).stream()
                .anyMatch(op ->
                        op.process() == first.op().process()
                                && op.f().equals("assign")
                                && !op.keys().contains(first.key()));
    }

    private boolean hasRecordBetween(Observation low, Observation high) {
        return located.stream()
                .anyMatch(observation ->
                        observation.key() == low.key()
                                && observation.offset() > low.offset()
                                && observation.offset() < high.offset());
    }

    private void checkMissing() {
        for (var send : sent) {
            if (polled.stream().filter(Observation::succeeded).anyMatch(send::isSameRecord)) {
                continue;
            }
            boolean readPast = isReadPast(send.key(), offsetOf(send));
            if (isAcknowledged(send)) {
                kinds.add(readPast ? Kind.LOST_WRITE : Kind.UNSEEN);
            } else if (isPolled(send)) {
                if (readPast && send.op().type() == Stage.INFO) {
                    kinds.add(Kind.LOST_WRITE);
                }
            } else if (isProvenCommitted(send) && isReadPast(send.key(), send.offset())) {
                kinds.add(send.op().f().equals("txn") ? Kind.TORN_TRANSACTION : Kind.LOST_WRITE);
            }
        }
    }

    private boolean isReadPast(long key, long offset) {
        return offset != NO_OFFSET
                && polled.stream()
                        .anyMatch(read ->
                                read.succeeded() && read.key() == key && read.offset() > offset);
    }

    /// Event `i` is line `i`, and event `lines + i` is the commit of the operation that line `i`
    /// completes.
    private void checkCycles() {
        int lines = history.size();
        var successors = Stream.generate(BitSet::new).limit(2L * lines).toList();
        for (var op : history) {
            int line = (int) op.index();
            successors.get(line).set(line + 1, lines);
            if (op.type() != Stage.INVOKE) {
                successors.get(invocationOf(op)).set(lines + line);
            }
            if (op.type() == Stage.OK) {
                successors.get(lines + line).set(line);
            }
        }
        for (var send : sent) {
            var afterCommit = successors.get(lines + (int) send.op().index());
            for (var read : polled.stream().filter(send::isSameRecord).toList()) {
                afterCommit.set((int) read.op().index());
                if (!read.isSameOperation(send)) {
                    afterCommit.set(lines + (int) read.op().index());
                }
            }
        }
        for (int via = 0; via < successors.size(); via++) {
            for (var events : successors) {
                if (events.get(via)) {
                    events.or(successors.get(via));
                }
            }
            if (successors.get(via).get(via)) {
                kinds.add(Kind.CIRCULAR_READ);
            }
        }
    }

    private int invocationOf(Operation completion) {
        int line = (int) completion.index() - 1;
        while (history.get(line).process() != completion.process()) {
            line--;
        }
        return line;
    }
}
