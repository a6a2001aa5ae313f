package io.moldau.metadata.schema;

import java.util.Comparator;
import org.jspecify.annotations.NullMarked;

/// Names a schema. Records have only the number, which is unique within a [context][Contexts].
@NullMarked
public record SchemaId(String context, int id) {
    public static final Comparator<SchemaId> ORDER =
            Comparator.comparing(SchemaId::context).thenComparingInt(SchemaId::id);

    @Override
    public String toString() {
        return context.isEmpty()
                ? Integer.toString(id)
                : "%s of the context '%s'".formatted(id, Contexts.name(context));
    }
}
