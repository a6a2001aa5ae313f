package io.moldau.chaos.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A broker in its own process, with a data directory that persists across restarts.
///
/// Signals are sent only to the process that this object started, by its PID. Not thread-safe.
public final class BrokerProcess implements AutoCloseable {
    /// Generous, because startup can be slow on a heavily loaded machine.
    private static final Duration START_TIMEOUT = Duration.ofMinutes(4);

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RESTORE_POLL_INTERVAL = Duration.ofMillis(50);
    private static final String JVM_OPTIONS = "MOLDAU_JVM_OPTS";

    private Launch launch;
    private int starts;

    /// The executable of each start.
    private final Map<Integer, Path> executables = new ConcurrentHashMap<>();

    private long startNanos;
    private Process process;
    private boolean isRestoring;
    private boolean mayDelayResponses;
    private boolean hasFaults;
    private final List<String> expectedStackTraces = new ArrayList<>();

    private BrokerProcess(Launch launch) {
        this.launch = launch;
    }

    /// The parameters for starting a broker.
    ///
    /// @param executable the `moldau` executable
    /// @param home the working directory, with one log file per start and, unless `--data` is
    ///   given, `data/`
    /// @param port the listener port on 127.0.0.1
    /// @param arguments additional arguments of `moldau start`, such as `--override`, `key=value`
    /// @param environment variables that are added to the environment of this process
    /// @param prefix a wrapper command that runs the broker, for example with a lower resource
    ///   limit
    /// @param bare whether to omit the address and the data directory from the command line
    /// @param checksLog whether [#close()] fails if the broker has logged an overdue request or an
    ///   unexpected stack trace
    public record Launch(
            Path executable,
            Path home,
            int port,
            List<String> arguments,
            Map<String, String> environment,
            List<String> prefix,
            boolean bare,
            boolean checksLog) {
        public static Launch of(Path executable, Path home, int port) {
            return new Launch(executable, home, port, List.of(), Map.of(), List.of(), false, false);
        }

        /// Starts the broker as a container does: without command-line arguments, configured by its
        /// environment.
        public static Launch bare(
                Path executable, Path home, int port, Map<String, String> environment) {
            return new Launch(
                    executable, home, port, List.of(), environment, List.of(), true, false);
        }

        public Launch withOverrides(String... keyValues) {
            return withArguments(
                    Stream.of(keyValues)
                            .flatMap(keyValue -> Stream.of("--override", keyValue))
                            .toArray(String[]::new));
        }

        public Launch withArguments(String... moreArguments) {
            var more = new ArrayList<>(arguments);
            more.addAll(List.of(moreArguments));
            return new Launch(
                    executable,
                    home,
                    port,
                    List.copyOf(more),
                    environment,
                    prefix,
                    bare,
                    checksLog);
        }

        public Launch withPrefix(String... command) {
            return new Launch(
                    executable,
                    home,
                    port,
                    arguments,
                    environment,
                    List.of(command),
                    bare,
                    checksLog);
        }

        public Launch withEnvironment(Map<String, String> more) {
            var all = new HashMap<>(environment);
            all.putAll(more);
            return new Launch(
                    executable, home, port, arguments, Map.copyOf(all), prefix, bare, checksLog);
        }

        public Launch withLogCheck() {
            return new Launch(executable, home, port, arguments, environment, prefix, bare, true);
        }

        /// Adds a listener, such as `SSL://127.0.0.1:9093`, after the plaintext one.
        public Launch withSecondListener(String listener) {
            return new Launch(
                            executable, home, port, arguments, environment, prefix, true, checksLog)
                    .withArguments(dataArguments())
                    .withOverrides(
                            "listeners=PLAINTEXT://127.0.0.1:%s,%s".formatted(port, listener));
        }

        private String[] dataArguments() {
            return arguments.contains("--data")
                    ? new String[0]
                    : new String[] {"--data", home.resolve("data").toString()};
        }

        private List<String> commandLine(String command) {
            var line = new ArrayList<>(prefix);
            line.addAll(List.of(executable.toString(), command));
            if (!bare) {
                line.addAll(List.of(dataArguments()));
                line.addAll(List.of("--listen", "127.0.0.1:" + port));
            }
            line.addAll(arguments);
            return line;
        }
    }

