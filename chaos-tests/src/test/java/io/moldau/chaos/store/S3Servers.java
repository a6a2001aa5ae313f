package io.moldau.chaos.store;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.Prerequisites;
import java.nio.file.Files;
import java.nio.file.Path;

/// The S3 servers that the build has installed. Each gets an empty directory and a free port, and
/// is not started yet.
public final class S3Servers {
    private S3Servers() {}

    /// For every tier.
    public static S3Server s3Proxy(String name) {
        return S3Server.s3Proxy(
                AcceptanceSupport.client("s3proxy"), directory(name), AcceptanceSupport.freePort());
    }

    /// For the full tier.
    public static S3Server minio(String name) {
        var executable = AcceptanceSupport.client("minio").resolve("bin/minio");
        Prerequisites.require(
                Files.isExecutable(executable), "MinIO is missing; run .ci/install -Pfull");
        return S3Server.minio(executable, directory(name), AcceptanceSupport.freePort());
    }

    /// For the full tier.
    public static S3Server seaweed(String name) {
        var executable = AcceptanceSupport.client("weed").resolve("bin/weed");
        Prerequisites.require(
                Files.isExecutable(executable), "SeaweedFS is missing; run .ci/install -Pfull");
        return S3Server.seaweed(
                executable,
                directory(name),
                AcceptanceSupport.freePort(),
                AcceptanceSupport::freePort);
    }

    private static Path directory(String name) {
        return AcceptanceSupport.cleanDirectory(AcceptanceSupport.workDirectory().resolve(name));
    }
}
