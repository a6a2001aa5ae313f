package io.moldau.cli.text;

import io.moldau.broker.text.ControlCharacters;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/// The standard output or error of a command. It replaces [ControlCharacters], so that a name
/// chosen by a client cannot control the operator's terminal, whichever command prints it.
///
/// `println` prints exactly one line: it replaces line feeds and tabs too. `print` keeps these two,
/// for text with a layout of its own, such as a [Table].
///
/// A [Style] is carried in the text as an unpaired low surrogate and becomes an escape sequence
/// here. No name contains one, because decoding UTF-8 never produces an unpaired surrogate.
public final class TextOutput extends PrintStream {
    private static final char FIRST_MARKER = Character.MIN_LOW_SURROGATE;
    private static final List<Style> STYLES = List.of(Style.values());

    /// Text attributes, with their SGR parameters (ECMA-48).
    public enum Style {
        PLAIN(0),
        BOLD(1),
        DIM(2),
        REVERSE(7),
        RED(31),
        GREEN(32),
        YELLOW(33);

        private final int parameter;

        Style(int parameter) {
            this.parameter = parameter;
        }

        /// Marks `text`, which must then be printed to a [TextOutput].
        public String apply(String text) {
            return marker() + text + PLAIN.marker();
        }

        private char marker() {
            return (char) (FIRST_MARKER + STYLES.indexOf(this));
        }
    }

    private final PrintStream target;

    public TextOutput(PrintStream target) {
        super(target, false, StandardCharsets.UTF_8);
        this.target = target;
    }

    @Override
    public void print(String text) {
        target.writeBytes(render(String.valueOf(text)).getBytes(StandardCharsets.UTF_8));
    }

    private static String render(String text) {
        int plainEnd = 0;
        while (plainEnd < text.length() && isPlain(text.charAt(plainEnd))) {
            plainEnd++;
        }
        if (plainEnd == text.length()) {
            return text;
        }
        var rendered = new StringBuilder().append(text, 0, plainEnd);
        text.substring(plainEnd).codePoints().forEach(c -> render(c, rendered));
        return rendered.toString();
    }

    private static boolean isPlain(char c) {
        return !isReplaced(c) && !Character.isSurrogate(c);
    }

    private static boolean isReplaced(int c) {
        return ControlCharacters.contains(c) && c != '\n' && c != '\t';
    }

    private static void render(int c, StringBuilder rendered) {
        if (c >= FIRST_MARKER && c < FIRST_MARKER + STYLES.size()) {
            rendered.append("\u001b[").append(STYLES.get(c - FIRST_MARKER).parameter).append('m');
        } else if (isReplaced(c)) {
            rendered.append(ControlCharacters.REPLACEMENT);
        } else {
            rendered.appendCodePoint(c);
        }
    }

    @Override
    public void print(Object value) {
        print(String.valueOf(value));
    }

    @Override
    public void print(char c) {
        print(String.valueOf(c));
    }

    @Override
    public void print(char[] text) {
        print(String.valueOf(text));
    }

    @Override
    public void println(String line) {
        print(ControlCharacters.replace(String.valueOf(line)) + "\n");
    }

    @Override
    public void println(Object line) {
        println(String.valueOf(line));
    }

    /// Prints one line of tab-separated fields.
    public void printFields(List<String> fields) {
        print(
                fields.stream()
                        .map(ControlCharacters::replace)
                        .collect(Collectors.joining("\t", "", "\n")));
    }

    /// The bytes must be whole UTF-8 characters, as a `Writer` passes them.
    @Override
    public void write(byte[] bytes, int offset, int length) {
        print(new String(bytes, offset, length, StandardCharsets.UTF_8));
    }

    @Override
    public void write(int b) {
        write(new byte[] {(byte) b}, 0, 1);
    }
}