    /// Creates a broker without starting it.
    public static BrokerProcess of(Launch launch) {
        return new BrokerProcess(launch);
    }

    /// Starts a broker and waits until it serves requests.
    ///
    /// @throws IllegalStateException if it exits or is not ready in time; the message has the end
    ///   of its log
    public static BrokerProcess start(Launch launch) {
        var broker = new BrokerProcess(launch);
        broker.start();
        return broker;
    }

    /// Adds command-line arguments to all later starts.
    public void addArguments(String... arguments) {
        launch = launch.withArguments(arguments);
    }

    /// Sets the executable of all later starts.
    public void replaceExecutable(Path executable) {
        launch =
                new Launch(
                        executable,
                        launch.home(),
                        launch.port(),
                        launch.arguments(),
                        launch.environment(),
                        launch.prefix(),
                        launch.bare(),
                        launch.checksLog());
    }

    /// Starts the broker on its existing data and waits until it serves requests.
    ///
    /// @return the time from the start of the process to its first response
    public Duration start() {
        launch();
        awaitServing();
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    /// Starts the broker without waiting.
    public void launch() {
        launch(Map.of());
    }

    /// Starts the broker without waiting. The additional environment variables apply to this start
    /// only.
    public void launch(Map<String, String> environment) {
        launch(launch.commandLine("start"), environment);
    }

    /// Runs `moldau restore` without waiting. Later starts use `moldau start`.
    ///
    /// @param options those that `moldau start` lacks, such as `--from`, `URL`
    public void launchRestore(List<String> options, Map<String, String> environment) {
        launch(
                launch.withArguments(options.toArray(String[]::new)).commandLine("restore"),
                environment);
        isRestoring = true;
    }

    /// Starts another command, such as Apache Kafka, in place of `moldau start`.
    public void launch(List<String> command, Map<String, String> environment) {
        if (isAlive()) {
            throw new IllegalStateException("the broker is already running with PID " + pid());
        }
        try {
            Files.createDirectories(launch.home());
            starts++;
            executables.put(starts, launch.executable());
            isRestoring = false;
            var builder = new ProcessBuilder(command);
            builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
            builder.environment().putAll(launch.environment());
            builder.environment().putAll(environment);
            builder.directory(launch.home().toFile());
            builder.redirectErrorStream(true).redirectOutput(log().toFile());
            startNanos = System.nanoTime();
            process = builder.start();
            process.getOutputStream().close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + command.getFirst(), e);
        }
    }

    /// Waits until the broker responds on its port, and its restore has ended if it runs one.
    ///
    /// @throws IllegalStateException if it exits or is not ready in time; the message has the end
    ///   of its log
    public void awaitServing() {
        awaitServingUnless(() -> false);
    }

    /// Like [#awaitServing()], but also returns when the condition holds.
    public void awaitServingUnless(BooleanSupplier isCancelled) {
        var probe = new ApiVersionsProbe("127.0.0.1", launch.port());
        while (!isCancelled.getAsBoolean() && (!probe.responds() || isStillRestoring())) {
            if (!process.isAlive()) {
                throw new ExitedAtStartException(this);
            }
            if (System.nanoTime() - startNanos > START_TIMEOUT.toNanos()) {
                kill();
                throw new IllegalStateException(
                        "timed out waiting for the broker to start\n" + logTail());
            }
        }
    }

    /// A node responds to the probe during a restore, so this waits briefly and reads its log.
    private boolean isStillRestoring() {
        return isRestoring && (await(RESTORE_POLL_INTERVAL) || !logText().contains(" serving"));
    }

