package io.moldau.broker.records.value;

import io.moldau.broker.admin.model.SchemaModel.PartSubjects;
import io.moldau.broker.admin.model.SchemaModel.TopicSubjects;
import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.broker.validation.rule.ValidationRule.Strategy;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/// The parts of a record that have a format.
public enum RecordPart {
    KEY,
    VALUE;

    /// Returns `key` or `value`.
    public String label() {
        return this == KEY ? "key" : "value";
    }

    /// Returns the header in which Confluent's serializers can send the schema's GUID.
    public String schemaHeader() {
        return this == KEY ? "__key_schema_id" : "__value_schema_id";
    }

    public PartSubjects of(TopicSubjects subjects) {
        return this == KEY ? subjects.key() : subjects.value();
    }

    /// Returns null if the rule does not validate this part.
    public @Nullable Strategy strategyIn(ValidationRule rule) {
        return this == KEY ? rule.key() : rule.value();
    }

    public boolean hasSchemaHeader(List<Header> headers) {
        return headers.stream()
                .anyMatch(header -> header.key().equals(schemaHeader()) && header.value() != null);
    }
}
