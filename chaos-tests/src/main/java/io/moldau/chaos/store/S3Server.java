package io.moldau.chaos.store;

import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.objectstore.ObjectStores;
import io.moldau.broker.objectstore.StoreConfig;
import io.moldau.broker.objectstore.StoreStats;
import io.moldau.chaos.run.OrphanKiller;
import io.moldau.env.Clock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/// An S3 server on 127.0.0.1 with one bucket. It keeps its port and its objects when it is stopped
/// and started again. Its output is in `server.log` of its directory. Thread-safe.
public final class S3Server implements AutoCloseable {
    public static final String BUCKET = "moldau";
    public static final String REGION = "eu-central-1";
    public static final String ACCESS_KEY = "test-access-key";
    public static final String SECRET_KEY = "test-secret-key";

    /// S3Proxy's jar has no configuration, and Logback's default is to log at the DEBUG level.
    private static final String S3PROXY_LOGGING =
            """
            <configuration>
              <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
                <encoder><pattern>%d %level %logger{0} %msg%n</pattern></encoder>
              </appender>
              <root level="INFO"><appender-ref ref="console"/></root>
            </configuration>
            """;

    private static final long START_TIMEOUT_MS = 90_000;
    private static final long POLL_MS = 100;
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private final ProcessBuilder command;
    private final Path log;
    private final int port;
    private final OrphanKiller orphanKiller = new OrphanKiller();
    private @Nullable Process process;

    private S3Server(ProcessBuilder command, Path directory, int port) {
        this.log = directory.resolve("server.log");
        this.port = port;
        this.command =
                command.directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    }

