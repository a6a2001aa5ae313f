package io.moldau.broker.records.schema;

import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import org.jspecify.annotations.NullMarked;

/// The syntax tree of a `.proto` file, in which [ProtoEditions] and [ProtoGroups] have replaced
/// editions and groups by options.
@NullMarked
public record ProtoSource(ProtoFileElement element, boolean hasComments, boolean hasGroups) {
    /// For the copies of the text, and for its names and strings in the tree.
    private static final int CHAR_BYTES = 8;

    /// For a declaration or a value in the tree, and in the descriptor that is built from it.
    private static final int ELEMENT_BYTES = 300;

    /// For a part of an option's name.
    private static final int DOT_BYTES = 80;

    /// @throws RuntimeException if the text is invalid or exceeds a limit
    public static ProtoSource parse(String name, String text, ProtoLimits limits) {
        limits.hold((long) CHAR_BYTES * text.length());
        var code = withoutComments(text, limits);
        var parsed = ProtoParser.Companion.parse(Location.get(name), ProtoEditions.forParser(code));
        boolean hasGroups = ProtoGroups.isAnyIn(parsed.getTypes());
        return new ProtoSource(
                hasGroups ? ProtoGroups.replace(parsed) : parsed, !code.equals(text), hasGroups);
    }

    /// Applies the limits of a text without parsing it.
    ///
    /// @throws IllegalArgumentException if one is exceeded
    public static void checkLimits(String text) {
        var _ = withoutComments(text, new ProtoLimits());
    }

    /// Returns the text with spaces for its comments, for which the parser needs quadratic time.
    private static String withoutComments(String text, ProtoLimits limits) {
        var chars = text.toCharArray();
        int depth = 0;
        int blocks = 0;
        int elements = 0;
        int dots = 0;
        int nameChars = 0;
        for (int i = 0; i < chars.length; i++) {
            char c = chars[i];
            nameChars =
                    Character.isLetterOrDigit(c) || c == '.' || c == '_' || c == '-'
                            ? nameChars + 1
                            : 0;
            ProtoLimits.checkName(nameChars);
            if (c == '"' || c == '\'') {
                i = endOfString(chars, i);
            } else if (text.startsWith("//", i) || text.startsWith("/*", i)) {
                i = blankComment(text, chars, i);
            } else if (c == '}' || c == ']') {
                depth--;
            } else if (c == '{' || c == '[') {
                blocks += c == '{' ? 1 : 0;
                elements++;
                ProtoLimits.checkBlocks(++depth, blocks);
            } else if (c == ';' || c == ',' || c == ':' || c == '<') {
                elements++;
            } else if (c == '.') {
                dots++;
            }
        }
        limits.hold((long) ELEMENT_BYTES * elements + (long) DOT_BYTES * dots);
        limits.step(elements);
        return new String(chars);
    }

    private static int endOfString(char[] chars, int start) {
        int i = start + 1;
        while (i < chars.length && chars[i] != chars[start]) {
            i += chars[i] == '\\' ? 2 : 1;
        }
        return i;
    }

    /// Returns the index of the comment's last character. Lines keep their numbers.
    private static int blankComment(String text, char[] chars, int start) {
        boolean isBlock = chars[start + 1] == '*';
        int found = text.indexOf(isBlock ? "*/" : "\n", start + 2);
        if (found < 0 && isBlock) {
            throw new IllegalArgumentException("a comment has no end");
        }
        int end = found < 0 ? chars.length : found + (isBlock ? 2 : 0);
        for (int i = start; i < end; i++) {
            chars[i] = chars[i] == '\n' ? '\n' : ' ';
        }
        return end - 1;
    }
}
