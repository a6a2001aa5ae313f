package io.moldau.broker.records.schema;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.ValueBudget;
import io.moldau.env.TextFile;
import io.moldau.env.UnreadableTextException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads a schema from a user's file.
public final class SchemaFiles {
    private static final Pattern STRING_OR_COMMENT =
            Pattern.compile(
                    "(?s)\"(?:[^\"\\\\\\n]|\\\\.)*+\"|'(?:[^'\\\\\\n]|\\\\.)*+'|//[^\\n]*|/\\*.*?\\*/");

    private SchemaFiles() {}

    /// Returns the format that the file's extension implies, or null.
    public static @Nullable DataFormat formatOf(Path file) {
        return switch (extension(file)) {
            case "avsc" -> DataFormat.AVRO;
            case "proto", "desc", "pb", "binpb", "protoset" -> DataFormat.PROTOBUF;
            default -> null;
        };
    }

    /// The imports of a `.proto` file are relative to its directory or to one of its parents.
    ///
    /// @param messageName selects the file of a Protobuf descriptor set
    public static Schema read(Path file, DataFormat format, @Nullable String messageName) {
        try {
            if (format == DataFormat.PROTOBUF) {
                return ProtobufSchema.of(
                        extension(file).equals("proto")
                                ? ProtoFiles.link(text(file), name -> imported(file, name))
                                : ProtoFiles.linkSet(
                                        Files.readAllBytes(bounded(file)), messageName));
            }
            return SchemaParser.parse(new SchemaSource(format, text(file), new LinkedHashMap<>()));
        } catch (NoSuchFileException _) {
            throw new CodecException("There is no file %s.".formatted(file));
        } catch (UnreadableTextException undecodable) {
            throw new CodecException("Cannot read %s.".formatted(undecodable.getMessage()));
        } catch (IOException unreadable) {
            throw CodecException.of("Cannot read " + file, unreadable);
        } catch (CodecException invalid) {
            throw new CodecException(file + ": " + invalid.getMessage());
        }
    }

    private static @Nullable String imported(Path file, String name) {
        for (var root = file.toAbsolutePath().getParent(); root != null; root = root.getParent()) {
            if (name.endsWith(".proto") && Files.isRegularFile(root.resolve(name))) {
                try {
                    return text(root.resolve(name));
                } catch (IOException unreadable) {
                    throw CodecException.of("Cannot read " + root.resolve(name), unreadable);
                }
            }
        }
        return null;
    }

    /// Reads the text of a schema.
    public static String text(Path file) throws IOException {
        return extension(file).equals("proto")
                ? TextFile.text(bounded(file), SchemaFiles::withoutComments)
                : TextFile.text(bounded(file));
    }

    private static String withoutComments(String proto) {
        return STRING_OR_COMMENT
                .matcher(proto)
                .replaceAll(found ->
                        found.group().startsWith("/")
                                ? found.group().replaceAll("[^\n]", "")
                                : "$0");
    }

    private static Path bounded(Path file) throws IOException {
        ValueBudget.checkSize((int) Math.min(Files.size(file), Integer.MAX_VALUE));
        return file;
    }

    private static String extension(Path file) {
        var name = file.toString().toLowerCase(Locale.ROOT);
        return name.substring(name.lastIndexOf('.') + 1);
    }
}
