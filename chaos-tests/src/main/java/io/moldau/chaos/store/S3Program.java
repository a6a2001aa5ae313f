package io.moldau.chaos.store;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/// An installed S3 server.
///
/// @param path MinIO's executable, SeaweedFS's executable `weed`, or the directory with the jars of
///   S3Proxy
public record S3Program(Path path) {
    /// Returns empty if `path` is neither an executable file nor a directory with S3Proxy's jar.
    public static Optional<S3Program> at(Path path) {
        boolean isInstalled = Files.isDirectory(path) ? hasS3Proxy(path) : Files.isExecutable(path);
        return isInstalled ? Optional.of(new S3Program(path.toAbsolutePath())) : Optional.empty();
    }

    private static boolean hasS3Proxy(Path directory) {
        try (var jars = Files.newDirectoryStream(directory, "s3proxy*.jar")) {
            return jars.iterator().hasNext();
        } catch (IOException _) {
            return false;
        }
    }

    /// Looks for `minio` on the search path, and then for the servers that the build installs in
    /// the checkout of a `moldau` executable.
    ///
    /// @param searchPath the value of `PATH`
    public static Optional<S3Program> find(String searchPath, Path moldau) {
        var clients = moldau.resolveSibling("../../chaos-tests/target/clients").normalize();
        return Stream.concat(
                        Stream.of(searchPath.split(File.pathSeparator))
                                .filter(directory -> !directory.isEmpty())
                                .map(directory -> Path.of(directory, "minio")),
                        Stream.of(clients.resolve("minio/bin/minio"), clients.resolve("s3proxy")))
                .flatMap(candidate -> at(candidate).stream())
                .findFirst();
    }

    public String name() {
        return Files.isDirectory(path) ? "S3Proxy" : isSeaweed() ? "SeaweedFS" : "MinIO";
    }

    private boolean isSeaweed() {
        return path.endsWith("weed");
    }

    /// Returns a server that is not started yet.
    public S3Server server(Path directory, int port) {
        if (Files.isDirectory(path)) {
            return S3Server.s3Proxy(path, directory, port);
        }
        return isSeaweed()
                ? S3Server.seaweed(path, directory, port, S3Program::freePort)
                : S3Server.minio(path, directory, port);
    }

    private static int freePort() {
        try (var socket = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
