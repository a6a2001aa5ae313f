package io.moldau.chaos.history;

import io.moldau.chaos.history.MicroOp.Batch;
import io.moldau.chaos.history.MicroOp.Poll;
import io.moldau.chaos.history.MicroOp.Polled;
import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.history.MicroOp.Sent;
import io.moldau.chaos.history.OperationAnnotations.Rebalance;
import java.util.List;

/// Formats operations as history lines.
final class OperationFormatter {
    private OperationFormatter() {}

    static String of(Operation op) {
        var out = new StringBuilder();
        head(out, op.index(), op.timeNanos());
        body(out, op.process(), op.type(), op.f(), op.value(), op.annotations());
        return out.toString();
    }

    /// Appends the start of a line, with the fields that are assigned when it is written. [#body]
    /// appends the rest.
    static void head(StringBuilder out, long index, long timeNanos) {
        out.append("{:index ").append(index).append(", :time ").append(timeNanos);
    }

    static void body(
            StringBuilder out,
            int process,
            Operation.Stage type,
            String f,
            OperationValue value,
            OperationAnnotations annotations) {
        out.append(", :process ");
        if (process == Operation.NEMESIS) {
            out.append(":nemesis");
        } else {
            out.append(process);
        }
        out.append(", :type :").append(type.label()).append(", :f :").append(f);
        value(out.append(", :value "), value);
        if (!annotations.equals(OperationAnnotations.NONE)) {
            annotations(out, annotations);
        }
        out.append('}');
    }

    private static void value(StringBuilder out, OperationValue value) {
        switch (value) {
            case OperationValue.MicroOps(var microOps) -> microOps(out, microOps);
            case OperationValue.Keys(var keys) -> Edn.print(out, keys);
            case OperationValue.None() -> out.append("nil");
            case OperationValue.Other(var edn) -> Edn.print(out, edn);
        }
    }

    private static void microOps(StringBuilder out, List<MicroOp> microOps) {
        out.append('[');
        var separator = "";
        for (var microOp : microOps) {
            microOp(out.append(separator), microOp);
            separator = " ";
        }
        out.append(']');
    }

    private static void microOp(StringBuilder out, MicroOp microOp) {
        switch (microOp) {
            case Send(var key, var value) ->
                    out.append("[:send ").append(key).append(' ').append(value).append(']');
            case Sent(var key, var value, var offset) ->
                    pair(out.append("[:send ").append(key).append(' '), offset, value).append(']');
            case Poll() -> out.append("[:poll]");
            case Polled(var batches) -> polled(out, batches);
        }
    }

    private static void polled(StringBuilder out, List<Batch> batches) {
        out.append("[:poll {");
        var separator = "";
        for (var batch : batches) {
            out.append(separator).append(batch.key()).append(" [");
            for (int i = 0; i < batch.records().size(); i++) {
                var record = batch.records().get(i);
                pair(out.append(i == 0 ? "" : " "), record.offset(), record.value());
            }
            out.append(']');
            separator = ", ";
        }
        out.append("}]");
    }

    private static StringBuilder pair(StringBuilder out, long offset, long value) {
        return out.append('[').append(offset).append(' ').append(value).append(']');
    }

    private static void annotations(StringBuilder out, OperationAnnotations annotations) {
        if (!annotations.group().isEmpty()) {
            Edn.printString(out.append(", :group "), annotations.group());
        }
        if (!annotations.rebalances().isEmpty()) {
            rebalances(out.append(", :rebalance-log "), annotations.rebalances());
        }
        if (!annotations.commits().isEmpty()) {
            out.append(", :committed {");
            var separator = "";
            for (var commit : annotations.commits()) {
                out.append(separator).append(commit.key()).append(' ').append(commit.offset());
                separator = ", ";
            }
            out.append('}');
        }
        if (!annotations.error().isEmpty()) {
            Edn.printString(out.append(", :error "), annotations.error());
        }
    }

    private static void rebalances(StringBuilder out, List<Rebalance> rebalances) {
        out.append('[');
        var separator = "";
        for (var rebalance : rebalances) {
            out.append(separator)
                    .append("{:f ")
                    .append(rebalance.assigned() ? ":assigned" : ":revoked")
                    .append(", :time ")
                    .append(rebalance.timeNanos())
                    .append(", :keys ");
            Edn.print(out, rebalance.keys());
            out.append('}');
            separator = " ";
        }
        out.append(']');
    }
}
