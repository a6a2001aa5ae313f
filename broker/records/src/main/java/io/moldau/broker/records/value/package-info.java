/// Decoded values, their limits and their JSON text. A value is null, a boolean, a number, a
/// string, or a list or map of values.
package io.moldau.broker.records.value;
