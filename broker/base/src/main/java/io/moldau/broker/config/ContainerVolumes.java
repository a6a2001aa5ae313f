package io.moldau.broker.config;

import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.Mount;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// The volumes that a container has where Compose files for other images mount them.
///
/// @param dataDirectories the data directories that are on such a volume
record ContainerVolumes(List<Path> dataDirectories) {
    static final ContainerVolumes NONE = new ContainerVolumes(List.of());

    /// Each is a data directory, followed by the parents that may be its mount point. The
    /// Dockerfile creates them, so that a new volume inherits their owner.
    private static final List<List<String>> KNOWN =
            List.of(
                    List.of("/var/lib/kafka/data", "/var/lib/kafka"),
                    List.of("/bitnami/kafka/data", "/bitnami/kafka", "/bitnami"),
                    List.of("/tmp/kraft-combined-logs"),
                    List.of("/var/lib/moldau"));

    static ContainerVolumes ofThisProcess() {

        try {
            return in(Mount.readAll(Mount.TABLE));
        } catch (IOException unreadable) {
            throw new InvalidSettingException(
                    "The container's volumes are unknown, because %s cannot be read; set KAFKA_LOG_DIRS."
                            .formatted(Mount.TABLE));
        }
    }

    /// A read-only mount has settings or certificates, so it does not count.
    static ContainerVolumes in(List<Mount> mounts) {
        Set<String> writable =
                mounts.stream()
                        .filter(Mount::isWritable)
                        .map(Mount::point)
                        .collect(Collectors.toSet());
        return new ContainerVolumes(
                KNOWN.stream()
                        .filter(paths -> paths.stream().anyMatch(writable::contains))
                        .map(paths -> Path.of(paths.getFirst()))
                        .toList());
    }
}
