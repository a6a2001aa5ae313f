package io.moldau.broker.records.schema;

import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.GroupElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/// Replaces each group of proto2 by its equivalent in the editions: a nested message, and a field
/// with the encoding `DELIMITED`. The new messages follow the declared ones, which keep their
/// indexes.
@NullMarked
final class ProtoGroups {
    private static final OptionElement DELIMITED =
            new OptionElement(
                    ProtoEditions.FEATURES + ".message_encoding",
                    OptionElement.Kind.ENUM,
                    "DELIMITED",
                    false);

    private ProtoGroups() {}

    static boolean isAnyIn(List<TypeElement> types) {
        return types.stream()
                .anyMatch(type ->
                        type instanceof MessageElement message
                                && (!message.getGroups().isEmpty()
                                        || message.getOneOfs().stream()
                                                .anyMatch(oneOf -> !oneOf.getGroups().isEmpty())
                                        || isAnyIn(message.getNestedTypes())));
    }

    static ProtoFileElement replace(ProtoFileElement file) {
        return new ProtoFileElement(
                file.getLocation(),
                file.getPackageName(),
                file.getSyntax(),
                file.getImports(),
                file.getPublicImports(),
                file.getWeakImports(),
                replace(file.getTypes()),
                file.getServices(),
                file.getExtendDeclarations(),
                file.getOptions());
    }

    private static List<TypeElement> replace(List<TypeElement> types) {
        return types.stream()
                .map(type -> type instanceof MessageElement message ? replace(message) : type)
                .toList();
    }

    private static TypeElement replace(MessageElement message) {
        var nested = new ArrayList<>(replace(message.getNestedTypes()));
        var fields = withGroups(message.getFields(), message.getGroups(), nested);
        var oneOfs = new ArrayList<OneOfElement>();
        for (var oneOf : message.getOneOfs()) {
            oneOfs.add(
                    new OneOfElement(
                            oneOf.getName(),
                            "",
                            withGroups(oneOf.getFields(), oneOf.getGroups(), nested),
                            List.of(),
                            oneOf.getOptions(),
                            oneOf.getLocation()));
        }
        return new MessageElement(
                message.getLocation(),
                message.getName(),
                "",
                nested,
                message.getOptions(),
                message.getReserveds(),
                fields,
                oneOfs,
                message.getExtensions(),
                List.of(),
                message.getExtendDeclarations());
    }

    /// Adds the message of each group to `types`.
    private static List<FieldElement> withGroups(
            List<FieldElement> fields, List<GroupElement> groups, List<TypeElement> types) {
        var all = new ArrayList<>(fields);
        for (var group : groups) {
            all.add(
                    new FieldElement(
                            group.getLocation(),
                            group.getLabel(),
                            group.getName(),
                            group.getName().toLowerCase(Locale.ROOT),
                            null,
                            null,
                            group.getTag(),
                            "",
                            List.of(DELIMITED)));
            types.add(
                    new MessageElement(
                            group.getLocation(),
                            group.getName(),
                            "",
                            List.of(),
                            List.of(),
                            List.of(),
                            group.getFields(),
                            List.of(),
                            List.of(),
                            List.of(),
                            List.of()));
        }
        return all;
    }
}
