package io.moldau.chaos.check;

import com.google.errorprone.annotations.FormatMethod;
import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.check.Finding.LineFilter;
import io.moldau.chaos.history.Operation;
import io.moldau.chaos.history.Operation.Stage;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Pairs completions with their invocations, counts the outcomes, and checks that the history is
/// well formed: a process runs one operation at a time, and it never appears again after an
/// operation with an unknown outcome.
final class OperationTracker {
    private final Findings findings;
    private final Map<Integer, Operation> inFlight = new HashMap<>();
    private final BitSet retiredProcesses = new BitSet();
    private final Map<String, Map<String, Long>> counts = new TreeMap<>();

    OperationTracker(Findings findings) {
        this.findings = findings;
    }

    /// Tracks a client operation.
    ///
    /// @return the matching invocation, the operation itself if it is an invocation, or null if it
    ///   is not valid at this point of the history
    @Nullable Operation track(Operation op) {
        if (retiredProcesses.get(op.process())) {
            malformed(
                    op,
                    "process %s continues after an operation with an unknown outcome",
                    op.process());
            return null;
        }
        return op.type() == Stage.INVOKE ? onInvocation(op) : onCompletion(op);
    }

    private Operation onInvocation(Operation op) {
        var other = inFlight.put(op.process(), op);
        if (other != null) {
            malformed(
                    op,
                    "process %s invokes an operation before operation %s has completed",
                    op.process(),
                    other.index());
        }
        return op;
    }

    private @Nullable Operation onCompletion(Operation op) {
        var invocation = inFlight.remove(op.process());
        if (op.type() == Stage.INFO) {
            retiredProcesses.set(op.process());
        }
        if (invocation == null) {
            malformed(op, "process %s completes an operation that it did not invoke", op.process());
            return null;
        }
        count(op.f(), op.type().label());
        return invocation;
    }

    private void count(String f, String outcome) {
        counts.computeIfAbsent(f, _ -> new TreeMap<>()).merge(outcome, 1L, Long::sum);
    }

    @FormatMethod
    private void malformed(Operation op, String format, Object... arguments) {
        findings.add(
                Kind.MALFORMED_HISTORY,
                op.index(),
                List.of(LineFilter.ofIndex(op.index())),
                format,
                arguments);
    }

    /// Returns the number of operations by `:f` and then by outcome. An operation that never
    /// completed counts as `info`. Must be called once, after the last operation.
    Map<String, Map<String, Long>> counts() {
        inFlight.values().forEach(op -> count(op.f(), Stage.INFO.label()));
        inFlight.clear();
        return counts;
    }
}
