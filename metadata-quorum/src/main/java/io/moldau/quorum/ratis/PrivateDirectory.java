package io.moldau.quorum.ratis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Restricts a directory that holds credentials to its owner. This also protects the files that are
/// already in it.
final class PrivateDirectory {
    private static final Logger LOGGER = LoggerFactory.getLogger(PrivateDirectory.class);

    private PrivateDirectory() {}

    static void restrict(Path directory) {
        var view = Files.getFileAttributeView(directory, PosixFileAttributeView.class);
        var owner = PosixFilePermissions.fromString("rwx------");
        try {
            if (view != null && !view.readAttributes().permissions().equals(owner)) {
                view.setPermissions(owner);
            }
        } catch (IOException denied) {
            LOGGER.atWarn()
                    .addKeyValue("directory", directory)
                    .addKeyValue("reason", denied.getMessage())
                    .log(
                            "cannot restrict the directory's permissions, so other local users may"
                                    + " read credentials: run chmod 700");
        }
    }
}
