package io.moldau.broker.registry.format.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.Message;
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

    private final ProtoOptionPrinter options;
    private final Style style;
    private final StringBuilder out = new StringBuilder();
    private String indent = "";
    private boolean isProto3;

    enum Style {
        CANONICAL,

        /// Sorts what has no order.
        SORTED,

        /// Prints every map as a map.
        ALL_MAPS
    }

    ProtoPrinter(ExtensionRegistry extensions, Style style) {
        this.options = new ProtoOptionPrinter(extensions);
        this.style = style;
    }

    /// Returns the name of the type that the compiler generates for a map field.
    static String entryName(String field) {
        return camelCase("_" + field) + "Entry";
    }

    private static String camelCase(String name) {
        return Pattern.compile("_+(.?)")
                .matcher(name)
                .replaceAll(match -> match.group(1).toUpperCase(Locale.ROOT));
    }

    static String typeOf(FieldDescriptor field) {
        return switch (field.getType()) {
            case MESSAGE -> "." + field.getMessageType().getFullName();
            case ENUM -> "." + field.getEnumType().getFullName();
            case GROUP ->
                    throw new InvalidSchemaException(
                            "Groups are not supported. Use a nested message.");
            default -> field.getType().name().toLowerCase(Locale.ROOT);
        };
    }

    String print(FileDescriptor file) {
        var proto = file.toProto();
        isProto3 = proto.getSyntax().equals("proto3");
        line("syntax = \"%s\";".formatted(isProto3 ? "proto3" : "proto2"));
        if (!file.getPackage().isEmpty()) {
            line("package %s;".formatted(file.getPackage()));
        }
        var imports = new ArrayList<String>();
        for (int i = 0; i < proto.getDependencyCount(); i++) {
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
        section(ordered(imports, Comparator.naturalOrder()), this::line);
        optionLines(proto.getOptions());
        types(file.getMessageTypes(), file.getEnumTypes());
        extensions(file.getExtensions());
        section(file.getServices(), this::service);
        return out.toString();
    }

    private void types(List<Descriptor> messages, List<EnumDescriptor> enums) {
        var all = new ArrayList<Runnable>();
        messages.forEach(type -> all.add(() -> message(type)));
        ordered(enums, Comparator.comparing(EnumDescriptor::getName))
                .forEach(type -> all.add(() -> enumeration(type)));
        section(all, Runnable::run);
    }

    private void message(Descriptor type) {
        var proto = type.toProto();
        var maps = mapTypes(type);
        open("message " + type.getName());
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
                proto.getExtensionRangeList(),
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
                        .filter(field ->
                                field.isMapField()
                                        && field.getMessageType().getFields().size() == 2)
                        .filter(field ->
                                field.getMessageType()
                                        .getFullName()
                                        .equals(
                                                type.getFullName()
                                                        + "."
                                                        + entryName(field.getName())))
                        .map(FieldDescriptor::getMessageType)
                        .collect(Collectors.toSet());
        return style == Style.ALL_MAPS
                ? generated
                : type.getNestedTypes().reversed().stream()
                        .takeWhile(generated::contains)
                        .collect(Collectors.toSet());
    }

    private void oneOf(OneofDescriptor oneOf) {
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
        var all = new ArrayList<>(options.print(proto.getOptions()));
        if (proto.hasDefaultValue()) {
            all.add("default = " + ProtoOptionPrinter.valueOf(field, field.getDefaultValue()));
        }
        if (proto.hasJsonName() && !proto.getJsonName().equals(camelCase(field.getName()))) {
            all.add("json_name = " + ProtoOptionPrinter.literal(proto.getJsonName()));
        }
        line("%s %s = %s%s;".formatted(type, field.getName(), field.getNumber(), bracketed(all)));
    }

    private String labelOf(FieldDescriptor field) {
        if (field.isRepeated() || field.isRequired()) {
            return field.isRepeated() ? "repeated " : "required ";
        }
        boolean isExplicit =
                isProto3
                        ? field.toProto().getProto3Optional() && !field.isExtension()
                        : field.getRealContainingOneof() == null;
        return isExplicit ? "optional " : "";
    }

    private void enumeration(EnumDescriptor type) {
        var proto = type.toProto();
        open("enum " + type.getName());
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
                                .thenComparingInt(EnumValueDescriptor::getNumber)),
                each ->
                        line(
                                "%s = %s%s;"
                                        .formatted(
                                                each.getName(),
                                                each.getNumber(),
                                                bracketed(
                                                        options.print(
                                                                each.toProto().getOptions())))));
        close();
    }

    private void extensions(List<FieldDescriptor> fields) {
        section(
                byNumber(fields),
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
            if (options.print(method.toProto().getOptions()).isEmpty()) {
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
        var all =
                Stream.concat(ranges.stream(), names.stream().map(ProtoOptionPrinter::literal))
                        .toList();
        section(
                ordered(all, Comparator.naturalOrder()),
                each -> line("reserved %s;".formatted(each)));
    }

    private static String range(int first, int last) {
        return first == last
                ? Integer.toString(first)
                : first + " to " + (last >= FIELD_NUMBER_MAX ? "max" : Integer.toString(last));
    }

    private void optionLines(Message declared) {
        section(options.print(declared), each -> line("option %s;".formatted(each)));
    }

    private static String bracketed(List<String> options) {
        return options.isEmpty() ? "" : " [" + String.join(", ", options) + "]";
    }

    private List<FieldDescriptor> byNumber(List<FieldDescriptor> fields) {
        return ordered(fields, Comparator.comparingInt(FieldDescriptor::getNumber));
    }

    private <T> List<T> ordered(List<T> items, Comparator<T> order) {
        return style == Style.SORTED ? items.stream().sorted(order).toList() : items;
    }

    /// Separates the items from what precedes them in their block.
    private <T> void section(List<T> items, Consumer<T> printer) {
        if (!items.isEmpty() && out.charAt(out.length() - 2) != '{') {
            out.append('\n');
        }
        items.forEach(printer);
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
        if (out.length() > CHARS_MAX) {
            throw new InvalidSchemaException(
                    "With the full names of its types, the schema exceeds %s characters."
                            .formatted(CHARS_MAX));
        }
    }
}
