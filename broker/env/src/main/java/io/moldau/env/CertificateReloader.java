package io.moldau.env;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;

/// Reloads the keys and certificates of a port when their files change. If the files are unusable,
/// for example because only one of them has been replaced so far, it logs an error once, and the
/// previous certificates stay in use.
///
/// Create it before the first load, so that it detects a change during that load.
@NullMarked
public final class CertificateReloader {
    /// Reads the files and uses their content, or throws and changes nothing.
    public interface Reload {
        void run() throws IOException, GeneralSecurityException;
    }

    /// The name of the port between nodes, where a listener's name is expected.
    public static final String INTER_NODE_PORT = "cluster.listen";

    static final Duration RETRY_PAUSE = Duration.ofSeconds(10);

    private final Logger logger;
    private final String listener;
    private final List<Path> files;
    private List<String> versions;
    private final Clock clock;
    private boolean hasFailed;
    private long failedAtNanos;

    public CertificateReloader(Logger logger, String listener, List<Path> files) {
        this(logger, listener, files, Clock.system());
    }

    CertificateReloader(Logger logger, String listener, List<Path> files, Clock clock) {
        this.clock = clock;
        this.logger = logger;
        this.listener = listener;
        this.files = files;
        versions = currentVersions();
    }

    /// Also repeats a failed reload after a pause, because its cause can end without a new version
    /// of a file. Must not run on a network thread.
    public synchronized void reloadIfChanged(Reload reload) {
        var current = currentVersions();
        boolean hasChanged = !current.equals(versions);
        if (!hasChanged
                && (!hasFailed || clock.monotonicNanos() - failedAtNanos < RETRY_PAUSE.toNanos())) {
            return;
        }
        versions = current;
        try {
            reload.run();
            hasFailed = false;
            logger.atInfo()
                    .addKeyValue("listener", listener)
                    .addKeyValue("files", files)
                    .log("reloaded certificates");
        } catch (IOException | GeneralSecurityException | RuntimeException unusable) {
            hasFailed = true;
            failedAtNanos = clock.monotonicNanos();
            if (hasChanged) {
                logger.atError()
                        .addKeyValue("listener", listener)
                        .addKeyValue("reason", unusable.getMessage())
                        .log("failed to reload certificates; keeping the previous ones");
            }
        }
    }

    private List<String> currentVersions() {
        return files.stream().map(CertificateReloader::versionOf).toList();
    }

    /// Includes the size, because a file that was read while partially written can keep its
    /// modification time, and whether it is readable, so that corrected permissions apply at once.
    private static String versionOf(Path file) {
        try {
            return Files.getLastModifiedTime(file)
                    + " "
                    + Files.size(file)
                    + " "
                    + Files.isReadable(file);
        } catch (IOException _) {
            return "missing"; // It may be in the middle of a replacement.
        }
    }
}
