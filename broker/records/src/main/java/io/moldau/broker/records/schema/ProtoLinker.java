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
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Links a `.proto` file with its imports, for the codecs and for the registry. Not thread-safe.
///
/// An import that is not available counts as empty, because many imports define only options. As in
/// Confluent's registry, a file may also use a type whose file it does not import, if that file is
/// a reference or is built in.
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
    private final Collection<String> references;
    private final ProtoLimits limits;
    private final Map<String, FileDescriptor> linked = new HashMap<>();
    private final Set<String> linking = new HashSet<>();
    private final Set<String> missing = new LinkedHashSet<>();

    /// The imported files that declare each type, by its full name.
    private final Map<String, List<FileDescriptor>> declaring = new HashMap<>();

    /// @param references the names of the files that are known to be available
    public ProtoLinker(Imports imports, Collection<String> references, ProtoLimits limits) {
        this.imports = imports;
        this.references = references;
        this.limits = limits;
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

    /// Returns the file whose messages a record selects. For Confluent's Java serializer, a file
    /// that has only an `import public` stands for the imported one.
    public static FileDescriptor withMessages(FileDescriptor file) {
        return file.getMessageTypes().isEmpty()
                        && file.getEnumTypes().isEmpty()
                        && file.getDependencies().size() == 1
                        && file.getPublicDependencies().size() == 1
                ? file.getPublicDependencies().getFirst()
                : file;
    }

    /// Returns the imports that were not available.
    public Set<String> missing() {
        return missing;
    }

    /// The result has a further import, after the declared ones, for each file that was used
    /// without one.
    ///
    /// @throws IllegalArgumentException if the imports form a cycle, or a limit is exceeded
    public FileDescriptor link(FileDescriptorProto file) throws DescriptorValidationException {
        limits.beforeLink(file);
        var dependencies = new ArrayList<FileDescriptor>();
        for (var name : file.getDependencyList()) {
            dependencies.add(imported(name));
        }
        var scope = new Scope(file, dependencies);
        var resolved = file.toBuilder();
        ProtoNames.replaceUsed(resolved, scope::resolve);
        if (!scope.hasAll) {
            linkAllAvailable();
            ProtoNames.replaceUsed(resolved, scope::resolveOrImport);
            dependencies.stream()
                    .skip(file.getDependencyCount())
                    .forEach(added -> resolved.addDependency(added.getName()));
        }
        limits.beforeSearches(scope.names, scope.visible.size());
        return FileDescriptor.buildFrom(
                resolved.build(), dependencies.toArray(FileDescriptor[]::new));
    }

    /// A reference may import the file that is being linked, so only the root tries references.
    private void linkAllAvailable() throws DescriptorValidationException {
        var names = new LinkedHashSet<>(linking.isEmpty() ? references : List.of());
        names.addAll(new TreeSet<>(BUILT_IN.keySet()));
        BUILT_IN_TEXTS.keySet().stream()
                .filter(name -> !references.contains(name))
                .sorted()
                .forEach(names::add);
        for (var name : names) {
            if (!linking.contains(name)) {
                imported(name);
            }
        }
    }

    private FileDescriptor imported(String name) throws DescriptorValidationException {
        var known = linked.get(name);
        if (known != null) {
            return known;
        }
        if (!linking.add(name)) {
            throw new IllegalArgumentException("%s imports itself".formatted(quote(name)));
        }
        long held = limits.held();
        var file = BUILT_IN.containsKey(name) ? BUILT_IN.get(name).get() : link(declared(name));
        limits.keepSince(held);
        linking.remove(name);
        linked.put(name, file);
        ProtoNames.forEachDeclared(
                file.toProto(),
                type -> declaring.computeIfAbsent(type, _ -> new ArrayList<>(1)).add(file));
        return file;
    }

    private FileDescriptorProto declared(String name) throws DescriptorValidationException {
        long held = limits.held();
        var declarations = imports.find(name);
        limits.releaseTo(held); // The syntax tree is garbage.
        if (declarations == null) {
            missing.add(name);
            return FileDescriptorProto.newBuilder().setName(name).build();
        }
        return declarations;
    }

    /// Gives the types that one file uses their full names. The library would search each visible
    /// file for each enclosing scope, and cannot be stopped.
    private final class Scope {
        private final Set<String> own = new HashSet<>();
        private final Set<FileDescriptor> visible = new HashSet<>();
        private final List<FileDescriptor> dependencies;
        private int names;
        private boolean hasAll = true;

        Scope(FileDescriptorProto file, List<FileDescriptor> dependencies) {
            this.dependencies = dependencies;
            ProtoNames.forEachDeclared(file, own::add);
            dependencies.forEach(this::see);
        }

        private void see(FileDescriptor file) {
            limits.step(1);
            if (visible.add(file)) {
                limits.hold((long) file.getPackage().length() * file.getPackage().length() / 2);
                file.getPublicDependencies().forEach(this::see);
            }
        }

        String resolve(String scope, String name) {
            var fullName = ProtoNames.resolve(scope, name, this::isVisible);
            names++;
            hasAll &= fullName != null;
            limits.hold(fullName == null ? 0 : fullName.length());
            return fullName == null ? name : fullName;
        }

        /// @throws IllegalArgumentException if no file has the type
        String resolveOrImport(String scope, String name) {
            if (name.startsWith(".") && isVisible(name)) {
                return name;
            }
            var fullName = ProtoNames.resolve(scope, name, type -> !filesWith(type).isEmpty());
            if (fullName == null) {
                throw new IllegalArgumentException(
                        "the type %s is not defined%s"
                                .formatted(
                                        quote(name),
                                        scope.isEmpty() ? "" : " in " + quote(scope.substring(1))));
            }
            if (!isVisible(fullName)) {
                dependencies.add(filesWith(fullName).getFirst());
                see(dependencies.getLast());
            }
            limits.hold(fullName.length());
            return fullName;
        }

        private boolean isVisible(String type) {
            return filesWith(type).stream().anyMatch(visible::contains) || own.contains(type);
        }

        private List<FileDescriptor> filesWith(String type) {
            var files = declaring.getOrDefault(type, List.of());
            limits.step(1 + files.size() + type.length() / 32);
            return files;
        }
    }
}
