package io.moldau.broker.registry.format.protobuf;

import static io.moldau.broker.records.value.CodecException.quote;

import com.google.protobuf.DescriptorProtos.DescriptorProto.ExtensionRange;
import com.google.protobuf.DescriptorProtos.FeatureSet;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.SymbolVisibility;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Message;
import io.moldau.broker.records.schema.ProtoEditions;
import io.moldau.broker.registry.format.InvalidSchemaException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Prints a linked descriptor as a `.proto` file, with the full names of all types.
///
/// A record selects its message type by its index in the file, so messages keep their order. The
/// type that the compiler generates for a map has an index too. It is therefore printed, instead of
/// the map, if a declared type follows it.
@NullMarked
final class ProtoPrinter {
    private static final int FIELD_NUMBER_MAX = (1 << 29) - 1;
    private static final int CHARS_MAX = 4 << 20;
    private static final Pattern UNDERSCORES = Pattern.compile("_+(.?)");
    private static final Pattern IDENTIFIER = Pattern.compile("[A-Za-z_]\\w*");

    private final ProtoOptionPrinter options;
    private final Style style;
    private final StringBuilder out = new StringBuilder();
    private String indent = "";
    private boolean isProto3;

    /// Whether the keywords of the editions are printed.
    private boolean isEdition;

    enum Style {
        CANONICAL,

        /// Sorts what has no order.
        SORTED,

        /// Also ignores the order of aliases, extension ranges and options, and repeated imports.
        /// No stored digest depends on it.
        COMPARABLE,

        /// Gives no index to the type of a map: it is printed as a map, or after the other types.
        MAPS_LAST,

        /// Prints a file with an edition as proto2, and the keywords of the editions as options.
        PROTO2,

        /// Omits extensions, and all custom options but Confluent's.
        WITHOUT_EXTENSIONS
    }

    ProtoPrinter(ProtoOptionPrinter options, Style style) {
        this.options = options;
        this.style = style;
    }

    /// Returns the name of the type that the compiler generates for a map field.
    static String entryName(String field) {
        return camelCase("_" + field) + "Entry";
    }

    private static String camelCase(String name) {
        return UNDERSCORES
                .matcher(name)
                .replaceAll(match -> match.group(1).toUpperCase(Locale.ROOT));
    }

    static String typeOf(FieldDescriptor field) {
        return switch (field.getType()) {
            case MESSAGE, GROUP -> "." + field.getMessageType().getFullName();
            case ENUM -> "." + field.getEnumType().getFullName();
            default -> field.getType().name().toLowerCase(Locale.ROOT);
        };
    }

    /// @param importCount the number of imports to print
    String print(FileDescriptor file, int importCount) {
        var proto = file.toProto();
        isProto3 = proto.getSyntax().equals("proto3");
        isEdition = proto.hasEdition() && style != Style.PROTO2;
        var edition =
                proto.hasEdition()
                        ? "%s = \"%s\";"
                                .formatted(
                                        ProtoEditions.EDITION,
                                        ProtoEditions.nameOf(proto.getEdition()))
                        : "";
        line(isEdition ? edition : "syntax = \"%s\";".formatted(isProto3 ? "proto3" : "proto2"));
        if (!file.getPackage().isEmpty()) {
            line("package %s;".formatted(file.getPackage()));
        }
        var imports = new ArrayList<String>();
        for (int i = 0; i < importCount; i++) {
            var kind =
                    proto.getPublicDependencyList().contains(i)
                            ? "public "
                            : proto.getWeakDependencyList().contains(i) ? "weak " : "";
            imports.add(
                    "import %s%s;"
                            .formatted(kind, ProtoOptionPrinter.literal(proto.getDependency(i))));
        }
        // The parser lists plain imports first, then weak ones.
        imports.sort(
                Comparator.comparing((String each) -> each.startsWith("import public"))
                        .thenComparing(each -> each.startsWith("import weak")));
        section(
                ordered(
                        style == Style.COMPARABLE ? imports.stream().distinct().toList() : imports,
                        Comparator.naturalOrder()),
                this::line);
        if (proto.hasEdition() && !isEdition) {
            section(List.of("option " + edition), this::line);
        }
        optionLines(proto.getOptions());
        types(file.getMessageTypes(), file.getEnumTypes());
        extensions(file.getExtensions());
        section(file.getServices(), this::service);
        return out.toString();
    }

    private void types(List<Descriptor> messages, List<EnumDescriptor> enums) {
        var all = new ArrayList<Runnable>();
        messages.stream()
                .sorted(
                        Comparator.comparing(type ->
                                style == Style.MAPS_LAST && type.getOptions().getMapEntry()))
                .forEach(type -> all.add(() -> message(type)));
        ordered(enums, Comparator.comparing(EnumDescriptor::getName))
                .forEach(type -> all.add(() -> enumeration(type)));
        section(all, Runnable::run);
    }

