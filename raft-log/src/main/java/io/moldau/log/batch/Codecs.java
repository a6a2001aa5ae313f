package io.moldau.log.batch;

import java.io.File;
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

    private static final String SNAPPY_DIRECTORY = "org.xerial.snappy.tempdir";

    private Codecs() {}

    /// A holder class, so that the library is loaded once, on first use.
    private static final class Snappy {
        static final @Nullable String PROBLEM = loadSnappy();
    }

    private static final class Zstd {
        static final @Nullable String PROBLEM =
                tryLoad(Compression.zstd().build(), directoryIn("ZstdTempFolder"));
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

    /// Snappy deletes its extracted library only at a normal exit. It therefore gets a directory of
    /// its own, which is deleted as soon as the library is loaded.
    private static @Nullable String loadSnappy() {
        var codec = Compression.snappy().build();
        var directory = directoryIn(SNAPPY_DIRECTORY);
        File own;
        try {
            own = Files.createTempDirectory(Path.of(directory), "snappy").toFile();
        } catch (IOException _) {
            return tryLoad(codec, directory);
        }
        System.setProperty(SNAPPY_DIRECTORY, own.getPath());
        try {
            return tryLoad(codec, directory);
        } finally {
            System.setProperty(SNAPPY_DIRECTORY, directory);
            Stream.ofNullable(own.listFiles()).flatMap(Stream::of).forEach(File::delete);
            own.delete();
        }
    }

    /// @param property the library's system property for its extraction directory
    private static String directoryIn(String property) {
        return System.getProperty(property, System.getProperty("java.io.tmpdir"));
    }

    @SuppressWarnings("CatchingUnchecked") // A load failure is an Error, possibly wrapped.
    private static @Nullable String tryLoad(Compression codec, String directory) {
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
