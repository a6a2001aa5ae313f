package io.moldau.broker.registry.format.protobuf;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import io.moldau.broker.records.schema.ProtoEditions;
import io.moldau.broker.records.schema.ProtoNames;
import io.moldau.broker.records.schema.ProtoText;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import kotlin.ranges.IntRange;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Adds to the descriptor of [ProtoText] what does not affect the encoding, but is a part of the
/// schema: options, defaults, reserved numbers, extensions and services.
///
/// @param options null to leave the options out
@NullMarked
record ProtoDeclarations(@Nullable ProtoOptions options) {
    FileDescriptorProto convert(String name, ProtoFileElement element) {
        var file = ProtoText.convert(name, element).toBuilder();
        var scope = ProtoNames.scopeOf(file.getPackage());
        for (int i = 0; i < element.getWeakImports().size(); i++) {
            file.addWeakDependency(element.getImports().size() + i);
        }
        addOptions(
                without(ProtoEditions.EDITION, element.getOptions()),
                scope,
                file::getOptionsBuilder);
        completeTypes(
                element.getTypes(), scope, file::getMessageTypeBuilder, file::getEnumTypeBuilder);
        file.addAllExtension(extensions(element.getExtendDeclarations(), scope));
        for (var service : element.getServices()) {
            var proto = file.addServiceBuilder().setName(service.getName());
            addOptions(service.getOptions(), scope, proto::getOptionsBuilder);
            for (var rpc : service.getRpcs()) {
                var method =
                        proto.addMethodBuilder()
                                .setName(rpc.getName())
                                .setInputType(rpc.getRequestType())
                                .setOutputType(rpc.getResponseType())
                                .setClientStreaming(rpc.getRequestStreaming())
                                .setServerStreaming(rpc.getResponseStreaming());
                addOptions(rpc.getOptions(), scope, method::getOptionsBuilder);
            }
        }
        return file.build();
    }

    private void completeTypes(
            List<TypeElement> types,
            String scope,
            IntFunction<DescriptorProto.Builder> messages,
            IntFunction<EnumDescriptorProto.Builder> enums) {
        int messageCount = 0;
        int enumCount = 0;
        for (var type : types) {
            if (type instanceof MessageElement message) {
                complete(message, scope + "." + message.getName(), messages.apply(messageCount++));
            } else {
                complete((EnumElement) type, scope, enums.apply(enumCount++));
            }
        }
    }

    private void complete(MessageElement message, String scope, DescriptorProto.Builder proto) {
        ProtoEditions.visibilityOf(message.getOptions()).ifPresent(proto::setVisibility);
        addOptions(
                without(ProtoEditions.VISIBILITY, message.getOptions()),
                scope,
                proto::getOptionsBuilder);
        completeTypes(
                message.getNestedTypes(),
                scope,
                proto::getNestedTypeBuilder,
                proto::getEnumTypeBuilder);
        var fields = new ArrayList<>(message.getFields());
        for (int i = 0; i < message.getOneOfs().size(); i++) {
            var oneOf = message.getOneOfs().get(i);
            fields.addAll(oneOf.getFields());
            addOptions(oneOf.getOptions(), scope, proto.getOneofDeclBuilder(i)::getOptionsBuilder);
        }
        // The types of maps follow the declared ones, in the order of their fields.
        int entry =
                (int)
                        message.getNestedTypes().stream()
                                .filter(MessageElement.class::isInstance)
                                .count();
        for (int i = 0; i < fields.size(); i++) {
            var field = proto.getFieldBuilder(i);
            complete(fields.get(i), scope, field);
            if (fields.get(i).getType().startsWith("map<")) {
                field.setTypeName(ProtoPrinter.entryName(field.getName()));
                proto.getNestedTypeBuilder(entry++).setName(field.getTypeName());
            }
        }
        for (var reserved : message.getReserveds()) {
            addRanges(
                    reserved.getValues(),
                    proto::addReservedName,
                    (first, last) ->
                            proto.addReservedRangeBuilder().setStart(first).setEnd(last + 1));
        }
        for (var range : message.getExtensions()) {
            addRanges(
                    range.getValues(),
                    _ -> {},
                    (first, last) ->
                            proto.addExtensionRangeBuilder().setStart(first).setEnd(last + 1));
        }
        proto.addAllExtension(extensions(message.getExtendDeclarations(), scope));
    }

    private void complete(EnumElement element, String scope, EnumDescriptorProto.Builder proto) {
        ProtoEditions.visibilityOf(element.getOptions()).ifPresent(proto::setVisibility);
        addOptions(
                without(ProtoEditions.VISIBILITY, element.getOptions()),
                scope,
                proto::getOptionsBuilder);
        for (int i = 0; i < proto.getValueCount(); i++) {
            addOptions(
                    element.getConstants().get(i).getOptions(),
                    scope,
                    proto.getValueBuilder(i)::getOptionsBuilder);
        }
        for (var reserved : element.getReserveds()) {
            addRanges(
                    reserved.getValues(),
                    proto::addReservedName,
                    (first, last) -> proto.addReservedRangeBuilder().setStart(first).setEnd(last));
        }
    }

    private void complete(FieldElement field, String scope, FieldDescriptorProto.Builder proto) {
        var value = field.getDefaultValue();
        if (value != null) {
            proto.setDefaultValue(
                    field.getType().equals("bytes")
                            ? TextFormat.escapeBytes(value.getBytes(ISO_8859_1))
                            : value);
        }
        addOptions(field.getOptions(), scope, proto::getOptionsBuilder);
    }

    private List<FieldDescriptorProto> extensions(List<ExtendElement> declarations, String scope) {
        var fields = new ArrayList<FieldDescriptorProto>();
        for (var extend : declarations) {
            for (var field : extend.getFields()) {
                var proto = new ProtoText(false).addField(DescriptorProto.newBuilder(), field);
                complete(field, scope, proto.setExtendee(extend.getName()));
                fields.add(proto.build());
            }
        }
        return fields;
    }

    private static void addRanges(
            List<Object> values, Consumer<String> names, BiConsumer<Integer, Integer> ranges) {
        for (var value : values) {
            switch (value) {
                case Integer number -> ranges.accept(number, number);
                case IntRange range -> ranges.accept(range.getFirst(), range.getLast());
                default -> names.accept(value.toString());
            }
        }
    }

    private void addOptions(
            List<OptionElement> elements, String scope, Supplier<Message.Builder> target) {
        if (options != null && !elements.isEmpty()) {
            options.addAll(elements, scope, target.get());
        }
    }

    /// Removes an option that represents a keyword of the editions.
    private static List<OptionElement> without(String keyword, List<OptionElement> elements) {
        return elements.stream()
                .filter(each -> each.isParenthesized() || !each.getName().equals(keyword))
                .toList();
    }
}
