package io.moldau.chaos.check;

import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.history.MicroOp.Polled;
import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.history.MicroOp.Sent;
import io.moldau.chaos.history.Operation;
import io.moldau.chaos.history.Operation.Stage;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// A reference checker for histories of sends and polls that compares all pairs of records.
final class NaiveHistoryChecker {
    private final List<Observation> acknowledged = new ArrayList<>();
    private final List<Observation> read = new ArrayList<>();
    private final List<Observation> invoked = new ArrayList<>();
    private final List<Observation> failed = new ArrayList<>();
    private final Set<Kind> kinds = EnumSet.noneOf(Kind.class);

    /// A record as one process observed it. The offset is -1 if it is unknown.
    private record Observation(int process, long key, long value, long offset) {
        private boolean isSameRecord(Observation other) {
            return key == other.key && value == other.value;
        }

        private boolean isSameOffset(Observation other) {
            return key == other.key && offset == other.offset;
        }

        private boolean isSameProcessAndKey(Observation other) {
            return process == other.process && key == other.key;
        }
    }

    static Set<Kind> check(List<Operation> history) {
        var checker = new NaiveHistoryChecker();
        history.forEach(checker::collect);
        checker.checkOffsets();
        checker.checkReads();
        checker.checkOrder();
        checker.checkMissing();
        return checker.kinds;
    }

    private void collect(Operation op) {
        for (var microOp : op.microOps()) {
            switch (microOp) {
                case Send(var key, var value) -> {
                    var observation = new Observation(op.process(), key, value, -1);
                    if (op.type() == Stage.INVOKE) {
                        invoked.add(observation);
                    } else if (op.type() == Stage.FAIL) {
                        failed.add(observation);
                    }
                }
                case Sent(var key, var value, var offset) ->
                        acknowledged.add(new Observation(op.process(), key, value, offset));
                case Polled(var batches) ->
                        batches.forEach(batch ->
                                batch.records()
                                        .forEach(record -> {
                                            read.add(
                                                    new Observation(
                                                            op.process(),
                                                            batch.key(),
                                                            record.value(),
                                                            record.offset()));
                                        }));
                default -> {
                    // A poll without a result.
                }
            }
        }
    }

    private void checkOffsets() {
        var withOffsets = new ArrayList<>(acknowledged);
        withOffsets.addAll(read);
        for (var one : withOffsets) {
            for (var other : withOffsets) {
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
        for (var one : read) {
            if (invoked.stream().noneMatch(one::isSameRecord)) {
                kinds.add(Kind.UNEXPECTED_WRITE);
            }
            if (failed.stream().anyMatch(one::isSameRecord)) {
                kinds.add(Kind.ABORTED_READ);
            }
        }
    }

    private void checkOrder() {
        for (int i = 0; i < acknowledged.size(); i++) {
            int next = next(acknowledged, i);
            if (next >= 0 && acknowledged.get(next).offset() <= acknowledged.get(i).offset()) {
                kinds.add(Kind.NONMONOTONIC_SEND);
            }
        }
        for (int i = 0; i < read.size(); i++) {
            int next = next(read, i);
            if (next >= 0 && read.get(next).offset() <= read.get(i).offset()) {
                kinds.add(Kind.NONMONOTONIC_POLL);
            } else if (next >= 0 && hasRecordBetween(read.get(i), read.get(next))) {
                kinds.add(Kind.POLL_SKIP);
            }
        }
    }

    private static int next(List<Observation> list, int index) {
        for (int i = index + 1; i < list.size(); i++) {
            if (list.get(i).isSameProcessAndKey(list.get(index))) {
                return i;
            }
        }
        return -1;
    }

    private boolean hasRecordBetween(Observation low, Observation high) {
        var withOffsets = new ArrayList<>(acknowledged);
        withOffsets.addAll(read);
        return withOffsets.stream()
                .anyMatch(observation ->
                        observation.key() == low.key()
                                && observation.offset() > low.offset()
                                && observation.offset() < high.offset());
    }

    private void checkMissing() {
        for (var one : acknowledged) {
            if (read.stream().noneMatch(one::isSameRecord)) {
                boolean readPast =
                        read.stream()
                                .anyMatch(observation ->
                                        observation.key() == one.key()
                                                && observation.offset() > one.offset());
                kinds.add(readPast ? Kind.LOST_WRITE : Kind.UNSEEN);
            }
        }
    }
}
