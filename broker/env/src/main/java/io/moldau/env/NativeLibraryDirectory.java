package io.moldau.env;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Selects where Snappy, zstd and Netty extract their native libraries, if the temporary directory
/// is read-only or mounted `noexec`. Must be called before they are first used.
@NullMarked
public final class NativeLibraryDirectory {
    /// The name of the fallback below a data directory.
    public static final String IN_DATA_DIRECTORY = ".libraries";

    private static final List<String> PROPERTIES =
            List.of(
                    "org.xerial.snappy.tempdir",
                    "ZstdTempFolder",
                    "io.netty.native.workdir",
                    "org.apache.ratis.thirdparty.io.netty.native.workdir");

    private NativeLibraryDirectory() {}

    /// Uses the first suitable one of `fallbacks`, which it creates. A directory that the user or
    /// an earlier call has chosen stays.
    public static void select(List<Path> fallbacks) {
        if (PROPERTIES.stream().allMatch(name -> System.getProperty(name) != null)
                || allowsPrograms(Path.of(System.getProperty("java.io.tmpdir")))) {
            return;
        }
        fallbacks.stream()
                .filter(NativeLibraryDirectory::allowsPrograms)
                .findFirst()
                .ifPresent(directory ->
                        PROPERTIES.forEach(name ->
                                System.getProperties().putIfAbsent(name, directory.toString())));
    }

    private static boolean allowsPrograms(Path directory) {
        var probe = new File(directory.toFile(), "moldau-probe-" + System.nanoTime());
        try {
            var _ = directory.toFile().mkdirs();
            return probe.createNewFile() && probe.setExecutable(true) && probe.canExecute();
        } catch (IOException _) {
            return false;
        } finally {
            var _ = probe.delete();
        }
    }
}
