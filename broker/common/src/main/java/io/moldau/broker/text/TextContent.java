package io.moldau.broker.text;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import org.jspecify.annotations.NullMarked;

/// A text that is written in pieces, so that a large one need not be in memory.
@NullMarked
@FunctionalInterface
public interface TextContent {
    /// Writes the same text at each call, and does not close `out`.
    void writeTo(Writer out) throws IOException;

    /// A text that is in memory already.
    record Whole(String text) implements TextContent {
        /// An encoder copies all that one call passes to it.
        private static final int PIECE_CHARS = 4096;

        @Override
        public void writeTo(Writer out) throws IOException {
            for (int start = 0; start < text.length(); start += PIECE_CHARS) {
                out.write(text, start, Math.min(PIECE_CHARS, text.length() - start));
            }
        }
    }

    default String text() {
        var text = new StringWriter();
        try {
            writeTo(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }
}