    private void message(Descriptor type) {
        var proto = type.toProto();
        var maps = mapTypes(type);
        openType("message " + type.getName(), proto.getVisibility());
        var reserved = new ArrayList<String>();
        proto.getReservedRangeList()
                .forEach(each -> reserved.add(range(each.getStart(), each.getEnd() - 1)));
        reserved(reserved, proto.getReservedNameList());
        optionLines(proto.getOptions());
        section(
                byNumber(
                        type.getFields().stream()
                                .filter(field -> field.getRealContainingOneof() == null)
                                .toList()),
                field -> field(field, field.isMapField() && maps.contains(field.getMessageType())));
        section(
                ordered(type.getRealOneofs(), Comparator.comparing(OneofDescriptor::getName)),
                this::oneOf);
        section(
                style == Style.WITHOUT_EXTENSIONS
                        ? List.<ExtensionRange>of()
                        : comparable(
                                proto.getExtensionRangeList(),
                                Comparator.comparingInt(ExtensionRange::getStart)),
                each ->
                        line(
                                "extensions %s;"
                                        .formatted(range(each.getStart(), each.getEnd() - 1))));
        extensions(type.getExtensions());
        types(
                type.getNestedTypes().stream().filter(nested -> !maps.contains(nested)).toList(),
                type.getEnumTypes());
        close();
    }

    /// Returns the nested types that are printed as maps.
    private Set<Descriptor> mapTypes(Descriptor type) {
        var generated =
                type.getFields().stream()
                        .filter(field -> field.isMapField() && isEntry(field.getMessageType()))
                        .filter(field ->
                                field.getMessageType()
                                        .getFullName()
                                        .equals(
                                                type.getFullName()
                                                        + "."
                                                        + entryName(field.getName())))
                        .map(FieldDescriptor::getMessageType)
                        .collect(Collectors.toSet());
        return style == Style.MAPS_LAST
                ? generated
                : type.getNestedTypes().reversed().stream()
                        .takeWhile(generated::contains)
                        .collect(Collectors.toSet());
    }

    /// Returns whether `map<K, V>` can stand for the type.
    private static boolean isEntry(Descriptor type) {
        var fields = type.getFields();
        return fields.size() == 2
                && fields.get(0).getNumber() == 1
                && fields.get(1).getNumber() == 2
                && !fields.get(0).toProto().hasTypeName()
                && fields.stream().noneMatch(FieldDescriptor::isRepeated)
                && type.getNestedTypes().isEmpty()
                && type.getEnumTypes().isEmpty();
    }

    private void oneOf(OneofDescriptor oneOf) {
        if (oneOf.getFields().stream()
                .anyMatch(field -> field.isRepeated() || field.isRequired())) {
            throw new InvalidSchemaException(
                    "The oneof %s has a map, a repeated field or a required one."
                            .formatted(quote(oneOf.getFullName())));
        }
        open("oneof " + oneOf.getName());
        optionLines(oneOf.toProto().getOptions());
        section(byNumber(oneOf.getFields()), field -> field(field, false));
        close();
    }

    private void field(FieldDescriptor field, boolean isMap) {
        var proto = field.toProto();
        var type =
                isMap
                        ? "map<%s, %s>"
                                .formatted(
                                        typeOf(field.getMessageType().getFields().get(0)),
                                        typeOf(field.getMessageType().getFields().get(1)))
                        : labelOf(field) + typeOf(field);
        var declared = proto.getOptions();
        if (proto.getType() == FieldDescriptorProto.Type.TYPE_GROUP) {
            var builder = declared.toBuilder();
            builder.getFeaturesBuilder().setMessageEncoding(FeatureSet.MessageEncoding.DELIMITED);
            declared = builder.build();
        }
        var all = new ArrayList<>(optionsOf(declared));
        if (proto.hasDefaultValue()) {
            all.add("default = " + options.valueOf(field, field.getDefaultValue()));
        }
        if (proto.hasJsonName() && !proto.getJsonName().equals(camelCase(field.getName()))) {
            all.add("json_name = " + ProtoOptionPrinter.literal(proto.getJsonName()));
        }
        line("%s %s = %s%s;".formatted(type, field.getName(), field.getNumber(), bracketed(all)));
    }

    private String labelOf(FieldDescriptor field) {
        if (field.isRepeated()) {
            return "repeated ";
        }
        // In an edition, a feature says that a field is required.
        if (field.isRequired() && !isProto3 && !field.getFile().toProto().hasEdition()) {
            return "required ";
        }
        boolean isExplicit =
                isProto3
                        ? field.toProto().getProto3Optional() && !field.isExtension()
                        : !isEdition && field.getRealContainingOneof() == null;
        return isExplicit ? "optional " : "";
    }

