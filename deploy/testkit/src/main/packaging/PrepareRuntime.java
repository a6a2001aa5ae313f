import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32;

/// Writes the content of the test kit's runtime jar to WORK_DIRECTORY/jar, from the archive of the
/// packages: its runtime and the AOT cache of its tools.
///
///     java PrepareRuntime.java ARCHIVE PLATFORM WORK_DIRECTORY
///
/// A jar has no permissions and a class loader cannot list it, so there is an index:
///
///     platform=linux-x86_64
///     digest=HEX                   of all files
///     executable.crc32=NUMBER      the executable that the AOT cache belongs to
///     executable.time=SECONDS      the modification time that the JVM expects it to have
///     file.PATH=BYTES [program]    for each file below moldau-runtime/PLATFORM
class PrepareRuntime {
    static void main(String[] args) throws Exception {
        var platform = args[1];
        var work = Path.of(args[2]);
        var jar = work.resolve("jar");
        var unpacked = work.resolve("archive");
        delete(work);
        unpack(args[0], unpacked);

        var index = new ArrayList<String>();
        var digest = MessageDigest.getInstance("SHA-256");
        for (var file : files(unpacked.resolve("lib")).entrySet()) {
            var source = file.getValue();
            var line =
                    "file.%s=%s%s"
                            .formatted(
                                    file.getKey(),
                                    Files.size(source),
                                    Files.isExecutable(source) ? " program" : "");
            index.add(line);
            digest.update(line.getBytes(StandardCharsets.UTF_8));
            var copy = jar.resolve("moldau-runtime", platform, file.getKey());
            Files.createDirectories(copy.getParent());
            try (OutputStream out = new DigestOutputStream(Files.newOutputStream(copy), digest)) {
                Files.copy(source, out);
            }
        }
        var executable = unpacked.resolve("lib/moldau");
        var crc32 = new CRC32();
        crc32.update(Files.readAllBytes(executable));
        index.add("platform=" + platform);
        index.add("digest=" + HexFormat.of().formatHex(digest.digest(), 0, 8));
        index.add("executable.crc32=" + crc32.getValue());
        index.add("executable.time=" + Files.getLastModifiedTime(executable).toMillis() / 1000);
        Files.createDirectories(jar.resolve("META-INF"));
        Files.write(jar.resolve("META-INF/moldau-runtime.properties"), index);
        delete(unpacked);
    }

    private static void unpack(String archive, Path directory)
            throws IOException, InterruptedException {
        Files.createDirectories(directory);
        var tar =
                new ProcessBuilder(
                        "tar", "-xzf", archive, "-C", directory.toString(), "--strip-components=1");
        if (tar.inheritIO().start().waitFor() != 0) {
            System.err.println("[ERROR] Cannot unpack " + archive + ": build deploy with -Ppackages.");
            System.exit(1);
        }
    }

    /// Returns the files by their path in the jar. The links among the licenses become copies.
    private static Map<String, Path> files(Path lib) throws IOException {
        var files = new TreeMap<String, Path>();
        try (var runtime = Files.walk(lib.resolve("moldau-runtime"))) {
            runtime.filter(Files::isRegularFile)
                    .forEach(file -> files.put(lib.relativize(file).toString(), file));
        }
        // This cache has the classes of a node too, and every process uses one with the new name.
        var cache = lib.resolve("moldau-tools.aot");
        if (Files.exists(cache)) {
            files.put("moldau.aot", cache);
        }
        return files;
    }

    private static void delete(Path tree) throws IOException {
        if (Files.exists(tree)) {
            try (var files = Files.walk(tree)) {
                for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