    /// Sends SIGKILL and waits until the process has exited.
    public void kill() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        await(STOP_TIMEOUT);
    }

    /// Sends SIGTERM and waits until the process has exited.
    ///
    /// @return the exit status
    public int stop() {
        process.destroy();
        if (!await(STOP_TIMEOUT)) {
            kill();
            throw new IllegalStateException(
                    "timed out waiting for the broker to stop\n" + logTail());
        }
        return process.exitValue();
    }

    /// Sends SIGSTOP. The sockets stay open, but the broker does not respond.
    public void pause() {
        allowOverdueRequests();
        signal("-STOP");
        // A thread first completes its system call, such as a rename, unless its disk hangs.
        for (int i = 0; i < 200 && !ProcessStats.isStopped(pid()); i++) {
            await(Duration.ofMillis(10));
        }
    }

    /// Declares that a fault, such as a hung disk, may delay the broker's responses.
    public void allowOverdueRequests() {
        mayDelayResponses = true;
        expectFaults();
    }

    /// Declares that the test causes I/O errors or timeouts, whose stack traces the broker may log.
    public void expectFaults() {
        hasFaults = true;
    }

    /// Declares that the broker may log this message with any stack trace, as for a faulty plug-in.
    public void expectStackTrace(String message) {
        expectedStackTraces.add(message);
    }

    /// Sends SIGCONT after [#pause()].
    public void resume() {
        signal("-CONT");
    }

    private void signal(String signal) {
        try {
            var kill = new ProcessBuilder("kill", signal, Long.toString(pid())).start();
            if (kill.waitFor() != 0) {
                throw new IllegalStateException("cannot send %s to %s".formatted(signal, pid()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while signalling " + pid(), e);
        }
    }

    private boolean await(Duration timeout) {
        try {
            return process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for " + pid(), e);
        }
    }

    public boolean isAlive() {
        return process != null && process.isAlive();
    }

    public int exitStatus() {
        return process.exitValue();
    }

    /// Returns the exit status as text, with the cause if the status alone is misleading.
    public String describeExit() {
        return "status " + exitStatus() + (ranOutOfMemory() ? " (out of memory)" : "");
    }

    /// The JVM then exits with the status that a broker uses for an invalid setting.
    public boolean ranOutOfMemory() {
        return logTail().contains("Terminating due to java.lang.OutOfMemoryError");
    }

    public long pid() {
        return process.pid();
    }

    public Process process() {
        return process;
    }

    public ProcessStats stats() {
        return ProcessStats.of(pid());
    }

    public String bootstrap() {
        return "127.0.0.1:" + launch.port();
    }

    public int port() {
        return launch.port();
    }

    public Path data() {
        return launch.home().resolve("data");
    }

    /// Returns the log file of the most recent start.
    public Path log() {
        return log(starts);
    }

    private Path log(int start) {
        return launch.home().resolve("broker-" + start + ".log");
    }

    /// Returns the logs of all processes of the current executable.
    List<Path> logsOfExecutable() {
        return IntStream.rangeClosed(1, starts)
                .filter(start -> launch.executable().equals(executables.get(start)))
                .mapToObj(this::log)
                .toList();
    }

    public String logText() {
        try {
            return new String(Files.readAllBytes(log()), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns `MOLDAU_JVM_OPTS` with the given options after those that this process inherited.
    public static Map<String, String> jvmEnvironment(String... options) {
        var inherited = System.getenv().getOrDefault(JVM_OPTIONS, "");
        return Map.of(JVM_OPTIONS, (inherited + " " + String.join(" ", options)).strip());
    }

    public String logTail() {
        var text = logText();
        return text.substring(Math.max(0, text.length() - 4000));
    }

    /// @throws IllegalStateException if the broker does not stop in time, or its log fails the
    ///   check
    @Override
    public void close() {
        if (isAlive()) {
            stop();
        }
        if (launch.checksLog()) {
            checkLog();
        }
    }

    private void checkLog() {
        var bugs =
                LoggedBugs.findIn(logsOfExecutable(), hasFaults).stream()
                        .filter(bug -> expectedStackTraces.stream().noneMatch(bug::contains))
                        .toList();
        if (!bugs.isEmpty()) {
            throw new IllegalStateException("unexpected stack traces: " + String.join("; ", bugs));
        }
        if (!mayDelayResponses) {
            var overdue = OverdueRequest.findIn(logsOfExecutable());
            if (!overdue.isEmpty()) {
                throw new IllegalStateException(
                        "%s requests were overdue, first %s"
                                .formatted(overdue.size(), overdue.getFirst()));
            }
        }
    }
}
