package io.moldau.env;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/// Reads certificates and keys in the encodings of [TextFile]. The JDK skips a block that follows a
/// byte order mark.
@NullMarked
public final class PemFile {
    private PemFile() {}

    public static String text(Path file) throws IOException {
        try (var reader = TextFile.lines(file)) {
            return reader.readAllAsString();
        }
    }

    /// Returns PEM in UTF-8, and other content, such as DER, unchanged.
    public static InputStream open(Path file) throws IOException {
        var text = text(file);
        return text.contains("-----BEGIN")
                ? new ByteArrayInputStream(text.getBytes(UTF_8))
                : Files.newInputStream(file);
    }
}
