/// Converts between values and the payloads of Avro, Protobuf and JSON Schema. Schemas and payloads
/// are untrusted input.
package io.moldau.broker.records.schema;
