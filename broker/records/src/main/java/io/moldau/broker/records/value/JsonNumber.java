package io.moldau.broker.records.value;

/// A JSON number that is not a `long`. It keeps its digits, which a `double` would round.
final class JsonNumber extends Number {
    private static final long serialVersionUID = 1;

    private final String literal;

    JsonNumber(String literal) {
        this.literal = literal;
    }

    @Override
    public int intValue() {
        return (int) doubleValue();
    }

    @Override
    public long longValue() {
        return (long) doubleValue();
    }

    @Override
    public float floatValue() {
        return Float.parseFloat(literal);
    }

    @Override
    public double doubleValue() {
        return Double.parseDouble(literal);
    }

    @Override
    public String toString() {
        return literal;
    }
}
