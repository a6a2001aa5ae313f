package io.moldau.broker.records.schema;

import static io.moldau.broker.records.value.CodecException.quote;

import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import com.google.type.CalendarPeriodProto;
import com.google.type.ColorProto;
import com.google.type.DateProto;
import com.google.type.DateTimeProto;
import com.google.type.DayOfWeekProto;
import com.google.type.DecimalProto;
import com.google.type.ExprProto;
import com.google.type.FractionProto;
import com.google.type.IntervalProto;
import com.google.type.LatLngProto;
import com.google.type.MoneyProto;
import com.google.type.MonthProto;
import com.google.type.PhoneNumberProto;
import com.google.type.PostalAddressProto;
import com.google.type.QuaternionProto;
import com.google.type.TimeOfDayProto;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Links a `.proto` file with its imports, for the codecs and for the registry. Not thread-safe.
///
/// An import that is not available counts as empty, because many imports define only options.
@NullMarked
public final class ProtoLinker {
    /// Supplies the imports, except for Google's files.
    public interface Imports {
        /// Returns null if the file is not available.
        @Nullable FileDescriptorProto find(String name) throws DescriptorValidationException;
    }

    /// Serializers do not register these imports.
    private static final Map<String, Supplier<FileDescriptor>> BUILT_IN =
            Map.ofEntries(
                    builtIn("protobuf/any", AnyProto::getDescriptor),
                    builtIn("protobuf/api", ApiProto::getDescriptor),
                    builtIn("protobuf/descriptor", DescriptorProtos::getDescriptor),
                    builtIn("protobuf/duration", DurationProto::getDescriptor),
                    builtIn("protobuf/empty", EmptyProto::getDescriptor),
                    builtIn("protobuf/field_mask", FieldMaskProto::getDescriptor),
                    builtIn("protobuf/source_context", SourceContextProto::getDescriptor),
                    builtIn("protobuf/struct", StructProto::getDescriptor),
                    builtIn("protobuf/timestamp", TimestampProto::getDescriptor),
                    builtIn("protobuf/type", TypeProto::getDescriptor),
                    builtIn("protobuf/wrappers", WrappersProto::getDescriptor),
                    builtIn("type/calendar_period", CalendarPeriodProto::getDescriptor),
                    builtIn("type/color", ColorProto::getDescriptor),
                    builtIn("type/date", DateProto::getDescriptor),
                    builtIn("type/datetime", DateTimeProto::getDescriptor),
                    builtIn("type/dayofweek", DayOfWeekProto::getDescriptor),
                    builtIn("type/decimal", DecimalProto::getDescriptor),
                    builtIn("type/expr", ExprProto::getDescriptor),
                    builtIn("type/fraction", FractionProto::getDescriptor),
                    builtIn("type/interval", IntervalProto::getDescriptor),
                    builtIn("type/latlng", LatLngProto::getDescriptor),
                    builtIn("type/money", MoneyProto::getDescriptor),
                    builtIn("type/month", MonthProto::getDescriptor),
                    builtIn("type/phone_number", PhoneNumberProto::getDescriptor),
                    builtIn("type/postal_address", PostalAddressProto::getDescriptor),
                    builtIn("type/quaternion", QuaternionProto::getDescriptor),
                    builtIn("type/timeofday", TimeOfDayProto::getDescriptor));

    private static final Map<String, String> BUILT_IN_TEXTS =
            Map.of(
                    "confluent/type/decimal.proto",
                    "syntax = \"proto3\"; package confluent.type; message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }",
                    "confluent/types/decimal.proto",
                    "syntax = \"proto3\"; import public \"confluent/type/decimal.proto\";",
                    "confluent/type/variant.proto",
                    "syntax = \"proto3\"; package confluent.type; message Variant { bytes metadata = 1; bytes value = 2; }",
                    "confluent/meta.proto",
                    """
                    syntax = "proto3"; package confluent; import "google/protobuf/descriptor.proto";
                    message Meta { string doc = 1; map<string, string> params = 2; repeated string tags = 3; repeated Rule rules = 4; }
                    message Rule { string name = 1; string doc = 2; string expr = 3; string sql = 4; }
                    extend google.protobuf.FileOptions { Meta file_meta = 1088; }
                    extend google.protobuf.MessageOptions { Meta message_meta = 1088; }
                    extend google.protobuf.FieldOptions { Meta field_meta = 1088; }
                    extend google.protobuf.EnumOptions { Meta enum_meta = 1088; }
                    extend google.protobuf.EnumValueOptions { Meta enum_value_meta = 1088; }
                    """);

    private final Imports imports;
    private final Map<String, FileDescriptor> linked = new HashMap<>();
    private final Set<String> linking = new HashSet<>();
    private final Set<String> missing = new LinkedHashSet<>();

    public ProtoLinker(Imports imports) {
        this.imports = imports;
    }

    private static Map.Entry<String, Supplier<FileDescriptor>> builtIn(
            String name, Supplier<FileDescriptor> file) {
        return Map.entry("google/%s.proto".formatted(name), file);
    }

    /// Returns the declarations of one of Confluent's files, or null.
    public static @Nullable String builtInText(String name) {
        return BUILT_IN_TEXTS.get(name);
    }

    /// Returns false if a schema can only be a descriptor in Base64.
    public static boolean isText(String schema) {
        return schema.chars().anyMatch(c -> c == '{' || c == ';');
    }

    /// Returns the imports that were not available.
    public Set<String> missing() {
        return missing;
    }

    /// @throws IllegalArgumentException if the imports form a cycle
    public FileDescriptor link(FileDescriptorProto file) throws DescriptorValidationException {
        var dependencies = new FileDescriptor[file.getDependencyCount()];
        for (int i = 0; i < dependencies.length; i++) {
            dependencies[i] = imported(file.getDependency(i));
        }
        return FileDescriptor.buildFrom(file, dependencies);
    }

    private FileDescriptor imported(String name) throws DescriptorValidationException {
        var known = BUILT_IN.containsKey(name) ? BUILT_IN.get(name).get() : linked.get(name);
        if (known != null) {
            return known;
        }
        if (!linking.add(name)) {
            throw new IllegalArgumentException("%s imports itself".formatted(quote(name)));
        }
        var declarations = imports.find(name);
        if (declarations == null) {
            missing.add(name);
            declarations = FileDescriptorProto.newBuilder().setName(name).build();
        }
        var file = link(declarations);
        linked.put(name, file);
        return file;
    }
}
