package io.moldau.chaos.agent;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/// Applies a [DiskImpairment] to a running JVM, by loading the [DiskAgent] into it. Until then the
/// process runs without the agent, and can use its AOT cache. Thread-safe.
public final class DiskImpairer {
    /// The option without which a JVM warns about the agent.
    public static final String JVM_OPTION = "-XX:+EnableDynamicAgentLoading";

    private final Path workDirectory;

    /// @param workDirectory an existing directory that the impaired processes can read
    public DiskImpairer(Path workDirectory) {
        this.workDirectory = workDirectory;
    }

    /// Returns the reason why disks cannot be impaired on this machine, or empty if they can.
    public static Optional<String> unsupportedReason() {
        if (!Files.isDirectory(Path.of("/proc/self/fd"))) {
            return Optional.of("Linux is required");
        }
        return ModuleLayer.boot().findModule("jdk.attach").isPresent()
                ? Optional.empty()
                : Optional.of("this Java runtime lacks the module jdk.attach; use a JDK");
    }

    /// Impairs a directory until the returned handle is closed. A process has one impairment at a
    /// time.
    ///
    /// @param directory the real path, as the process uses it
    public Closeable impair(long pid, Path directory, DiskImpairment impairment)
            throws IOException {
        var marker = Files.createTempFile(workDirectory, "impairment-", "");
        try {
            AgentLoader.load(
                    pid,
                    jar(),
                    "%s\n%s\n%s\n%s\n%s"
                            .formatted(
                                    marker,
                                    directory,
                                    impairment.writeDelayMs(),
                                    impairment.syncDelayMs(),
                                    impairment.usableBytesMax()));
        } catch (IOException | RuntimeException e) {
            Files.delete(marker);
            throw e;
        }
        return () -> Files.deleteIfExists(marker);
    }

    private synchronized Path jar() throws IOException {
        var jar = workDirectory.resolve("disk-agent.jar");
        if (Files.exists(jar)) {
            return jar;
        }
        var manifest = new Manifest();
        var attributes = manifest.getMainAttributes();
        attributes.putValue("Manifest-Version", "1.0");
        attributes.putValue("Agent-Class", DiskAgent.class.getName());
        attributes.putValue("Boot-Class-Path", jar.getFileName().toString());
        attributes.putValue("Can-Retransform-Classes", "true");
        try (var out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            for (var type : List.of(DiskAgent.class, DiskHooks.class)) {
                var name = type.getName().replace('.', '/') + ".class";
                out.putNextEntry(new JarEntry(name));
                try (var in = type.getResourceAsStream("/" + name)) {
                    in.transferTo(out);
                }
            }
        }
        return jar;
    }
}
