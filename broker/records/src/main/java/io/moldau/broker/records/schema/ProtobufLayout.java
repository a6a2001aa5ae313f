package io.moldau.broker.records.schema;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// What [ProtobufPayloadCheck] needs of a message type. Unlike a descriptor, it finds a field
/// without an allocation. It does not change after [#of].
@NullMarked
final class ProtobufLayout {
    /// The type of a group that the schema lacks.
    static final ProtobufLayout UNKNOWN = new ProtobufLayout("");

    /// @param requiredIndex among the required fields of its message, or -1
    /// @param closedValues the sorted numbers of a required field's closed enum, or null
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Field(
            String name,
            int number,
            String typeName,
            int wireType,
            boolean isRepeated,
            boolean isPackable,
            boolean isUtf8,
            int requiredIndex,
            int @Nullable [] closedValues,
            @Nullable ProtobufLayout message) {
        boolean isSetBy(int varint) {
            return closedValues == null || Arrays.binarySearch(closedValues, varint) >= 0;
        }
    }

    private final String name;
    private int[] numbers = {};
    private Field[] fields = {};
    private final List<String> requiredNames = new ArrayList<>();
    private @Nullable ProtobufLayout[] nested = {};
    private @Nullable ProtobufLayout[] declared = {};

    private ProtobufLayout(String name) {
        this.name = name;
    }

    /// Returns the types at the top level of a file.
    static ProtobufLayout[] of(FileDescriptor file) {
        var layouts = new IdentityHashMap<Descriptor, ProtobufLayout>();
        var pending = new ArrayDeque<Descriptor>();
        Function<Descriptor, ProtobufLayout> layoutOf =
                type ->
                        layouts.computeIfAbsent(
                                type,
                                _ -> {
                                    pending.add(type);
                                    return new ProtobufLayout(type.getFullName());
                                });
        var topLevel = file.getMessageTypes().stream().map(layoutOf).toArray(ProtobufLayout[]::new);
        while (!pending.isEmpty()) {
            var type = pending.remove();
            layoutOf.apply(type).define(type, layoutOf);
        }
        return topLevel;
    }

    private void define(Descriptor type, Function<Descriptor, ProtobufLayout> layoutOf) {
        fields =
                type.getFields().stream()
                        .sorted(Comparator.comparingInt(FieldDescriptor::getNumber))
                        .map(field -> add(field, layoutOf))
                        .toArray(Field[]::new);
        numbers = Arrays.stream(fields).mapToInt(Field::number).toArray();
        nested = new ProtobufLayout[type.getNestedTypes().size()];
        for (var each : type.getNestedTypes()) {
            nested[each.getIndex()] = ProtobufSchema.isMap(each) ? null : layoutOf.apply(each);
        }
        declared = Arrays.stream(nested).filter(Objects::nonNull).toArray(ProtobufLayout[]::new);
    }

    private Field add(FieldDescriptor field, Function<Descriptor, ProtobufLayout> layoutOf) {
        if (field.isRequired()) {
            requiredNames.add(field.getName());
        }
        return new Field(
                field.getName(),
                field.getNumber(),
                field.getType().name().toLowerCase(Locale.ROOT),
                field.getLiteType().getWireType(),
                field.isRepeated(),
                field.isPackable(),
                field.needsUtf8Check(),
                field.isRequired() ? requiredNames.size() - 1 : -1,
                field.isRequired() && field.legacyEnumFieldTreatedAsClosed()
                        ? field.getEnumType().getValues().stream()
                                .mapToInt(EnumValueDescriptor::getNumber)
                                .sorted()
                                .toArray()
                        : null,
                field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                        ? layoutOf.apply(field.getMessageType())
                        : null);
    }

    String name() {
        return name;
    }

    /// Returns the type that a message index selects, or null.
    ///
    /// @param countsMaps whether the types of maps have an index
    @Nullable ProtobufLayout nested(long index, boolean countsMaps) {
        var types = countsMaps ? nested : declared;
        return index < types.length ? types[(int) index] : null;
    }

    @Nullable Field field(int number) {
        // Most types number their fields from 1 without a gap.
        int index =
                number <= numbers.length && numbers[number - 1] == number
                        ? number - 1
                        : Arrays.binarySearch(numbers, number);
        return index < 0 ? null : fields[index];
    }

    int requiredCount() {
        return requiredNames.size();
    }

    String requiredName(int index) {
        return requiredNames.get(index);
    }
}
