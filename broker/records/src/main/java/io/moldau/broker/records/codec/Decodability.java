package io.moldau.broker.records.codec;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.value.CodecException;
import org.jspecify.annotations.NullMarked;

/// Whether a key, a value or a record has the format that its topic's consumers expect.
@NullMarked
public sealed interface Decodability {
    Decodability NO_FORMAT = new NoFormat();

    record Decodes(DataFormat format) implements Decodability {}

    /// The data is null, or is text or bytes of which no format is expected.
    record NoFormat() implements Decodability {}

    /// The data itself is at fault.
    record Fails(CodecException cause) implements Decodability {}

    /// The data may be valid: its schema is not available, or it exceeds a limit of the decoder.
    record Unknown(CodecException cause) implements Decodability {}

    /// Returns the result for a record, which decodes only if both of its parts do.
    static Decodability of(Decodability key, Decodability value) {
        if (value instanceof Fails) {
            return value;
        }
        if (key instanceof Fails) {
            return key;
        }
        return (key instanceof Unknown && !(value instanceof Unknown)) ? key : value;
    }
}
