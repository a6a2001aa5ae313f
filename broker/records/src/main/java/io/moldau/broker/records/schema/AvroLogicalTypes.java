package io.moldau.broker.records.schema;

import static io.moldau.broker.records.value.CodecException.quote;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.moldau.broker.records.value.BinaryValue;
import io.moldau.broker.records.value.Cells;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.Numbers;
import io.moldau.broker.records.value.TimeValue;
import io.moldau.broker.records.value.TimeValue.Kind;
import io.moldau.broker.records.value.Times;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/// Converts Avro's dates, times and decimals to values and back.
final class AvroLogicalTypes {
    /// Printing a larger decimal takes more than linear time.
    private static final int DECIMAL_BYTES_MAX = 128;

    private static final int SCALE_MAX = 300;

    /// A number for a later time more likely has another unit, or is a date without separators.
    private static final Instant NUMBER_END = Instant.parse("+10000-01-01T00:00:00Z");

    /// The times for which digits in a text have only one plausible unit.
    private static final Instant DIGITS_START = Instant.parse("1971-01-01T00:00:00Z");

    private static final Instant DIGITS_END = Instant.parse("2200-01-01T00:00:00Z");

    private static final Pattern DIGITS = Pattern.compile("-?[0-9]{9,}");

    /// The nanoseconds of a shorter duration are a `long`.
    private static final long NANOS_SECONDS_MAX = 9_000_000_000L;

    private record TimeType(Kind kind, ChronoUnit unit) {}

    private static final Map<String, TimeType> TIME_TYPES =
            Map.of(
                    "date", new TimeType(Kind.DATE, ChronoUnit.DAYS),
                    "time-millis", new TimeType(Kind.TIME_OF_DAY, ChronoUnit.MILLIS),
                    "time-micros", new TimeType(Kind.TIME_OF_DAY, ChronoUnit.MICROS),
                    "timestamp-millis", new TimeType(Kind.TIMESTAMP, ChronoUnit.MILLIS),
                    "timestamp-micros", new TimeType(Kind.TIMESTAMP, ChronoUnit.MICROS),
                    "timestamp-nanos", new TimeType(Kind.TIMESTAMP, ChronoUnit.NANOS),
                    "local-timestamp-millis", new TimeType(Kind.LOCAL_TIMESTAMP, ChronoUnit.MILLIS),
                    "local-timestamp-micros", new TimeType(Kind.LOCAL_TIMESTAMP, ChronoUnit.MICROS),
                    "local-timestamp-nanos", new TimeType(Kind.LOCAL_TIMESTAMP, ChronoUnit.NANOS));

    private AvroLogicalTypes() {}

    private static @Nullable TimeType timeType(Schema schema) {
        var type = schema.getLogicalType();
        return type == null ? null : TIME_TYPES.get(type.getName());
    }

    static boolean isTemporal(Schema schema) {
        return timeType(schema) != null;
    }

    /// Returns the number itself if the schema has no temporal type or it is out of range.
    static Object ofInteger(Schema schema, long number) {
        var type = timeType(schema);
        if (type == null) {
            return number;
        }
        var amount = Duration.of(number, type.unit());
        return type.kind() == Kind.TIME_OF_DAY && (number < 0 || amount.toDays() > 0)
                ? (Object) number
                : new TimeValue(type.kind(), amount);
    }

