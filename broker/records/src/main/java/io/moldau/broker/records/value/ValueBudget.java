package io.moldau.broker.records.value;

/// Limits the memory and the time that one key or value takes to decode or encode. A payload of a
/// few bytes can describe billions of elements.
public final class ValueBudget {
    public static final int DEPTH_MAX = 100;
    public static final int ELEMENTS_MAX = 200_000;
    public static final int BYTES_MAX = 16 << 20;

    private final int depthMax;
    private final int elementsMax;
    private long elements;
    private long bytes;

    public ValueBudget() {
        this(DEPTH_MAX, ELEMENTS_MAX);
    }

    private ValueBudget(int depthMax, int elementsMax) {
        this.depthMax = depthMax;
        this.elementsMax = elementsMax;
    }

    /// For an exported record, which has a decoded key, a decoded value and headers. The name of a
    /// union's branch adds a level to each level of Avro.
    public static ValueBudget ofRecord() {
        return new ValueBudget(3 * DEPTH_MAX, 3 * ELEMENTS_MAX);
    }

    public static void checkSize(int bytes) {
        new ValueBudget().addBytes(bytes);
    }

    /// Counts a field, an element of a list or an entry of a map.
    public void addElement(int depth) {
        if (depth > depthMax) {
            throw new Exceeded("%s levels of nesting".formatted(depthMax));
        }
        if (++elements > elementsMax) {
            throw new Exceeded("%s elements".formatted(elementsMax));
        }
    }

    /// Counts a string or a field name, and returns it.
    public String addText(String text) {
        addBytes(text.length());
        return text;
    }

    public void addBytes(int count) {
        bytes += count;
        if (bytes > BYTES_MAX) {
            throw new Exceeded("%s MiB".formatted(BYTES_MAX >> 20));
        }
    }

    /// The data is too large, and may be valid otherwise.
    public static final class Exceeded extends CodecException {
        private static final long serialVersionUID = 1;

        private Exceeded(String limit) {
            super("The data exceeds the limit of %s.".formatted(limit));
        }
    }
}
