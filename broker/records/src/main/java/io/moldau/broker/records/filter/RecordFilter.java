package io.moldau.broker.records.filter;

import dev.cel.common.CelErrorCode;
import dev.cel.common.values.CelByteString;
import dev.cel.common.values.NullValue;
import dev.cel.runtime.CelEvaluationException;
import io.moldau.broker.records.codec.Decoded;
import io.moldau.broker.records.codec.RecordView;
import io.moldau.broker.records.value.Bytes;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.JsonValues;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.broker.records.value.ValueBudget;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/// Evaluates an expression of the [FilterLanguage] for records. Not thread-safe.
final class RecordFilter {
    private static final long RECORD_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /// The first evaluations load classes, so the time limit starts after this many operations.
    private static final int UNTIMED_STEPS = 8;

    private static final Pattern OBJECT_START = Pattern.compile("[\\s\\[]*+\\{");

    private final FilterLanguage.Compiled filter;
    private final Instant now;
    private int steps;
    private long deadlineNanos;

    /// An `Error`, because CEL continues after an exception if the result may not depend on it.
    private static final class TimedOut extends Error {
        private static final long serialVersionUID = 1;
    }

    RecordFilter(String expression, Instant now) {
        this.filter = FilterLanguage.compile(expression);
        this.now = now;
    }

    Verdict test(RecordView record) {
        steps = 0;
        try {
            var result = filter.program().trace(variables(record), (_, _) -> onStep());
            return result instanceof Boolean matches
                    ? Verdict.of(matches)
                    : undecided("its result is not true or false");
        } catch (TimedOut _) {
            return undecided("it takes more than a second");
        } catch (CodecException undecodable) {
            return new Verdict.Undecided(undecodable);
        } catch (CelEvaluationException failure) {
            for (var cause = failure.getCause(); cause != null; cause = cause.getCause()) {
                if (cause instanceof Operands.NullOperand) {
                    return new Verdict.MissingField(cause.getMessage());
                }
                if (cause instanceof CodecException
                        || cause instanceof ArithmeticException
                        || cause instanceof DateTimeException) {
                    return undecided(cause.getMessage());
                }
            }
            var reason =
                    failure.getMessage()
                            .replaceFirst("^evaluation error( at \\S+)?: ", "")
                            .replaceFirst(
                                    "(?s)No matching overload for function ('[^']*').*",
                                    "$1 does not apply to a value of this type");
            return failure.getErrorCode() == CelErrorCode.ATTRIBUTE_NOT_FOUND
                            || failure.getErrorCode() == CelErrorCode.INDEX_OUT_OF_BOUNDS
                    ? new Verdict.MissingField(reason)
                    : undecided(reason);
        }
    }

    private static Verdict undecided(String reason) {
        return new Verdict.Undecided(CodecException.of("The filter failed", reason));
    }

    private void onStep() {
        if (++steps == UNTIMED_STEPS) {
            deadlineNanos = System.nanoTime() + RECORD_NANOS_MAX;
        } else if (steps > UNTIMED_STEPS && System.nanoTime() - deadlineNanos > 0) {
            throw new TimedOut();
        }
    }

    private Map<String, Object> variables(RecordView record) {
        var position = record.position();
        var variables = new HashMap<String, Object>();
        for (var name : filter.variables()) {
            switch (name) {
                case "key" -> variables.put(name, valueOf(record, RecordPart.KEY));
                case "value" -> variables.put(name, valueOf(record, RecordPart.VALUE));
                case "headers" -> variables.put(name, headersOf(record));
                case "topic" -> variables.put(name, position.topic());
                case "partition" -> variables.put(name, (long) position.partition());
                case "offset" -> variables.put(name, position.offset());
                case "time" -> variables.put(name, Instant.ofEpochMilli(position.timestampMs()));
                case "now" -> variables.put(name, now);
                default -> {} // The variable of a loop.
            }
        }
        return variables;
    }

    private static Object valueOf(RecordView record, RecordPart part) {
        return switch (record.decoded(part)) {
            case null -> NullValue.NULL_VALUE;
            case Decoded.Value decoded -> Operands.of(decoded.value());
            case Decoded.Failed failed -> throw failed.cause();
            case Decoded.Plain _ -> {
                ValueBudget.checkSize(record.bytes(part).remaining());
                var plain = textOrBytes(record.bytes(part));
                yield plain instanceof String text && JsonValues.startsWithAny(text, "{[")
                        ? parseOrKeep(text)
                        : plain;
            }
        };
    }

    /// A log line may start with a bracket, but a broken object must not pass as a missing field.
    private static Object parseOrKeep(String text) {
        try {
            return Operands.of(JsonValues.parse(text));
        } catch (CodecException malformed) {
            if (malformed instanceof ValueBudget.Exceeded
                    || OBJECT_START.matcher(text).lookingAt()) {
                throw malformed;
            }
            return text;
        }
    }

    /// The last header of each name.
    private static Map<String, Object> headersOf(RecordView record) {
        var headers = new HashMap<String, Object>();
        for (var header : record.headers()) {
            headers.put(
                    header.key(),
                    header.value() == null
                            ? NullValue.NULL_VALUE
                            : textOrBytes(ByteBuffer.wrap(header.value())));
        }
        return headers;
    }

    private static Object textOrBytes(ByteBuffer bytes) {
        var text = Bytes.textOrNull(bytes);
        return text == null ? CelByteString.of(Bytes.toArray(bytes)) : text;
    }
}
