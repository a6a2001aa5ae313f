package io.moldau.broker.records.schema;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import java.util.Locale;
import java.util.regex.Pattern;

/// Converts the syntax tree of a `.proto` file into a descriptor, without services, extensions and
/// the options that do not affect the encoding. `protobuf-java` has no parser.
public record ProtoText(boolean isProto3) {
    private static final Pattern SCALAR =
            Pattern.compile("double|float|bool|string|bytes|([us]?int|s?fixed)(32|64)");
    private static final Pattern MAP = Pattern.compile("map<\\s*(\\w+)\\s*,\\s*([\\w.]+)\\s*>");

    /// The fields of a message precede those of its oneofs.
    public static FileDescriptorProto convert(String name, ProtoFileElement parsed) {
        var edition = ProtoEditions.editionOf(parsed.getOptions());
        var converter = new ProtoText(edition.isEmpty() && parsed.getSyntax() == Syntax.PROTO_3);
        var file =
                FileDescriptorProto.newBuilder()
                        .setName(name)
                        .setSyntax(converter.isProto3 ? "proto3" : "proto2");
        edition.ifPresent(each -> file.setSyntax("editions").setEdition(each));
        ProtoEditions.readFeatures(
                parsed.getOptions(), features -> file.getOptionsBuilder().setFeatures(features));
        if (parsed.getPackageName() != null) {
            file.setPackage(parsed.getPackageName());
        }
        file.addAllDependency(parsed.getImports()).addAllDependency(parsed.getWeakImports());
        parsed.getPublicImports()
                .forEach(path ->
                        file.addPublicDependency(file.getDependencyCount()).addDependency(path));
        for (var type : parsed.getTypes()) {
            if (type instanceof MessageElement message) {
                file.addMessageType(converter.message(message));
            } else {
                file.addEnumType(enumeration((EnumElement) type));
            }
        }
        return file.build();
    }

    private static EnumDescriptorProto enumeration(EnumElement element) {
        var type = EnumDescriptorProto.newBuilder().setName(element.getName());
        ProtoEditions.readFeatures(
                element.getOptions(), features -> type.getOptionsBuilder().setFeatures(features));
        element.getConstants()
                .forEach(constant ->
                        type.addValueBuilder()
                                .setName(constant.getName())
                                .setNumber(constant.getTag()));
        return type.build();
    }

    private DescriptorProto message(MessageElement element) {
        var type = DescriptorProto.newBuilder().setName(element.getName());
        if (element.getOptions().stream()
                .anyMatch(option ->
                        option.getName().equals("map_entry")
                                && option.getValue().toString().equals("true"))) {
            type.getOptionsBuilder().setMapEntry(true);
        }
        ProtoEditions.readFeatures(
                element.getOptions(), features -> type.getOptionsBuilder().setFeatures(features));
        // The declared types precede those of maps, so that their indexes are those of the text.
        for (var nested : element.getNestedTypes()) {
            if (nested instanceof MessageElement message) {
                type.addNestedType(message(message));
            } else {
                type.addEnumType(enumeration((EnumElement) nested));
            }
        }
        element.getFields().forEach(field -> addField(type, field));
        for (var oneOf : element.getOneOfs()) {
            oneOf.getFields()
                    .forEach(
                            field -> addField(type, field).setOneofIndex(type.getOneofDeclCount()));
            var declared = type.addOneofDeclBuilder().setName(oneOf.getName());
            ProtoEditions.readFeatures(
                    oneOf.getOptions(),
                    features -> declared.getOptionsBuilder().setFeatures(features));
        }
        // An optional field of proto3 is a oneof of its own, and these must come last.
        for (var field : type.getFieldBuilderList()) {
            if (field.getProto3Optional()) {
                field.setOneofIndex(type.getOneofDeclCount());
                type.addOneofDeclBuilder().setName("_" + field.getName());
            }
        }
        return type.build();
    }

    public FieldDescriptorProto.Builder addField(
            DescriptorProto.Builder type, FieldElement element) {
        var map = MAP.matcher(element.getType());
        var typeName = element.getType();
        if (map.matches()) {
            typeName = "_%sEntry".formatted(element.getName());
            var entry = type.addNestedTypeBuilder().setName(typeName);
            entry.getOptionsBuilder().setMapEntry(true);
            addField(entry, "key", 1, map.group(1));
            addField(entry, "value", 2, map.group(2));
            ProtoEditions.readFeatures(
                    element.getOptions(),
                    features ->
                            entry.getFieldBuilderList()
                                    .forEach(each ->
                                            each.getOptionsBuilder().setFeatures(features)));
        }
        var field = addField(type, element.getName(), element.getTag(), typeName);
        if (map.matches() || element.getLabel() == Field.Label.REPEATED) {
            field.setLabel(FieldDescriptorProto.Label.LABEL_REPEATED);
        } else if (element.getLabel() == Field.Label.REQUIRED) {
            field.setLabel(FieldDescriptorProto.Label.LABEL_REQUIRED);
        } else if (element.getLabel() == Field.Label.OPTIONAL && isProto3) {
            field.setProto3Optional(true);
        }
        for (var option : element.getOptions()) {
            if (option.getName().equals("packed") && !option.isParenthesized()) {
                field.getOptionsBuilder().setPacked(option.getValue().toString().equals("true"));
            }
        }
        ProtoEditions.readFeatures(
                element.getOptions(), features -> field.getOptionsBuilder().setFeatures(features));
        if (element.getJsonName() != null) {
            field.setJsonName(element.getJsonName());
        }
        return field;
    }

    private static FieldDescriptorProto.Builder addField(
            DescriptorProto.Builder type, String name, int number, String typeName) {
        var field =
                type.addFieldBuilder()
                        .setName(name)
                        .setNumber(number)
                        .setLabel(FieldDescriptorProto.Label.LABEL_OPTIONAL);
        return SCALAR.matcher(typeName).matches()
                ? field.setType(
                        FieldDescriptorProto.Type.valueOf(
                                "TYPE_" + typeName.toUpperCase(Locale.ROOT)))
                : field.setTypeName(typeName);
    }
}
