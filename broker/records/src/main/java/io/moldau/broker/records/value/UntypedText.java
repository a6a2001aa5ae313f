package io.moldau.broker.records.value;

/// A value whose type the schema determines, such as a cell of a CSV file. Without a schema it is a
/// string.
public record UntypedText(String text) {
    @Override
    public String toString() {
        return text;
    }
}
