package io.moldau.broker.admin.records;

import io.moldau.broker.records.registry.RegistryTransport;
import io.moldau.broker.records.registry.SchemaLookupException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Rejects every request, on a node that neither serves nor names a schema registry.
@NullMarked
final class AbsentRegistry implements RegistryTransport {
    @Override
    public Response send(String method, String path, @Nullable String body, long deadlineNanos) {
        throw new SchemaLookupException(
                "This node serves no schema registry. Use a node that has schema.registry.listen.");
    }

    @Override
    public String name() {
        return "The schema registry";
    }

    @Override
    public boolean exists() {
        return false;
    }
}
