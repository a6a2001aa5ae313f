package io.moldau.cli.node;

import io.moldau.env.Environment;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import javax.management.JMException;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Archives the classes of a process that ends before [AotCacheBuilder] could finish, so that the
/// next start is faster. It takes seconds and no other process, but has no method profiles.
///
/// The launcher sets `moldau.archive` if there is neither an AOT cache nor an archive.
///
/// Source: JEP 350.
public final class ClassArchive {
    private static final Logger LOGGER = LoggerFactory.getLogger(ClassArchive.class);

    private ClassArchive() {}

    /// Stops all threads while it writes, so it must be the last step of the process.
    public static void writeIfMissing() {
        var archive = System.getProperty("moldau.archive");
        var aotCache = Environment.ofProcess().get("MOLDAU_AOT_FILE").orElse(null);
        if (archive == null || aotCache == null || isComplete(Path.of(aotCache))) {
            return;
        }
        var file = Path.of(archive);
        try {
            var lock = CacheDirectory.tryLock(file);
            if (lock.isPresent()) {
                try (var _ = lock.get()) {
                    if (!isComplete(file)) {
                        write(file);
                    }
                }
            }
        } catch (IOException | JMException | RuntimeException e) {
            // With a read-only home directory, for example, the next start is as slow as this one.
            LOGGER.atDebug()
                    .addKeyValue("file", file)
                    .setCause(e)
                    .log("could not archive the classes");
        }
    }

    /// Another process may have created the file since the start.
    private static boolean isComplete(Path file) {
        try (var in = new RandomAccessFile(file.toFile(), "r")) {
            var buildId = buildId();
            in.seek(in.length() - buildId.length());
            return buildId.equals(in.readLine());
        } catch (IOException _) {
            return false;
        }
    }

    /// The launcher uses a cache only if it ends with this text.
    private static String buildId() {
        return System.getProperty("moldau.build");
    }

    private static void write(Path file) throws IOException, JMException {
        LOGGER.atInfo()
                .addKeyValue("file", file)
                .log("archiving the classes to shorten the next start");
        var incomplete = CacheDirectory.workPathOf(file);
        try {
            ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "vmCds",
                            new Object[] {new String[] {"dynamic_dump", "\"" + incomplete + "\""}},
                            new String[] {String[].class.getName()});
            Files.setPosixFilePermissions(incomplete, PosixFilePermissions.fromString("rw-r--r--"));
            Files.writeString(incomplete, buildId(), StandardOpenOption.APPEND);
            Files.move(incomplete, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(incomplete);
        }
    }
}
