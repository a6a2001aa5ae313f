package io.moldau.broker.registry.format.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.squareup.wire.schema.internal.parser.OptionElement;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/// Options that Confluent's registry keeps although the compiler rejects them, such as one that
/// Protobuf has removed. A descriptor holds their texts in an unknown field of its options.
@NullMarked
final class RawOptions {
    /// Far from the numbers of Protobuf's own options, and below those of extensions.
    private static final int FIELD_NUMBER = 900;

    private RawOptions() {}

    static void set(List<OptionElement> options, Message.Builder target) {
        if (!options.isEmpty()) {
            var field = UnknownFieldSet.Field.newBuilder();
            options.forEach(
                    each -> field.addLengthDelimited(ByteString.copyFromUtf8(textOf(each))));
            target.setUnknownFields(
                    UnknownFieldSet.newBuilder().addField(FIELD_NUMBER, field.build()).build());
        }
    }

    /// Returns each as `name = value`.
    static List<String> of(Message options) {
        return options.getUnknownFields().getField(FIELD_NUMBER).getLengthDelimitedList().stream()
                .map(ByteString::toStringUtf8)
                .toList();
    }

    /// The parser needs the space in `features .(pb.cpp)`.
    private static String textOf(OptionElement option) {
        return (option.isParenthesized() ? "(" + option.getName() + ")" : option.getName())
                + (option.getValue() instanceof OptionElement nested
                        ? (option.isParenthesized() || !nested.isParenthesized() ? "." : " .")
                                + textOf(nested)
                        : " = "
                                + textOf(
                                        option.getKind(),
                                        option.getValue(),
                                        ProtoOptionPrinter::literal));
    }

    /// @param literal quotes a string
    static String textOf(OptionElement.Kind kind, Object value, UnaryOperator<String> literal) {
        return switch (value) {
            case OptionElement.OptionPrimitive primitive ->
                    textOf(primitive.getKind(), primitive.getValue(), literal);
            case List<?> values ->
                    values.stream()
                            .map(each -> textOf(OptionElement.Kind.STRING, each, literal))
                            .collect(Collectors.joining(", ", "[", "]"));
            case Map<?, ?> fields ->
                    fields.entrySet().stream()
                            .map(each ->
                                    each.getKey()
                                            + ": "
                                            + textOf(
                                                    OptionElement.Kind.STRING,
                                                    each.getValue(),
                                                    literal))
                            .collect(Collectors.joining(", ", "{", "}"));
            default ->
                    kind == OptionElement.Kind.STRING
                            ? literal.apply(value.toString())
                            : value.toString();
        };
    }
}
