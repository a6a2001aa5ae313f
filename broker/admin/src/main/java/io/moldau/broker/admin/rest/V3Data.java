package io.moldau.broker.admin.rest;

import io.moldau.broker.admin.records.SchemaSelection;
import io.moldau.broker.admin.records.SchemaSelection.SubjectStrategy;
import io.moldau.broker.records.value.RecordPart;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The key or the value of a record of v3.
///
/// @param schema null for a type without one
/// @param type null if the schema decides it
/// @param data null for JSON's null
@NullMarked
record V3Data(@Nullable DataType type, @Nullable SchemaSelection schema, @Nullable JsonSlice data) {
    private static final List<String> FIELDS =
            List.of(
                    "type",
                    "data",
                    "subject",
                    "subject_name_strategy",
                    "schema_id",
                    "schema_version",
                    "schema");

    private static final DataType[] TYPES = DataType.values();

    /// Returns null for JSON's null.
    static @Nullable V3Data read(JsonInput in, RecordPart part) throws IOException {
        if (in.isNull()) {
            return null;
        }
        DataType type = null;
        JsonSlice data = null;
        String subject = null;
        SubjectStrategy strategy = null;
        Integer id = null;
        Integer version = null;
        String text = null;
        var fields = in.object(FIELDS);
        for (var name = fields.next(); name != null; name = fields.next()) {
            switch (name) {
                case "type" -> type = in.constant(TYPES);
                case "data" -> data = in.slice();
                case "subject" -> subject = in.string();
                case "subject_name_strategy" -> strategy = in.constant(SubjectStrategy.values());
                case "schema_id" -> id = in.integer();
                case "schema_version" -> version = in.integer();
                default -> text = in.string();
            }
        }
        if (!fields.has("data")) {
            throw in.invalid("The %s has no 'data'".formatted(part.label()));
        }
        int selectors = (id == null ? 0 : 1) + (version == null ? 0 : 1) + (text == null ? 0 : 1);
        if (type != null && type.schemaFormat() == null) {
            if (selectors > 0 || subject != null || strategy != null) {
                throw in.invalid("The type %s has no schema or subject".formatted(type));
            }
            return new V3Data(type, null, data);
        }
        if (selectors > 1) {
            throw in.invalid("Send only one of 'schema_id', 'schema_version' and 'schema'");
        }
        if (subject != null && strategy != null) {
            throw in.invalid("Send either 'subject' or 'subject_name_strategy'");
        }
        if (text != null && type == null) {
            throw in.invalid("A 'schema' needs a 'type'");
        }
        var selection =
                new SchemaSelection(
                        part,
                        type == null ? null : type.schemaFormat(),
                        subject,
                        Objects.requireNonNullElse(strategy, SubjectStrategy.TOPIC_NAME),
                        id,
                        version,
                        text);
        return new V3Data(type, selection, data);
    }

    PartFormat format(ProduceCall call) {
        return schema == null
                ? new PartFormat(Objects.requireNonNull(type), null)
                : call.formatOf(schema);
    }
}