    /// Returns the number of units that a time, its text or a number stands for.
    static long toUnits(Schema schema, Object value, int bits) {
        var type = timeType(schema);
        var text = value.toString().strip();
        boolean isTimestamp = type.kind() == Kind.TIMESTAMP || type.kind() == Kind.LOCAL_TIMESTAMP;
        if (value instanceof Number || (isTimestamp && DIGITS.matcher(text).matches())) {
            long number = Numbers.parseInteger(text, bits);
            if (ofInteger(schema, number) instanceof TimeValue time
                    && time.isInstant()
                    && !isPlausible(time.instant(), value)) {
                throw new CodecException(
                        "%s would be %s as a %s; write it like %s."
                                .formatted(
                                        quote(text),
                                        time,
                                        schema.getLogicalType().getName(),
                                        ofInteger(schema, 0)));
            }
            return number;
        }
        var time =
                value instanceof TimeValue typed && typed.kind() == type.kind()
                        ? typed
                        : Times.parse(type.kind(), text);
        if (Math.abs(time.amount().toSeconds()) < NANOS_SECONDS_MAX) {
            long nanos = time.amount().toNanos();
            long unitNanos = type.unit().getDuration().toNanos();
            if (nanos % unitNanos == 0 && Numbers.fits(nanos / unitNanos, bits)) {
                return nanos / unitNanos;
            }
        }
        var unit = new TimeValue(Kind.DURATION, type.unit().getDuration());
        var units = time.seconds().divideAndRemainder(unit.seconds());
        if (units[1].signum() != 0 || units[0].toBigInteger().bitLength() >= bits) {
            throw new CodecException(
                    "%s is more precise than a %s, or is outside its range."
                            .formatted(quote(text), schema.getLogicalType().getName()));
        }
        return units[0].longValue();
    }

    private static boolean isPlausible(Instant instant, Object value) {
        return value instanceof Number
                ? instant.isBefore(NUMBER_END)
                : instant.isAfter(DIGITS_START)
                        && instant.isBefore(DIGITS_END)
                        // The year, month, day, hour and minute.
                        && !value.toString().strip().matches("(19|20)[0-9]{10}");
    }

    static Object ofBytes(Schema schema, byte[] bytes) {
        var decimal = decimal(schema);
        if (decimal == null) {
            return new BinaryValue(ByteBuffer.wrap(bytes));
        }
        if (bytes.length == 0 || bytes.length > DECIMAL_BYTES_MAX) {
            throw new CodecException(
                    "A decimal has %s bytes; it must have 1 to %s."
                            .formatted(bytes.length, DECIMAL_BYTES_MAX));
        }
        return new BigDecimal(new BigInteger(bytes), decimal.getScale());
    }

    static LogicalTypes.@Nullable Decimal decimal(Schema schema) {
        return schema.getLogicalType() instanceof LogicalTypes.Decimal decimal
                        && decimal.getScale() <= SCALE_MAX
                ? decimal
                : null;
    }

    /// @param size the size of a `fixed`, or 0
    static byte[] toDecimalBytes(LogicalTypes.Decimal type, Object value, int size) {
        if (value instanceof String text && mayBeAvroJson(type, text, size)) {
            throw new CodecException(
                    "The string %s is ambiguous: Avro's own JSON encoding writes the decimal %s like this. Write a number, without quotes."
                            .formatted(quote(text), ofAvroJson(type, text)));
        }
        var number =
                Numbers.parseDecimal(Cells.exactNumber(value, type.getScale()))
                        .stripTrailingZeros();
        if (number.scale() > type.getScale()
                || number.setScale(type.getScale()).precision() > type.getPrecision()
                || size > DECIMAL_BYTES_MAX) {
            throw new CodecException(
                    "%s does not fit a decimal with precision %s and scale %s."
                            .formatted(quote(value), type.getPrecision(), type.getScale()));
        }
        var digits = number.setScale(type.getScale()).unscaledValue().toByteArray();
        var bytes = new byte[Math.max(size, digits.length)];
        Arrays.fill(bytes, (byte) (number.signum() < 0 ? -1 : 0));
        System.arraycopy(digits, 0, bytes, bytes.length - digits.length, digits.length);
        return bytes;
    }

    /// That encoding has one character for each byte, so 123.45 is `"09"`.
    private static boolean mayBeAvroJson(LogicalTypes.Decimal type, String text, int size) {
        return !text.isEmpty()
                && (size == 0 ? text.length() <= DECIMAL_BYTES_MAX : text.length() == size)
                && text.chars().allMatch(c -> c <= 0xff)
                && ofAvroJson(type, text).precision() <= type.getPrecision();
    }

    private static BigDecimal ofAvroJson(LogicalTypes.Decimal type, String text) {
        return new BigDecimal(new BigInteger(text.getBytes(ISO_8859_1)), type.getScale());
    }
}
