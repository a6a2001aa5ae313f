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
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.Message;
import io.moldau.broker.records.schema.ProtoEditions;
import io.moldau.broker.registry.format.InvalidSchemaException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.IntConsumer;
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
    private static final Pattern UNDERSCORES = Pattern.compile("_+(.?)");
    private static final Pattern NOT_NAME = Pattern.compile("[() ]");
    private static final Pattern IDENTIFIER = Pattern.compile("[A-Za-z_]\\w*");

    private final ProtoOptionPrinter options;
    private final Style style;
    private final ProtoWriter out;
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

        /// Like `MAPS_LAST`, and sorted and laid out as Confluent's registry normalizes a file.
        CONFLUENT,

        /// Prints a file with an edition as proto2, and the keywords of the editions as options.
        PROTO2,

        /// Omits extensions, and all custom options but Confluent's.
        WITHOUT_EXTENSIONS;

        boolean hasMapsLast() {
            return this == MAPS_LAST || this == CONFLUENT;
        }

        boolean sortsAll() {
            return this == COMPARABLE || this == CONFLUENT;
        }
    }

    /// @param beforeOptions gets the size of the options of each declaration before they are parsed
    ProtoPrinter(ExtensionRegistry extensions, IntConsumer beforeOptions, Style style) {
        this.options = new ProtoOptionPrinter(extensions, beforeOptions, style == Style.CONFLUENT);
        this.style = style;
        this.out = new ProtoWriter(style == Style.CONFLUENT);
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
        if (isProto3 || style != Style.CONFLUENT) {
            out.line(
                    isEdition
                            ? edition
                            : "syntax = \"%s\";".formatted(isProto3 ? "proto3" : "proto2"));
        }
        if (!file.getPackage().isEmpty()) {
            out.line("package %s;".formatted(file.getPackage()));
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
        out.section(
                ordered(
                        style.sortsAll() ? imports.stream().distinct().toList() : imports,
                        Comparator.naturalOrder()),
                out::line);
        if (proto.hasEdition() && !isEdition) {
            out.section(List.of("option " + edition), out::line);
        }
        optionLines(proto.getOptions());
        types(file.getMessageTypes(), file.getEnumTypes());
        extensions(file.getExtensions());
        out.section(file.getServices(), this::service);
        return out.text();
    }

    private void types(List<Descriptor> messages, List<EnumDescriptor> enums) {
        var all = new ArrayList<Runnable>();
        messages.stream()
                .sorted(
                        Comparator.comparing(
                                type -> style.hasMapsLast() && type.getOptions().getMapEntry()))
                .forEach(type -> all.add(() -> message(type)));
        (style == Style.CONFLUENT
                        ? enums
                        : ordered(enums, Comparator.comparing(EnumDescriptor::getName)))
                .forEach(type -> all.add(() -> enumeration(type)));
        out.section(all, Runnable::run);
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
        out.section(
                byNumber(
                        type.getFields().stream()
                                .filter(field -> field.getRealContainingOneof() == null)
                                .toList()),
                field -> field(field, isPrintedAsMap(field, maps)));
        out.section(
                ordered(
                        type.getRealOneofs(),
                        style == Style.CONFLUENT
                                ? Comparator.comparingInt(ProtoPrinter::firstNumber)
                                : Comparator.comparing(OneofDescriptor::getName)),
                this::oneOf);
        out.section(
                style == Style.WITHOUT_EXTENSIONS
                        ? List.<ExtensionRange>of()
                        : comparable(
                                proto.getExtensionRangeList(),
                                Comparator.comparingInt(ExtensionRange::getStart)),
                each ->
                        out.line(
                                "extensions %s;"
                                        .formatted(range(each.getStart(), each.getEnd() - 1))));
        extensions(type.getExtensions());
        types(
                type.getNestedTypes().stream().filter(nested -> !maps.contains(nested)).toList(),
                type.getEnumTypes());
        out.close();
    }

    private static int firstNumber(OneofDescriptor oneOf) {
        return oneOf.getFields().stream().mapToInt(FieldDescriptor::getNumber).min().orElse(0);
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
        return style.hasMapsLast()
                ? generated
                : type.getNestedTypes().reversed().stream()
                        .takeWhile(generated::contains)
                        .collect(Collectors.toSet());
    }

    /// A field may use the type of another map, and another message may have the name for its own.
    private static boolean isPrintedAsMap(FieldDescriptor field, Set<Descriptor> maps) {
        if (!field.isMapField() || !maps.contains(field.getMessageType())) {
            return false;
        }
        var named = field.getContainingType().findNestedTypeByName(entryName(field.getName()));
        return named == null || named.equals(field.getMessageType());
    }

    /// Returns whether `map<K, V>` can express the type.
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
        out.open("oneof " + oneOf.getName());
        optionLines(oneOf.toProto().getOptions());
        out.section(byNumber(oneOf.getFields()), field -> field(field, false));
        out.close();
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
        if (proto.hasJsonName()
                && (style == Style.CONFLUENT
                        || !proto.getJsonName().equals(camelCase(field.getName())))) {
            all.add("json_name = " + ProtoOptionPrinter.literal(proto.getJsonName()));
        }
        out.line(
                "%s %s = %s%s;"
                        .formatted(
                                type,
                                field.getName(),
                                field.getNumber(),
                                out.bracketed(byName(all))));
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
        var constants = constantsOf(type);
        if (style == Style.CONFLUENT) {
            optionsOf(proto.getOptions()).forEach(this::optionLine);
            constants.forEach(this::constant);
        } else {
            optionLines(proto.getOptions());
            out.section(constants, this::constant);
        }
        out.close();
    }

    /// The first constant is the default, so it or an alias of it stays first.
    private List<EnumValueDescriptor> constantsOf(EnumDescriptor type) {
        int first = type.getValues().getFirst().getNumber();
        return ordered(
                type.getValues(),
                Comparator.comparing((EnumValueDescriptor each) ->
                                style.sortsAll() ? each.getNumber() != first : each.getIndex() > 0)
                        .thenComparingInt(EnumValueDescriptor::getNumber)
                        .thenComparing(each -> style.sortsAll() ? each.getName() : ""));
    }

    private void constant(EnumValueDescriptor constant) {
        var all = optionsOf(constant.toProto().getOptions());
        out.line(
                "%s = %s%s;"
                        .formatted(constant.getName(), constant.getNumber(), out.bracketed(all)));
    }

    private void extensions(List<FieldDescriptor> fields) {
        if (style == Style.CONFLUENT) {
            var byType =
                    fields.stream()
                            .collect(
                                    Collectors.groupingBy(
                                            FieldDescriptor::getContainingType,
                                            LinkedHashMap::new,
                                            Collectors.toList()));
            out.section(List.copyOf(byType.values()), each -> extend(byNumber(each)));
        } else if (style != Style.WITHOUT_EXTENSIONS) {
            out.section(
                    byNumber(comparable(fields, Comparator.comparing(FieldDescriptor::getName))),
                    each -> extend(List.of(each)));
        }
    }

    private void extend(List<FieldDescriptor> fields) {
        out.open("extend ." + fields.getFirst().getContainingType().getFullName());
        fields.forEach(field -> field(field, false));
        out.close();
    }

    private void service(ServiceDescriptor service) {
        out.open("service " + service.getName());
        optionLines(service.toProto().getOptions());
        if (style == Style.CONFLUENT) {
            out.section(service.getMethods(), this::method);
        } else {
            service.getMethods().forEach(this::method);
        }
        out.close();
    }

    private void method(MethodDescriptor method) {
        var head =
                "rpc %s (%s.%s) returns (%s.%s)"
                        .formatted(
                                method.getName(),
                                method.isClientStreaming() ? "stream " : "",
                                method.getInputType().getFullName(),
                                method.isServerStreaming() ? "stream " : "",
                                method.getOutputType().getFullName());
        if (optionsOf(method.toProto().getOptions()).isEmpty()) {
            out.line(head + ";");
        } else {
            out.open(head);
            optionLines(method.toProto().getOptions());
            out.close(style == Style.CONFLUENT ? "};" : "}");
        }
    }

    private void reserved(List<String> ranges, List<String> names) {
        var all = Stream.concat(ranges.stream(), names.stream().map(this::reservedName)).toList();
        out.section(
                ordered(
                        all,
                        style == Style.CONFLUENT
                                ? Comparator.comparingLong(ProtoPrinter::startOf)
                                        .thenComparing(Comparator.naturalOrder())
                                : Comparator.naturalOrder()),
                each -> out.line("reserved %s;".formatted(each)));
    }

    /// Reserved names follow all ranges.
    private static long startOf(String reserved) {
        return reserved.startsWith("\"")
                ? Long.MAX_VALUE
                : Long.parseLong(reserved.split(" ", 2)[0]);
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
        out.section(optionsOf(declared), this::optionLine);
    }

    private void optionLine(String option) {
        out.line("option %s;".formatted(option));
    }

    private List<String> optionsOf(Message declared) {
        var all = options.print(declared);
        if (style == Style.WITHOUT_EXTENSIONS) {
            return all.stream()
                    .filter(each -> !each.startsWith("(") || each.startsWith("(confluent."))
                    .toList();
        }
        return byName(all);
    }

    /// The values of a repeated option keep their order.
    private List<String> byName(List<String> all) {
        return comparable(
                all,
                Comparator.comparing(each ->
                        NOT_NAME.matcher(each.substring(0, each.indexOf('='))).replaceAll("")));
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
        return style.sortsAll() ? items.stream().sorted(order).toList() : items;
    }

    private void openType(String head, SymbolVisibility visibility) {
        var keyword =
                switch (visibility) {
                    case VISIBILITY_UNSET -> "";
                    case VISIBILITY_EXPORT -> "export";
                    case VISIBILITY_LOCAL -> "local";
                };
        out.open(isEdition && !keyword.isEmpty() ? keyword + " " + head : head);
        if (!isEdition && !keyword.isEmpty()) {
            out.line("option %s = %s;".formatted(ProtoEditions.VISIBILITY, keyword));
        }
    }
}
