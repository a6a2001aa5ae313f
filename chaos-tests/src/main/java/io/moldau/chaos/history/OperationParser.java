package io.moldau.chaos.history;

import io.moldau.chaos.history.Edn.Keyword;
import io.moldau.chaos.history.MicroOp.Batch;
import io.moldau.chaos.history.MicroOp.Poll;
import io.moldau.chaos.history.MicroOp.Polled;
import io.moldau.chaos.history.MicroOp.PolledRecord;
import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.history.MicroOp.Sent;
import io.moldau.chaos.history.OperationAnnotations.Commit;
import io.moldau.chaos.history.OperationAnnotations.Rebalance;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Parses one line of a history, with its fields in any order. An instance parses one line.
///
/// Sends and polls make up almost all of a history, so they have a fast path. All other values are
/// parsed by [Edn].
final class OperationParser {
    private static final long UNKNOWN = -1;

    private final EdnCursor cursor;
    private long index = UNKNOWN;
    private long timeNanos = UNKNOWN;
    private int process = Operation.NEMESIS;
    private Operation.Stage type;
    private String f;
    private OperationValue value = new OperationValue.None();
    private String group = "";
    private String error = "";
    private List<Rebalance> rebalances = List.of();
    private List<Commit> commits = List.of();

    private OperationParser(String line) {
        cursor = new EdnCursor(line);
    }

    /// @throws IllegalArgumentException if the line is not a valid operation; the message gives the
    ///   reason
    static Operation parse(String line) {
        var parser = new OperationParser(line);
        parser.read();
        return parser.operation();
    }

    private void read() {
        if (cursor.tryConsume('#')) {
            cursor.symbol(); // Skip the tag of a tagged map.
        }
        cursor.expect('{');
        while (!cursor.tryConsume('}')) {
            var name = cursor.keyword();
            switch (name) {
                case "index" -> index = cursor.integer();
                case "time" -> timeNanos = cursor.integer();
                case "process" -> process = process();
                case "type" -> type = type(cursor.keyword());
                case "f" -> f = cursor.keyword();
                case "value" -> value = value();
                case "group" -> group = cursor.string();
                case "committed" -> commits = commits();
                case "rebalance-log" -> rebalances = rebalances(Edn.read(cursor));
                case "error" -> error = error(Edn.read(cursor));
                default -> {
                    var _ = Edn.read(cursor); // Ignore the fields of other tools.
                }
            }
        }
        if (cursor.peek() != EdnCursor.END) {
            throw cursor.syntaxError("the end of the line");
        }
    }

    private Operation operation() {
        if (type == null || f == null) {
            throw new IllegalArgumentException("an operation must have a :type and an :f");
        }
        boolean unannotated =
                group.isEmpty() && rebalances.isEmpty() && commits.isEmpty() && error.isEmpty();
        var annotations =
                unannotated
                        ? OperationAnnotations.NONE
                        : new OperationAnnotations(group, rebalances, commits, error);
        return new Operation(index, timeNanos, process, type, f, value, annotations);
    }

    private int process() {
        if (cursor.atNumber()) {
            return Math.toIntExact(cursor.integer());
        }
        cursor.keyword();
        return Operation.NEMESIS;
    }

    private Operation.Stage type(String name) {
        return switch (name) {
            case "invoke" -> Operation.Stage.INVOKE;
            case "ok" -> Operation.Stage.OK;
            case "fail" -> Operation.Stage.FAIL;
            case "info" -> Operation.Stage.INFO;
            default -> throw cursor.syntaxError(":invoke, :ok, :fail or :info before this column");
        };
    }

    private OperationValue value() {
        if (!cursor.tryConsume('[')) {
            return other(Edn.read(cursor));
        }
        if (cursor.atNumber()) {
            return new OperationValue.Keys(cursor.readUntil(']', cursor::integer));
        }
        if (cursor.peek() != '[' && cursor.peek() != ']') {
            return other(cursor.readUntil(']', () -> Edn.read(cursor)));
        }
        return new OperationValue.MicroOps(cursor.readUntil(']', this::microOp));
    }

    private static OperationValue other(Object edn) {
        return switch (edn) {
            case null -> new OperationValue.None();
            case Set<?> set when set.stream().allMatch(Long.class::isInstance) ->
                    new OperationValue.Keys(set.stream().map(Long.class::cast).sorted().toList());
            default -> new OperationValue.Other(edn);
        };
    }

    private MicroOp microOp() {
        cursor.expect('[');
        var name = cursor.keyword();
        var microOp =
                switch (name) {
                    case "send" -> send();
                    case "poll" -> poll();
                    default -> throw cursor.syntaxError(":send or :poll before this column");
                };
        cursor.expect(']');
        return microOp;
    }

    private MicroOp send() {
        long key = cursor.integer();
        if (!cursor.tryConsume('[')) {
            return new Send(key, cursor.integer());
        }
        boolean known = cursor.atNumber();
        long offset = known ? cursor.integer() : expectNil();
        long sent = cursor.integer();
        cursor.expect(']');
        return known ? new Sent(key, sent, offset) : new Send(key, sent);
    }

    private long expectNil() {
        if (!cursor.symbol().equals("nil")) {
            throw cursor.syntaxError("an offset or nil before this column");
        }
        return UNKNOWN;
    }

    private MicroOp poll() {
        if (cursor.peek() == ']') {
            return new Poll();
        }
        if (cursor.peek() != '{') {
            expectNil();
            return new Poll();
        }
        cursor.expect('{');
        var batches = new ArrayList<Batch>();
        while (!cursor.tryConsume('}')) {
            batches.add(new Batch(cursor.integer(), polledRecords()));
        }
        return new Polled(batches);
    }

    private List<PolledRecord> polledRecords() {
        cursor.expect('[');
        var records = new ArrayList<PolledRecord>();
        while (!cursor.tryConsume(']')) {
            cursor.expect('[');
            records.add(new PolledRecord(cursor.integer(), cursor.integer()));
            cursor.expect(']');
        }
        return records;
    }

    private List<Commit> commits() {
        cursor.expect('{');
        return cursor.readUntil('}', () -> new Commit(cursor.integer(), cursor.integer()));
    }

    private static String error(Object edn) {
        if (edn == null) {
            return "";
        }
        if (edn instanceof String text) {
            return text;
        }
        var out = new StringBuilder();
        Edn.print(out, edn);
        return out.toString();
    }

    private static List<Rebalance> rebalances(Object edn) {
        var result = new ArrayList<Rebalance>();
        if (edn instanceof List<?> entries) {
            for (var entry : entries) {
                if (entry instanceof Map<?, ?> map) {
                    result.add(rebalance(map));
                }
            }
        }
        return result;
    }

    private static Rebalance rebalance(Map<?, ?> map) {
        boolean assigned = !new Keyword("revoked").equals(map.get(new Keyword("f")));
        long timeNanos = map.get(new Keyword("time")) instanceof Long time ? time : UNKNOWN;
        var keys =
                map.get(new Keyword("keys")) instanceof List<?> list
                        ? list.stream()
                                .filter(Long.class::isInstance)
                                .map(Long.class::cast)
                                .toList()
                        : List.<Long>of();
        return new Rebalance(assigned, timeNanos, keys);
    }
}
