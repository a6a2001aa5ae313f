package io.moldau.env;

import static org.apache.commons.io.ByteOrderMark.UTF_16BE;
import static org.apache.commons.io.ByteOrderMark.UTF_16LE;
import static org.apache.commons.io.ByteOrderMark.UTF_32BE;
import static org.apache.commons.io.ByteOrderMark.UTF_32LE;
import static org.apache.commons.io.ByteOrderMark.UTF_8;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.LineNumberReader;
import java.io.Reader;
import java.io.StringReader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.commons.io.input.BOMInputStream;

/// Reads text files written by users: UTF-8, or the UTF-16 or UTF-32 that a byte order mark names.
///
/// A comment in another encoding is skipped; a value is rejected with its line number.
public final class TextFile {
    /// Why text with U+0000 is rejected, although it is valid UTF-8.
    public static final String ZERO_BYTES =
            "the text has zero bytes, like UTF-16 without a byte order mark; save the file as UTF-8";

    private static final Pattern SECRET =
            Pattern.compile("password|secret|jaas|credential|token", Pattern.CASE_INSENSITIVE);
    private static final Pattern MALFORMED_ESCAPE =
            Pattern.compile("(?<!\\\\)(?:\\\\\\\\)*\\\\u(?![0-9a-fA-F]{4})");
    private static final Pattern COMMENT = Pattern.compile("\\s*[#!]");
    private static final Pattern CONTINUATION = Pattern.compile("(?<!\\\\)(?:\\\\\\\\)*\\\\\\z");
    private static final Pattern UNPAIRED_SURROGATE = Pattern.compile("\\p{Cs}");

    private TextFile() {}

    /// Reads a properties file.
    ///
    /// @throws UnreadableTextException if a line cannot be decoded; the message names the line and
    ///   the remedy
    /// @throws java.nio.file.NoSuchFileException if the file is missing
    public static Map<String, String> properties(Path file) throws IOException {
        var text = read(file);
        rejectSetting(
                file,
                text,
                UNPAIRED_SURROGATE,
                "the encoding of %s is not known; save the file as UTF-8, or write such characters as \\uXXXX");
        var properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IllegalArgumentException e) {
            rejectSetting(
                    file,
                    text,
                    MALFORMED_ESCAPE,
                    "malformed \\u escape in %s; write \\\\ for a backslash");
            throw new UnreadableTextException("%s: %s".formatted(file, e.getMessage()));
        }
        var settings = new LinkedHashMap<String, String>();
        properties.stringPropertyNames().stream()
                .sorted()
                .forEach(name -> settings.put(name, properties.getProperty(name)));
        return settings;
    }

    /// Opens a file of any size for reading line by line. Malformed input is read as U+FFFD, and a
    /// line with a zero byte is rejected.
    public static BufferedReader lines(Path file) throws IOException {
        return new LineNumberReader(decode(Files.newInputStream(file), "\ufffd")) {
            @Override
            public String readLine() throws IOException {
                var line = super.readLine();
                if (line != null && line.indexOf(0) >= 0) {
                    throw unreadable(file, getLineNumber(), ZERO_BYTES);
                }
                return line;
            }
        };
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
        var text = read(file);
        var checked = withoutComments.apply(text);
        var malformed = UNPAIRED_SURROGATE.matcher(checked);
        if (malformed.find()) {
            throw unreadable(
                    file,
                    lineAt(checked, malformed.start()),
                    "the encoding is not known; save the file as UTF-8");
        }
        return UNPAIRED_SURROGATE.matcher(text).replaceAll("\ufffd");
    }

    /// Opens a stream whose text must not change. Malformed input is read as an unpaired surrogate,
    /// which valid input never contains.
    public static BufferedReader markingMalformed(InputStream in) throws IOException {
        return new BufferedReader(decode(in, String.valueOf(Character.MIN_LOW_SURROGATE)));
    }

    /// Returns the name of the encoding whose byte order mark `bytes` start with, if any.
    public static Optional<String> markedEncoding(byte[] bytes) throws IOException {
        return Optional.ofNullable(
                withoutMark(new ByteArrayInputStream(bytes)).getBOMCharsetName());
    }

    private static BOMInputStream withoutMark(InputStream stream) throws IOException {
        return BOMInputStream.builder()
                .setInputStream(stream)
                .setByteOrderMarks(UTF_8, UTF_16LE, UTF_16BE, UTF_32LE, UTF_32BE)
                .get();
    }

    static Reader decode(InputStream stream, String replacement) throws IOException {
        var in = withoutMark(stream);
        return new InputStreamReader(
                in,
                Charset.forName(in.hasBOM() ? in.getBOMCharsetName() : "UTF-8")
                        .newDecoder()
                        .onMalformedInput(CodingErrorAction.REPLACE)
                        .replaceWith(replacement));
    }

    private static String read(Path file) throws IOException {
        try (var in = Files.newInputStream(file)) {
            var text = markingMalformed(in).readAllAsString();
            if (text.indexOf(0) >= 0) {
                throw unreadable(file, lineAt(text, text.indexOf(0)), ZERO_BYTES);
            }
            return text;
        }
    }

    private static long lineAt(String text, int index) {
        return text.substring(0, index + 1).lines().count();
    }

    /// Rejects the first line of a properties file that contains `fault` and is not a comment.
    ///
    /// @param reason a format for the line, of which only the name is shown if it has a secret
    private static void rejectSetting(Path file, String text, Pattern fault, String reason)
            throws UnreadableTextException {
        int number = 0;
        boolean continues = false;
        for (var line : text.lines().toList()) {
            number++;
            boolean isComment = !continues && COMMENT.matcher(line).lookingAt();
            if (!isComment && fault.matcher(line).find()) {
                var shown = UNPAIRED_SURROGATE.matcher(line.strip()).replaceAll("?");
                throw unreadable(
                        file,
                        number,
                        reason.formatted(
                                SECRET.matcher(shown).find()
                                        ? shown.split("[=:\\s]", 2)[0]
                                        : shown));
            }
            continues = !isComment && CONTINUATION.matcher(line).find();
        }
    }

    private static UnreadableTextException unreadable(Path file, long line, String reason) {
        return new UnreadableTextException("%s, line %s: %s".formatted(file, line, reason));
    }
}
