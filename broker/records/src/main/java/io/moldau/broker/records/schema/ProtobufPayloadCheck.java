package io.moldau.broker.records.schema;

import static com.google.protobuf.WireFormat.WIRETYPE_END_GROUP;
import static com.google.protobuf.WireFormat.WIRETYPE_FIXED32;
import static com.google.protobuf.WireFormat.WIRETYPE_FIXED64;
import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_START_GROUP;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;
import static com.google.protobuf.WireFormat.getTagFieldNumber;
import static com.google.protobuf.WireFormat.getTagWireType;
import static io.moldau.broker.records.schema.PayloadCursor.zigzag;

import com.google.protobuf.Descriptors.FileDescriptor;
import io.moldau.broker.records.schema.ProtobufLayout.Field;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Checks Protobuf's encoding, and allocates nothing for a valid payload.
///
/// Unknown fields and unknown enum values are valid. A known field with another wire type is not: a
/// parser would take it for an unknown field, and its consumer would read the default.
@NullMarked
final class ProtobufPayloadCheck implements PayloadCheck {
    /// The limit of Protobuf's parsers.
    private static final int DEPTH_MAX = 100;

    private static final int NO_GROUP = 0;

    private final ProtobufLayout[] topLevel;

    ProtobufPayloadCheck(FileDescriptor file) {
        topLevel = ProtobufLayout.of(file);
    }

    @Override
    public @Nullable String typeName(ByteBuffer selector) {
        try (var in = PayloadCursor.open(selector)) {
            return readType(in).name();
        } catch (InvalidPayload _) {
            return null;
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // One buffer has both the prefix and the payload.
    public @Nullable Violation check(ByteBuffer selector, ByteBuffer payload) {
        try (var in = PayloadCursor.open(selector)) {
            var type = readType(in);
            if (selector != payload) {
                in.moveTo(payload);
            }
            skipFields(type, in, NO_GROUP, 0);
            return null;
        } catch (InvalidPayload invalid) {
            return invalid.violation();
        }
    }

    /// Selects the same type as [ProtobufSchema#readType].
    private ProtobufLayout readType(PayloadCursor in) {
        long count = readIndex(in);
        long first = count == 0 ? 0 : readIndex(in);
        var type = first < topLevel.length ? topLevel[(int) first] : null;
        var withoutMaps = type;
        for (long i = 1; i < count && (type != null || withoutMaps != null); i++) {
            long index = readIndex(in);
            type = type == null ? null : type.nested(index, true);
            withoutMaps = withoutMaps == null ? null : withoutMaps.nested(index, false);
        }
        var selected = type != null ? type : withoutMaps;
        if (selected == null) {
            throw noType();
        }
        return selected;
    }

    private static long readIndex(PayloadCursor in) {
        long index;
        try {
            index = zigzag(in.readVarint32());
        } catch (InvalidPayload _) {
            throw noType();
        }
        if (index < 0) {
            throw noType();
        }
        return index;
    }

    private static InvalidPayload noType() {
        return new InvalidPayload(ProtobufSchema.NO_TYPE);
    }

    /// Skips to the cursor's limit, or past the end of a group.
    ///
    /// @param group the field number of the group, or [#NO_GROUP]
    private static void skipFields(ProtobufLayout type, PayloadCursor in, int group, int depth) {
        if (depth > DEPTH_MAX) {
            throw new InvalidPayload(
                    "The data has more than %s levels of nesting.".formatted(DEPTH_MAX));
        }
        int start = in.position();
        long present = 0;
        var morePresent = type.requiredCount() > Long.SIZE ? new BitSet() : null;
        while (group != NO_GROUP || in.remaining() > 0) {
            int fieldStart = in.position();
            int tag = readTag(in);
            if (tag == (group << 3 | WIRETYPE_END_GROUP)) {
                break;
            }
            var field = type.field(getTagFieldNumber(tag));
            if (field == null) {
                skipUnknown(tag, in, depth);
                continue;
            }
            boolean isSet;
            try {
                isSet = skipValue(field, getTagWireType(tag), in, depth);
            } catch (InvalidPayload invalid) {
                if (field.isRepeated() && !field.isPackable()) {
                    in.rewind(start, fieldStart);
                    invalid.in(occurrences(field, in));
                }
                throw invalid.in(field.name());
            }
            int bit = isSet ? field.requiredIndex() : -1;
            if (bit >= Long.SIZE && morePresent != null) {
                morePresent.set(bit - Long.SIZE);
            } else if (bit >= 0) {
                present |= 1L << bit;
            }
        }
        int missing = Long.numberOfTrailingZeros(~present);
        if (missing == Long.SIZE && morePresent != null) {
            missing += morePresent.nextClearBit(0);
        }
        if (missing < type.requiredCount()) {
            throw new InvalidPayload("The required field is missing.")
                    .in(type.requiredName(missing));
        }
    }

    private static int readTag(PayloadCursor in) {
        int tag = (int) in.readVarint32();
        if (getTagFieldNumber(tag) == 0) {
            throw new InvalidPayload("A field has the number 0: the data is not Protobuf.");
        }
        return tag;
    }

    /// Returns false if a parser keeps the value among the unknown fields.
    private static boolean skipValue(Field field, int wireType, PayloadCursor in, int depth) {
        var message = field.message();
        if (wireType != field.wireType()) {
            if (wireType != WIRETYPE_LENGTH_DELIMITED || !field.isPackable()) {
                throw new InvalidPayload(
                        "The type is %s, but the value has the wire type %s."
                                .formatted(field.typeName(), wireType));
            }
            int outer = in.pushLimit(in.readVarint32());
            while (in.remaining() > 0) {
                skipScalar(field.wireType(), in);
            }
            in.popLimit(outer);
        } else if (message != null && wireType == WIRETYPE_START_GROUP) {
            skipFields(message, in, field.number(), depth + 1);
        } else if (message != null) {
            int outer = in.pushLimit(in.readVarint32());
            skipFields(message, in, NO_GROUP, depth + 1);
            in.popLimit(outer);
        } else if (field.isUtf8()) {
            in.skipUtf8(in.readVarint32());
        } else if (wireType == WIRETYPE_VARINT) {
            return field.isSetBy((int) in.readVarint());
        } else {
            skipScalar(wireType, in);
        }
        return true;
    }

    private static void skipUnknown(int tag, PayloadCursor in, int depth) {
        if (getTagWireType(tag) == WIRETYPE_START_GROUP) {
            skipFields(ProtobufLayout.UNKNOWN, in, getTagFieldNumber(tag), depth + 1);
        } else {
            skipScalar(getTagWireType(tag), in);
        }
    }

    private static void skipScalar(int wireType, PayloadCursor in) {
        switch (wireType) {
            case WIRETYPE_VARINT -> in.readVarint();
            case WIRETYPE_FIXED64 -> in.skip(Long.BYTES);
            case WIRETYPE_LENGTH_DELIMITED -> in.skip(in.readVarint32());
            case WIRETYPE_FIXED32 -> in.skip(Integer.BYTES);
            default ->
                    throw new InvalidPayload(
                            "A field has the unexpected wire type %s: the data is not Protobuf."
                                    .formatted(wireType));
        }
    }

    /// Counts the values of a field in bytes that have passed the check.
    private static int occurrences(Field field, PayloadCursor in) {
        int count = 0;
        while (in.remaining() > 0) {
            int tag = readTag(in);
            count += getTagFieldNumber(tag) == field.number() ? 1 : 0;
            skipUnknown(tag, in, 0);
        }
        return count;
    }
}
