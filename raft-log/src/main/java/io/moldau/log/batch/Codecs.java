package io.moldau.log.batch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.jspecify.annotations.Nullable;

/// Determines which compression codecs are available. Snappy and zstd are native libraries that are
/// extracted to a temporary directory and loaded on first use. This fails if the directory is not
/// writable or is mounted `noexec`.
///
/// Call [#require] before compressing or decompressing. The libraries' own errors differ between
/// the first and later uses, and would be mistaken for corrupt records or terminate a thread.
public final class Codecs {
    private static final Pattern FILE_NAMES = Pattern.compile("^(/\\S+: )+");

    private Codecs() {}

    /// A holder class, so that the library is loaded once, on first use.
    private static final class Snappy {
        static final @Nullable String PROBLEM =
                tryLoad(Compression.snappy().build(), "org.xerial.snappy.tempdir");
    }

    private static final class Zstd {
        static final @Nullable String PROBLEM =
                tryLoad(Compression.zstd().build(), "ZstdTempFolder");
    }

    /// Loads the native codecs if necessary, and returns a message for the operator for each one
    /// that fails to load.
    public static List<String> problems() {
        return Stream.of(Snappy.PROBLEM, Zstd.PROBLEM).filter(Objects::nonNull).toList();
    }

    /// @param codec the codec id from the batch attributes
    /// @throws CodecMissingException if the codec is unavailable in this process
    static void require(int codec) {
        var problem =
                codec == CompressionType.SNAPPY.id
                        ? Snappy.PROBLEM
                        : codec == CompressionType.ZSTD.id ? Zstd.PROBLEM : null;
        if (problem != null) {
            throw new CodecMissingException(problem);
        }
    }

    /// @param directoryProperty the library's system property for its extraction directory
    @SuppressWarnings("CatchingUnchecked") // A load failure is an Error, possibly wrapped.
    private static @Nullable String tryLoad(Compression codec, String directoryProperty) {
        var directory = System.getProperty(directoryProperty, System.getProperty("java.io.tmpdir"));
        // Check the directory first, because the library may print a stack trace if it fails.
        if (!isUsable(Path.of(directory))) {
            return errorMessage(codec, directory, "the directory is not writable");
        }
        var out = new ByteBufferOutputStream(64);
        try (var sink = codec.wrapForOutput(out, BatchLayout.MAGIC)) {
            sink.write(0);
            return null;
        } catch (Exception | Error e) {
            var cause = e.getCause() == null ? e : e.getCause();
            return errorMessage(codec, directory, shorten(String.valueOf(cause.getMessage())));
        }
    }

    /// Returns the first line of the message, without the file names that the operating system puts
    /// first.
    private static String shorten(String cause) {
        return FILE_NAMES.matcher(cause.lines().findFirst().orElse("")).replaceFirst("");
    }

    private static boolean isUsable(Path directory) {
        try {
            return Files.isWritable(Files.createDirectories(directory));
        } catch (IOException e) {
            return false;
        }
    }

    private static String errorMessage(Compression codec, String directory, String cause) {
        return "Batches compressed with %s are rejected, because its native library cannot be extracted to and loaded from %s (%s): specify a directory that is writable and not mounted noexec, as in MOLDAU_JVM_OPTS=-Djava.io.tmpdir=/var/lib/moldau/tmp."
                .formatted(codec.type().name, directory, cause);
    }
}
