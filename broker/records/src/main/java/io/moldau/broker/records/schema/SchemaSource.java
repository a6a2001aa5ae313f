package io.moldau.broker.records.schema;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import java.util.SequencedMap;

/// The text of a schema.
///
/// @param references the texts of the schemas that it refers to, directly or not, by name. Each
///   follows those that it refers to.
public record SchemaSource(
        DataFormat format, String text, SequencedMap<String, String> references) {

    public int chars() {
        return text.length() + references.values().stream().mapToInt(String::length).sum();
    }
}
