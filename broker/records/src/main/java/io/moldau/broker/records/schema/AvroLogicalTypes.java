package io.moldau.broker.records.schema;

import io.moldau.broker.records.value.Bytes;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.Numbers;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/// Shows Avro's dates and times in ISO 8601 and its decimals as numbers. Other bytes are Base64.
final class AvroLogicalTypes {
    /// Printing a larger decimal takes more than linear time.
    private static final int DECIMAL_BYTES_MAX = 128;

    private static final int SCALE_MAX = 300;
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private AvroLogicalTypes() {}

    /// Returns the number itself if the schema has no temporal type or it is out of range.
    static Object ofInteger(Schema schema, long number) {
        if (!isTemporal(schema)) {
            return number;
        }
        var name = schema.getLogicalType().getName();
        try {
            if (name.equals("date")) {
                return LocalDate.ofEpochDay(number).toString();
            }
            long nanosPerUnit = nanosPerUnit(name);
            if (name.startsWith("time-")) {
                return DateTimeFormatter.ISO_LOCAL_TIME.format(
                        LocalTime.ofNanoOfDay(Math.multiplyExact(number, nanosPerUnit)));
            }
            long perSecond = NANOS_PER_SECOND / nanosPerUnit;
            var instant =
                    Instant.ofEpochSecond(number / perSecond, number % perSecond * nanosPerUnit);
            return name.startsWith("local-")
                    ? DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(instant.atOffset(ZoneOffset.UTC))
                    : instant.toString();
        } catch (DateTimeException | ArithmeticException _) {
            return number;
        }
    }

    static boolean isTemporal(Schema schema) {
        var type = schema.getLogicalType();
        return type != null && (type.getName().equals("date") || type.getName().contains("time"));
    }

    static long parseTemporal(Schema schema, String text) {
        var name = schema.getLogicalType().getName();
        try {
            if (name.equals("date")) {
                return LocalDate.parse(text).toEpochDay();
            }
            var instant =
                    name.startsWith("time-")
                            ? Instant.ofEpochSecond(0, LocalTime.parse(text).toNanoOfDay())
                            : name.startsWith("local-")
                                    ? LocalDateTime.parse(text).toInstant(ZoneOffset.UTC)
                                    : Instant.parse(text);
            return BigDecimal.valueOf(instant.getEpochSecond())
                    .add(BigDecimal.valueOf(instant.getNano(), 9))
                    .multiply(BigDecimal.valueOf(NANOS_PER_SECOND / nanosPerUnit(name)))
                    .longValueExact();
        } catch (DateTimeException | ArithmeticException _) {
            throw new CodecException(
                    "%s is not a valid %s; write it like %s, and no more precisely than the type."
                            .formatted(CodecException.quote(text), name, ofInteger(schema, 0)));
        }
    }

    /// Rejects a number in a table that more likely means something else than the type's unit:
    /// `20260131` as days, or seconds as milliseconds.
    static void checkUntypedNumber(Schema schema, String text, long number) {
        if (isTemporal(schema)
                && !schema.getLogicalType().getName().startsWith("time-")
                && text.strip().matches("-?[0-9]+")
                && !ofInteger(schema, number).toString().matches("(197[1-9]|19[89].|2[01]..)-.*")) {
            throw new CodecException(
                    "%s would be %s as a %s; write it like %s."
                            .formatted(
                                    CodecException.quote(text),
                                    ofInteger(schema, number),
                                    schema.getLogicalType().getName(),
                                    ofInteger(schema, 0)));
        }
    }

    private static long nanosPerUnit(String name) {
        return name.endsWith("millis") ? 1_000_000 : name.endsWith("micros") ? 1_000 : 1;
    }

    static Object ofBytes(Schema schema, byte[] bytes) {
        var decimal = decimal(schema);
        if (decimal == null) {
            return Bytes.toBase64(ByteBuffer.wrap(bytes));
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
    static byte[] parseDecimal(LogicalTypes.Decimal type, String text, int size) {
        var number = Numbers.parseDecimal(text).stripTrailingZeros();
        if (number.scale() > type.getScale()
                || number.setScale(type.getScale()).precision() > type.getPrecision()
                || size > DECIMAL_BYTES_MAX) {
            throw new CodecException(
                    "%s does not fit a decimal with precision %s and scale %s."
                            .formatted(
                                    CodecException.quote(text),
                                    type.getPrecision(),
                                    type.getScale()));
        }
        var digits = number.setScale(type.getScale()).unscaledValue().toByteArray();
        var bytes = new byte[Math.max(size, digits.length)];
        Arrays.fill(bytes, (byte) (number.signum() < 0 ? -1 : 0));
        System.arraycopy(digits, 0, bytes, bytes.length - digits.length, digits.length);
        return bytes;
    }
}
