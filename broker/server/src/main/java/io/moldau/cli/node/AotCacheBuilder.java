package io.moldau.cli.node;

import io.moldau.env.Environment;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Builds the AOT caches, which shorten startup and warm-up, if there are none for this executable
/// and JVM. The build starts after the broker has run for a while, has the lowest priority, and is
/// cancelled when the broker exits; see [ClassArchive] for that case.
///
/// The launcher selects the cache file, and passes the path for a missing one in `MOLDAU_AOT_FILE`.
final class AotCacheBuilder {
    private static final Logger LOGGER = LoggerFactory.getLogger(AotCacheBuilder.class);
    private static final Duration BUILD_DELAY = Duration.ofSeconds(10);

    /// The training runs several JVMs, which count against the memory limit of the node's
    /// container.
    private static final long MEMORY_MB_MIN = 3_000;

    /// Runs in a separate process, because the broker may be killed. It checks every second that
    /// the broker, $2, is alive, and ignores the Ctrl-C that both receive, so that it can clean up.
    private static final String BUILD_SCRIPT =
            """
            trap '' INT TERM HUP
            end() {
                for child in $(cat "/proc/$1/task/$1/children" 2>/dev/null || pgrep -P "$1"); do
                    end "$child"
                done
                kill -9 "$1" 2>/dev/null
            }
            export TMPDIR="$3"
            rm -rf "$TMPDIR"
            mkdir -p "$TMPDIR"
            nice -n 19 "$0" --train "$TMPDIR/new.aot" &
            while kill -0 $! 2>/dev/null; do
                kill -0 "$2" 2>/dev/null || end $!
                sleep 1
            done
            wait $! && mv -f "$TMPDIR/new-tools.aot" "${1%.aot}-tools.aot" && mv -f "$TMPDIR/new.aot" "$1"
            rm -rf "$TMPDIR"
            """;

    private AotCacheBuilder() {}

    /// Starts the build after a delay, so that it does not slow the node's first requests.
    static void scheduleBuild() {
        var ignored = System.getProperty("moldau.cache.ignored");
        if (ignored != null) {
            LOGGER.atWarn()
                    .addKeyValue("file", ignored)
                    .log(
                            "ignoring a cache that is incomplete or of another build; delete it, or replace it with the one of this executable");
        }
        if (isMissing() && Long.getLong("moldau.memory", MEMORY_MB_MIN) >= MEMORY_MB_MIN) {
            Executor newThread = Thread.ofPlatform().daemon().name("start-up-cache")::start;
            CompletableFuture.delayedExecutor(
                            BUILD_DELAY.toMillis(), TimeUnit.MILLISECONDS, newThread)
                    .execute(AotCacheBuilder::build);
        }
    }

    private static void build() {
        var file = Environment.ofProcess().path("MOLDAU_AOT_FILE").orElseThrow();
        try {
            var lock = CacheDirectory.tryLock(file);
            if (lock.isPresent()) {
                try (var _ = lock.get()) {
                    LOGGER.atInfo()
                            .addKeyValue("file", file)
                            .log(
                                    "creating the AOT cache in the background, to shorten the next start");
                    build(
                                    System.getProperty("moldau.executable"),
                                    file,
                                    ProcessHandle.current().pid())
                            .onExit()
                            .join();
                }
            }
        } catch (IOException e) {
            // With a read-only home directory, for example, the node works but starts without a
            // cache.
            LOGGER.atInfo()
                    .addKeyValue("file", file)
                    .addKeyValue("reason", e.toString())
                    .log("cannot create the AOT cache; the next start is as slow as this one");
        }
    }

    /// Starts the build and returns without waiting for it.
    ///
    /// @param brokerPid the id of the process whose exit cancels the build
    static Process build(String executable, Path file, long brokerPid) throws IOException {
        return new ProcessBuilder(
                        "sh",
                        "-c",
                        BUILD_SCRIPT,
                        executable,
                        file.toString(),
                        Long.toString(brokerPid),
                        CacheDirectory.workPathOf(file).toString())
                .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    /// The JVM silently ignores an incompatible cache, and then disables class sharing altogether.
    private static boolean isMissing() {
        return Environment.ofProcess().has("MOLDAU_AOT_FILE")
                && System.getProperty("moldau.executable") != null
                && (System.getProperty("moldau.aot") == null
                        || !System.getProperty("java.vm.info", "").contains("sharing"));
    }
}