    /// Returns an S3Proxy that is not started yet.
    ///
    /// @param jars the directory with S3Proxy and its dependencies
    public static S3Server s3Proxy(Path jars, Path directory, int port) {
        try {
            var data = Files.createDirectories(directory.resolve("data")).toAbsolutePath();
            var properties =
                    Files.writeString(
                            directory.resolve("s3proxy.properties"),
                            """
                            s3proxy.endpoint=http://127.0.0.1:%s
                            s3proxy.authorization=aws-v4
                            s3proxy.identity=%s
                            s3proxy.credential=%s
                            s3proxy.v4-max-non-chunked-request-size=268435456
                            jclouds.provider=filesystem-nio2
                            jclouds.filesystem.basedir=%s
                            """
                                    .formatted(port, ACCESS_KEY, SECRET_KEY, data));
            var logging = Files.writeString(directory.resolve("logback.xml"), S3PROXY_LOGGING);
            var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
            var command =
                    new ProcessBuilder(
                            java,
                            "-Xmx1g",
                            "-XX:+UseSerialGC",
                            "-Dlogback.configurationFile=" + logging.toAbsolutePath(),
                            "-cp",
                            jars.toAbsolutePath() + "/*",
                            "org.gaul.s3proxy.Main",
                            "--properties",
                            properties.toAbsolutePath().toString());
            command.environment().clear();
            return new S3Server(command, directory, port);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns a MinIO that is not started yet. It has no console, and calls no other server.
    public static S3Server minio(Path executable, Path directory, int port) {
        try {
            var home = Files.createDirectories(directory).toAbsolutePath();
            var command =
                    new ProcessBuilder(
                            executable.toAbsolutePath().toString(),
                            "server",
                            "--quiet",
                            "--address",
                            "127.0.0.1:" + port,
                            "--certs-dir",
                            home.resolve("certs").toString(),
                            home.resolve("data").toString());
            command.environment().clear();
            command.environment()
                    .putAll(
                            Map.of(
                                    "HOME",
                                    home.toString(),
                                    "MINIO_ROOT_USER",
                                    ACCESS_KEY,
                                    "MINIO_ROOT_PASSWORD",
                                    SECRET_KEY,
                                    "MINIO_SITE_REGION",
                                    REGION,
                                    "MINIO_UPDATE",
                                    "off",
                                    "MINIO_CALLHOME_ENABLE",
                                    "off",
                                    "MINIO_BROWSER",
                                    "off"));
            return new S3Server(command, directory, port);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns a SeaweedFS that is not started yet. It calls no other server.
    ///
    /// @param freePorts supplies the ports between its parts
    public static S3Server seaweed(
            Path executable, Path directory, int port, IntSupplier freePorts) {
        try {
            var home = directory.toAbsolutePath();
            var data = Files.createDirectories(home.resolve("data"));
            var users =
                    Files.writeString(
                            home.resolve("users.json"),
                            """
                            {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
                              "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
                            """
                                    .formatted(ACCESS_KEY, SECRET_KEY));
            var arguments =
                    new ArrayList<>(
                            List.of(
                                    executable.toAbsolutePath().toString(),
                                    "server",
                                    "-ip=127.0.0.1",
                                    "-dir=" + data,
                                    "-master.telemetry=false",
                                    "-master.electionTimeout=500ms",
                                    "-master.volumeSizeLimitMB=256",
                                    "-volume.max=200",
                                    "-volume.minFreeSpace=0",
                                    "-filer.localSocket=filer.sock",
                                    "-s3",
                                    "-s3.config=" + users,
                                    "-s3.localSocket=s3.sock",
                                    "-s3.port=" + port,
                                    "-s3.port.grpc=" + freePorts.getAsInt(),
                                    "-s3.port.iceberg=0"));
            for (var part : List.of("master", "volume", "filer")) {
                arguments.add("-%s.port=%s".formatted(part, freePorts.getAsInt()));
                arguments.add("-%s.port.grpc=%s".formatted(part, freePorts.getAsInt()));
            }
            var command = new ProcessBuilder(arguments);
            command.environment().clear();
            command.environment().put("HOME", home.toString());
            return new S3Server(command, directory, port);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Sets an environment variable for the following starts.
    public synchronized S3Server withVariable(String name, String value) {
        command.environment().put(name, value);
        return this;
    }

    Path logFile() {
        return log;
    }

    public int port() {
        return port;
    }

    /// Returns the settings with which a node stores its objects under `prefix`. The map is
    /// mutable.
    public Map<String, String> settings(String prefix) {
        return new TreeMap<>(
                Map.of(
                        StoreConfig.URL,
                        "s3://" + BUCKET + "/" + prefix,
                        "remote.storage.s3.endpoint",
                        "http://127.0.0.1:" + port,
                        "remote.storage.s3.region",
                        REGION,
                        "remote.storage.s3.access.key.id",
                        ACCESS_KEY,
                        "remote.storage.s3.secret.access.key",
                        SECRET_KEY));
    }

    /// Opens the objects under `prefix`, to inspect or change them.
    public ObjectStore open(String prefix) {
        return ObjectStores.open(StoreConfig.of(settings(prefix), Map.of()), new StoreStats());
    }

    /// Starts the server unless it runs, and returns when the bucket exists.
    public synchronized S3Server start() {
        if (process != null && process.isAlive()) {
            return this;
        }
        try {
            var started = command.start();
            process = started;
            orphanKiller.watch(started);
            awaitBucket(started);
            return this;
        } catch (IOException e) {
            stop();
            throw new UncheckedIOException("the S3 server did not start; see " + log, e);
        } catch (InterruptedException e) {
            stop();
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while starting the S3 server", e);
        }
    }

    /// Kills the server, even if it is paused. Connections are then refused.
    public synchronized void stop() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
            process = null;
        }
    }

    /// Freezes the server. Connections are still accepted, but get no response.
    public void pause() {
        signal("-STOP");
    }

    public void resume() {
        signal("-CONT");
    }

    @Override
    public void close() {
        stop();
        orphanKiller.close();
    }

    private void awaitBucket(Process started) throws IOException, InterruptedException {
        long deadlineMs = Clock.system().monotonicMs() + START_TIMEOUT_MS;
        try (var http =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .proxy(HttpClient.Builder.NO_PROXY)
                        .build()) {
            while (true) {
                try {
                    createBucket(http);
                    return;
                } catch (IOException e) {
                    if (started.waitFor(POLL_MS, TimeUnit.MILLISECONDS)
                            || Clock.system().monotonicMs() > deadlineMs) {
                        throw e;
                    }
                }
            }
        }
    }

    /// Also succeeds if an earlier start has created the bucket, which a server reports as
    /// `BucketAlreadyOwnedByYou` or `BucketAlreadyExists`.
    private void createBucket(HttpClient http) throws IOException, InterruptedException {
        var url = URI.create("http://127.0.0.1:" + port + "/" + BUCKET);
        var unsigned = SdkHttpRequest.builder().method(SdkHttpMethod.PUT).uri(url).build();
        var signed =
                AwsV4HttpSigner.create()
                        .sign(options ->
                                options.identity(
                                                AwsCredentialsIdentity.create(
                                                        ACCESS_KEY, SECRET_KEY))
                                        .request(unsigned)
                                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
                                        .putProperty(AwsV4HttpSigner.REGION_NAME, REGION));
        var request =
                HttpRequest.newBuilder(url).PUT(BodyPublishers.noBody()).timeout(REQUEST_TIMEOUT);
        // The HTTP client sets Host itself.
        signed.request().toBuilder()
                .removeHeader("Host")
                .forEachHeader((name, values) -> request.header(name, values.getFirst()));
        var response = http.send(request.build(), BodyHandlers.ofString());
        if (response.statusCode() != 200 && !response.body().contains("<Code>BucketAlready")) {
            throw new IOException(
                    "the server did not create the bucket: %s %s"
                            .formatted(response.statusCode(), response.body()));
        }
    }

    private synchronized void signal(String signal) {
        if (process == null) {
            return;
        }
        try {
            var kill = new ProcessBuilder("kill", signal, Long.toString(process.pid())).start();
            if (kill.onExit().join().exitValue() != 0) {
                throw new IllegalStateException(
                        "cannot send %s to %s".formatted(signal, process.pid()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
