package io.moldau.env;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/// Reads text files written by users: UTF-8, UTF-16 or UTF-32, with or without a byte order mark.
///
/// Other encodings cannot be detected reliably. A comment in such an encoding is skipped; a value
/// is rejected with its line number.
public final class TextFile {
    private static final int HEAD_BYTES = 4;
    private static final char BOM = '\ufeff';
    private static final Pattern SECRET =
            Pattern.compile("password|secret|jaas|credential|token", Pattern.CASE_INSENSITIVE);
    private static final Pattern MALFORMED_ESCAPE =
            Pattern.compile("(?<!\\\\)(?:\\\\\\\\)*\\\\u(?![0-9a-fA-F]{4})");

    private static final Pattern UNPAIRED_SURROGATE = Pattern.compile("\\p{Cs}");

    private TextFile() {}

    /// Reads a properties file.
    ///
    /// @throws UnreadableTextException if a line cannot be decoded; the message names the line and
    ///   the remedy
    /// @throws java.nio.file.NoSuchFileException if the file is missing
    public static Map<String, String> properties(Path file) throws IOException {
        var text = textOfProperties(file);
        var properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IllegalArgumentException e) {
            throw malformedEscape(file, text, e);
        }
        var settings = new LinkedHashMap<String, String>();
        properties.stringPropertyNames().stream()
                .sorted()
                .forEach(name -> settings.put(name, properties.getProperty(name)));
        return settings;
    }

    /// Opens a file of any size for reading line by line. Malformed input is read as U+FFFD.
    public static BufferedReader lines(Path file) throws IOException {
        return open(Files.newInputStream(file), "\ufffd");
    }

    /// Reads a small file whose text must not change.
    ///
    /// @throws UnreadableTextException if a line cannot be decoded
    public static String text(Path file) throws IOException {
        return text(file, UnaryOperator.identity());
    }

    /// Like [#text(Path)], but a comment may have any encoding.
    ///
    /// @param withoutComments removes the comments, except for their line feeds
    public static String text(Path file, UnaryOperator<String> withoutComments) throws IOException {
        String text;
        try (var in = Files.newInputStream(file)) {
            text = markingMalformed(in).readAllAsString();
        }
        var checked = withoutComments.apply(text);
        var malformed = UNPAIRED_SURROGATE.matcher(checked);
        if (malformed.find()) {
            long line = 1 + checked.chars().limit(malformed.start()).filter(c -> c == '\n').count();
            throw new UnreadableTextException(
                    "%s, line %s: the encoding is not known; save the file as UTF-8"
                            .formatted(file, line));
        }
        return UNPAIRED_SURROGATE.matcher(text).replaceAll("\ufffd");
    }

    /// Opens a stream whose text must not change. Malformed input is read as an unpaired surrogate,
    /// which valid input never contains.
    public static BufferedReader markingMalformed(InputStream in) throws IOException {
        return open(in, String.valueOf(Character.MIN_LOW_SURROGATE));
    }

    private static BufferedReader open(InputStream stream, String replacement) throws IOException {
        var in = new BufferedInputStream(stream);
        in.mark(HEAD_BYTES);
        var decoder =
                charsetOf(in.readNBytes(HEAD_BYTES))
                        .newDecoder()
                        .onMalformedInput(CodingErrorAction.REPLACE)
                        .replaceWith(replacement);
        in.reset();
        var reader = new BufferedReader(new InputStreamReader(in, decoder));
        reader.mark(1);
        if (reader.read() != BOM) {
            reader.reset();
        }
        return reader;
    }

    /// Detects the encoding from the byte order mark, or from the zero bytes next to an ASCII
    /// character.
    private static Charset charsetOf(byte[] head) {
        int b0 = head.length > 0 ? head[0] & 0xff : -1;
        int b1 = head.length > 1 ? head[1] & 0xff : -1;
        boolean isWide = head.length > 3 && (b0 == 0 ? b1 == 0 : head[2] == 0 && head[3] == 0);
        if ((b0 == 0xff && b1 == 0xfe) || (b0 > 0 && b1 == 0)) {
            return isWide ? Charset.forName("UTF-32LE") : StandardCharsets.UTF_16LE;
        }
        if (b0 == 0 && b1 >= 0) {
            return isWide ? Charset.forName("UTF-32BE") : StandardCharsets.UTF_16BE;
        }
        return b0 == 0xfe && b1 == 0xff ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_8;
    }

    private static String textOfProperties(Path file) throws IOException {
        byte[] bytes = bytesOf(file);
        var charset = charsetOf(bytes);
        if (!charset.equals(StandardCharsets.UTF_8)) {
            return stripBom(new String(bytes, charset));
        }
        try {
            return stripBom(decodeUtf8(bytes));
        } catch (CharacterCodingException otherEncoding) {
            return decodeSkippingComments(file, new String(bytes, StandardCharsets.ISO_8859_1));
        }
    }

    private static byte[] bytesOf(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readAllBytes();
        }
    }

    private static String stripBom(String text) {
        return !text.isEmpty() && text.charAt(0) == BOM ? text.substring(1) : text;
    }

    private static String decodeUtf8(byte[] bytes) throws CharacterCodingException {
        return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    }

    /// @param text the file decoded as ISO-8859-1, so one character per byte
    private static String decodeSkippingComments(Path file, String text)
            throws UnreadableTextException {
        var decoded = new StringBuilder();
        int lineNumber = 0;
        boolean continues = false;
        for (var line : text.split("\r\n|\r|\n", -1)) {
            lineNumber++;
            boolean isComment = !continues && line.matches("\\s*[#!].*");
            try {
                var read = decodeUtf8(line.getBytes(StandardCharsets.ISO_8859_1));
                decoded.append(isComment ? "" : read).append('\n');
            } catch (CharacterCodingException notUtf8) {
                if (!isComment) {
                    throw new UnreadableTextException(
                            "%s, line %s: the encoding of %s is not known; save the file as UTF-8, or write such characters as \\uXXXX"
                                    .formatted(file, lineNumber, printable(line)));
                }
                decoded.append('\n');
            }
            continues = !isComment && line.matches(".*(?<!\\\\)(\\\\\\\\)*\\\\");
        }
        return stripBom(decoded.toString());
    }

    /// Formats a line for an error message. Escapes non-ASCII bytes, and shows only the name of a
    /// secret.
    private static String printable(String line) {
        if (SECRET.matcher(line).find()) {
            return line.strip().split("[=:\\s]", 2)[0];
        }
        var result = new StringBuilder();
        line.strip()
                .chars()
                .forEach(b -> {
                    if (b < 0x80) {
                        result.append((char) b);
                    } else {
                        result.append(String.format(Locale.ROOT, "\\x%02x", b));
                    }
                });
        return result.toString();
    }

    private static UnreadableTextException malformedEscape(
            Path file, String text, IllegalArgumentException cause) {
        int lineNumber = 0;
        for (var line : text.split("\r\n|\r|\n", -1)) {
            lineNumber++;
            if (!line.matches("\\s*[#!].*") && MALFORMED_ESCAPE.matcher(line).find()) {
                return new UnreadableTextException(
                        "%s, line %s: malformed \\u escape in %s; write \\\\ for a backslash"
                                .formatted(file, lineNumber, printable(line)));
            }
        }
        return new UnreadableTextException("%s: %s".formatted(file, cause.getMessage()));
    }
}
