package io.moldau.broker.records.value;

/// Limits the memory and the time that one key or value takes to decode or encode. A payload of a
/// few bytes can describe billions of elements.
public final class ValueBudget {
    public static final int DEPTH_MAX = 100;
    public static final int ELEMENTS_MAX = 200_000;
    public static final int BYTES_MAX = 16 << 20;

    private long elements;
    private long bytes;

    public static void checkSize(int bytes) {
        new ValueBudget().addBytes(bytes);
    }

    /// Counts a field, an element of a list or an entry of a map.
    public void addElement(int depth) {
        if (depth > DEPTH_MAX) {
            throw new Exceeded("%s levels of nesting".formatted(DEPTH_MAX));
        }
        if (++elements > ELEMENTS_MAX) {
            throw new Exceeded("%s elements".formatted(ELEMENTS_MAX));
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
