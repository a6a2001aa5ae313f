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

    /// @throws UnreadableTextException if the file has no PEM block
    public static String text(Path file) throws IOException {
        try (var reader = TextFile.lines(file)) {
            var text = reader.readAllAsString();
            if (!text.contains("BEGIN")) {
                throw new UnreadableTextException(
                        "%s has no certificate or key in PEM format; convert it to PEM, and save it as UTF-8"
                                .formatted(file));
            }
            return text;
        }
    }

    /// Returns PEM in UTF-8, and DER unchanged.
    public static InputStream open(Path file) throws IOException {
        var bytes = Files.readAllBytes(file);
        // A sequence of more than 127 bytes.
        boolean isDer = bytes.length > 1 && bytes[0] == 0x30 && bytes[1] < 0;
        return new ByteArrayInputStream(isDer ? bytes : text(file).getBytes(UTF_8));
    }
}
