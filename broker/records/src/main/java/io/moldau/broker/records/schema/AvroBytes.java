package io.moldau.broker.records.schema;

import org.jspecify.annotations.NullMarked;

/// How an input writes the bytes of Avro values. Text that is valid Base64 is also valid in Avro's
/// own JSON encoding, which has one character for each byte, so only the user can tell.
///
/// @param areCharacters whether the input has Avro's own encoding
/// @param onBase64 runs for each value whose bytes were read from Base64
@NullMarked
public record AvroBytes(boolean areCharacters, Runnable onBase64) {
    public static final AvroBytes BASE64 = new AvroBytes(false, () -> {});
}
