package io.moldau.broker.records.schema;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A parsed schema. A Protobuf schema has several message types, and the others have one.
/// Thread-safe.
public interface Schema {
    DataFormat format();

    /// Returns the type that the wire format selects, and consumes the bytes that select it.
    ///
    /// @param afterId the bytes that follow the schema id
    PayloadCodec readType(ByteBuffer afterId);

    /// @param name null if the schema has only one type at its top level
    PayloadCodec type(@Nullable String name);

    /// Returns the [PayloadCodec#name] of each type that has one.
    List<String> typeNames();

    /// @throws io.moldau.broker.records.value.CodecException if the schema is invalid
    PayloadCheck compileCheck();
}
