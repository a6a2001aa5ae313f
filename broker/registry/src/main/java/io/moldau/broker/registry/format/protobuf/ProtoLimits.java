package io.moldau.broker.registry.format.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.moldau.broker.registry.format.InvalidSchemaException;
import io.moldau.broker.registry.format.ParsedSchema;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Bounds the work of the libraries that parse and link a `.proto` file, which cannot be stopped.
@NullMarked
final class ProtoLimits {
    /// The parser compares each type with all earlier ones.
    private static final int BLOCKS_MAX = 10_000;

    private static final int IMPORTS_MAX = 1_000;

    private ProtoLimits() {}

    /// Returns the text with spaces for its comments, for which the parser needs quadratic time.
    ///
    /// @throws InvalidSchemaException if it exceeds a limit
    static String withoutComments(String text) {
        var chars = text.toCharArray();
        int depth = 0;
        int blocks = 0;
        int nameChars = 0;
        for (int i = 0; i < chars.length; i++) {
            char c = chars[i];
            nameChars =
                    Character.isLetterOrDigit(c) || c == '.' || c == '_' || c == '-'
                            ? nameChars + 1
                            : 0;
            ParsedSchema.checkNameLength(nameChars);
            if (c == '"' || c == '\'') {
                i = endOfString(chars, i);
            } else if (text.startsWith("//", i) || text.startsWith("/*", i)) {
                i = blankComment(text, chars, i);
            } else if (c == '}' || c == ']') {
                depth--;
            } else if (c == '{' || c == '[') {
                depth++;
                blocks += c == '{' ? 1 : 0;
                if (depth > ParsedSchema.DEPTH_MAX || blocks > BLOCKS_MAX) {
                    throw new InvalidSchemaException(
                            "The schema is nested more than %s levels deep, or has more than %s blocks."
                                    .formatted(ParsedSchema.DEPTH_MAX, BLOCKS_MAX));
                }
            }
        }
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
            throw new InvalidSchemaException("A comment has no end.");
        }
        int end = found < 0 ? chars.length : found + (isBlock ? 2 : 0);
        for (int i = start; i < end; i++) {
            chars[i] = chars[i] == '\n' ? '\n' : ' ';
        }
        return end - 1;
    }

    static void checkNames(FileDescriptorProto file) {
        if (file.getDependencyCount() > IMPORTS_MAX) {
            throw new InvalidSchemaException(
                    "The schema has more than %s imports.".formatted(IMPORTS_MAX));
        }
        int scope = file.getPackage().length();
        checkNames(scope, file.getMessageTypeList(), file.getEnumTypeList());
        file.getServiceList()
                .forEach(service ->
                        ParsedSchema.checkNameLength(scope + service.getName().length()));
    }

    private static void checkNames(
            int scope, List<DescriptorProto> messages, List<EnumDescriptorProto> enums) {
        ParsedSchema.checkNameLength(scope);
        enums.forEach(type -> ParsedSchema.checkNameLength(scope + type.getName().length()));
        messages.forEach(type ->
                checkNames(
                        scope + 1 + type.getName().length(),
                        type.getNestedTypeList(),
                        type.getEnumTypeList()));
    }
}
