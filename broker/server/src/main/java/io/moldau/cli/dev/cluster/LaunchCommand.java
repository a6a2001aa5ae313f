package io.moldau.cli.dev.cluster;

import java.nio.file.Path;
import java.util.List;

/// The command that starts another process of this version of Moldau.
public final class LaunchCommand {
    private LaunchCommand() {}

    /// Returns the command line without arguments.
    public static List<String> ofThisProcess() {
        var executable = System.getProperty("moldau.executable");
        if (executable != null) {
            // The test kit's copy may be on a file system that is mounted with noexec.
            return List.of("/bin/sh", executable);
        }
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "--sun-misc-unsafe-memory-access=allow",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                "io.moldau.cli.Main");
    }
}