    private void enumeration(EnumDescriptor type) {
        var proto = type.toProto();
        openType("enum " + type.getName(), proto.getVisibility());
        var reserved = new ArrayList<String>();
        proto.getReservedRangeList()
                .forEach(each -> reserved.add(range(each.getStart(), each.getEnd())));
        reserved(reserved, proto.getReservedNameList());
        optionLines(proto.getOptions());
        // The first constant is the default.
        section(
                ordered(
                        type.getValues(),
                        Comparator.comparing((EnumValueDescriptor each) -> each.getIndex() > 0)
                                .thenComparingInt(EnumValueDescriptor::getNumber)
                                .thenComparing(
                                        each -> style == Style.COMPARABLE ? each.getName() : "")),
                each ->
                        line(
                                "%s = %s%s;"
                                        .formatted(
                                                each.getName(),
                                                each.getNumber(),
                                                bracketed(
                                                        optionsOf(each.toProto().getOptions())))));
        close();
    }

    private void extensions(List<FieldDescriptor> fields) {
        section(
                style == Style.WITHOUT_EXTENSIONS
                        ? List.<FieldDescriptor>of()
                        : byNumber(
                                comparable(fields, Comparator.comparing(FieldDescriptor::getName))),
                field -> {
                    open("extend ." + field.getContainingType().getFullName());
                    field(field, false);
                    close();
                });
    }

    private void service(ServiceDescriptor service) {
        open("service " + service.getName());
        optionLines(service.toProto().getOptions());
        for (var method : service.getMethods()) {
            var head =
                    "rpc %s (%s.%s) returns (%s.%s)"
                            .formatted(
                                    method.getName(),
                                    method.isClientStreaming() ? "stream " : "",
                                    method.getInputType().getFullName(),
                                    method.isServerStreaming() ? "stream " : "",
                                    method.getOutputType().getFullName());
            if (optionsOf(method.toProto().getOptions()).isEmpty()) {
                line(head + ";");
            } else {
                open(head);
                optionLines(method.toProto().getOptions());
                close();
            }
        }
        close();
    }

    private void reserved(List<String> ranges, List<String> names) {
        var all = Stream.concat(ranges.stream(), names.stream().map(this::reservedName)).toList();
        section(
                ordered(all, Comparator.naturalOrder()),
                each -> line("reserved %s;".formatted(each)));
    }

    private String reservedName(String name) {
        return isEdition && IDENTIFIER.matcher(name).matches()
                ? name
                : ProtoOptionPrinter.literal(name);
    }

    private static String range(int first, int last) {
        return first == last
                ? Integer.toString(first)
                : first + " to " + (last >= FIELD_NUMBER_MAX ? "max" : Integer.toString(last));
    }

    private void optionLines(Message declared) {
        section(optionsOf(declared), each -> line("option %s;".formatted(each)));
    }

    private List<String> optionsOf(Message declared) {
        var all = options.print(declared);
        if (style == Style.WITHOUT_EXTENSIONS) {
            return all.stream()
                    .filter(each -> !each.startsWith("(") || each.startsWith("(confluent."))
                    .toList();
        }
        // The values of a repeated option keep their order.
        return comparable(all, Comparator.comparing(each -> each.substring(0, each.indexOf('='))));
    }

    private static String bracketed(List<String> options) {
        return options.isEmpty() ? "" : " [" + String.join(", ", options) + "]";
    }

    private List<FieldDescriptor> byNumber(List<FieldDescriptor> fields) {
        return ordered(fields, Comparator.comparingInt(FieldDescriptor::getNumber));
    }

    private <T> List<T> ordered(List<T> items, Comparator<T> order) {
        return style == Style.SORTED
                ? items.stream().sorted(order).toList()
                : comparable(items, order);
    }

    private <T> List<T> comparable(List<T> items, Comparator<T> order) {
        return style == Style.COMPARABLE ? items.stream().sorted(order).toList() : items;
    }

    /// Separates the items from what precedes them in their block.
    private <T> void section(List<T> items, Consumer<T> printer) {
        if (!items.isEmpty() && out.charAt(out.length() - 2) != '{') {
            out.append('\n');
        }
        items.forEach(printer);
    }

    private void openType(String head, SymbolVisibility visibility) {
        var keyword =
                switch (visibility) {
                    case VISIBILITY_UNSET -> "";
                    case VISIBILITY_EXPORT -> "export";
                    case VISIBILITY_LOCAL -> "local";
                };
        open(isEdition && !keyword.isEmpty() ? keyword + " " + head : head);
        if (!isEdition && !keyword.isEmpty()) {
            line("option %s = %s;".formatted(ProtoEditions.VISIBILITY, keyword));
        }
    }

    private void open(String head) {
        line(head + " {");
        indent += "  ";
    }

    private void close() {
        indent = indent.substring(2);
        line("}");
    }

    private void line(String text) {
        out.append(indent).append(text).append('\n');
        checkLength(out.length());
    }

    static void checkLength(long chars) {
        if (chars > CHARS_MAX) {
            throw new InvalidSchemaException(
                    "With the full names of its types, the schema exceeds %s characters."
                            .formatted(CHARS_MAX));
        }
    }
}
