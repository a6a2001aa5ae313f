package io.moldau.broker.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

class LoggingTest {
    private static final String NAME = "moldau.test.Here";
    private static final Logger LOGGER = LoggerFactory.getLogger(NAME);

    private final PrintStream stderr = System.err;
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();

    @BeforeEach
    void captureStandardError() {
        System.setErr(new PrintStream(written, true, StandardCharsets.UTF_8));
    }

    @AfterEach
    void restore() {
        System.setErr(stderr);
        Logging.setFormat(Logging.Format.TEXT);
        Logging.setLevel(NAME, Optional.empty());
        Logging.setLevel("moldau.test", Optional.empty());
        Logging.setLevel("root", Optional.empty());
    }

    private String lines() {
        return written.toString(StandardCharsets.UTF_8);
    }

    @Test
    void hidesTheLoginOfAUrlInEveryPartOfAnEvent() {
        var url = "https://ann:hunter2@idp/keys?token=hunter2";
        for (var format : Logging.Format.values()) {
            Logging.setFormat(format);
            LOGGER.atWarn().addKeyValue("url", url).setCause(new Exception(url)).log(url);
        }

        assertThat(lines())
                .contains("https://[hidden]@idp/keys?[hidden]")
                .doesNotContain("hunter2");
    }

    @Test
    void slf4jLoadsTheProvider() {
        assertThat(LOGGER).isInstanceOf(EventLogger.class);
    }

    private static EventLogger limitedLogger(String name, LogThreshold threshold) {
        var output = new LogOutput(Logging.Format.TEXT);
        output.limitRepetitions();
        return new EventLogger(name, output, threshold, () -> LogThreshold.INFO);
    }

    @Test
    void repeatedPauseWarningsAreLimited() {
        var logger = limitedLogger("org.apache.ratis.util.JvmPauseMonitor", LogThreshold.WARN);

        for (int i = 1; i <= 50; i++) {
            logger.warn("pause of {}ms", i);
        }

        assertThat(lines().lines().filter(line -> line.contains("pause of"))).hasSize(5);
    }

    @Test
    void onlyTheWarningsOfRatisThatNeedTheOperatorAreWarnings() {
        limitedLogger("org.apache.ratis.server.RaftServer$Division", LogThreshold.WARN)
                .warn("stale leader");
        limitedLogger("org.apache.ratis.server.raftlog.segmented.LogSegment", LogThreshold.WARN)
                .warn("corrupt file");

        assertThat(lines())
                .containsPattern("INFO .*stale leader")
                .containsPattern("WARN .*corrupt file");
    }

    @Test
    void theLevelWarnOmitsTheRoutineWarningsOfRatis() {
        var registry = new LoggerRegistry();
        var logger =
                registry.logger("org.apache.ratis.server.impl", new LogOutput(Logging.Format.TEXT));
        logger.warn("at the default level");

        registry.set(LoggerRegistry.ROOT, Optional.of(LogThreshold.WARN));
        logger.warn("at the level WARN");

        assertThat(lines()).contains("at the default level").doesNotContain("at the level WARN");
    }

    @Test
    void aLoggerAtDebugLevelIsNotLimited() {
        var logger = limitedLogger("io.grpc.Channel", LogThreshold.DEBUG);

        for (int i = 0; i < 50; i++) {
            logger.debug("repeated");
            logger.warn("repeated");
        }

        assertThat(lines().lines().filter(line -> line.endsWith("repeated"))).hasSize(100);
    }

    @Test
    void writesKeysAndArguments() {
        // when
        LOGGER.atWarn().addKeyValue("epoch", 3).addArgument("fetch").log("{} fenced");
        LOGGER.info("{} and {}", 1, "two");

        // then
        assertThat(lines())
                .containsPattern("WARN +moldau.test.Here  fetch fenced epoch=3\n")
                .containsPattern("INFO +moldau.test.Here  1 and two\n");
    }

    @Test
    void treatsATrailingThrowableAsTheCause() {
        // when
        LOGGER.error("lost {}", "t-0", new IllegalStateException("planted"));

        // then
        assertThat(lines()).contains("lost t-0\njava.lang.IllegalStateException: planted\n");
    }

    @Test
    void theLongestPrefixDeterminesTheLevel() {
        // given
        Logging.setLevel("moldau.test", Optional.of(LogThreshold.ERROR));
        Logging.setLevel(NAME, Optional.of(LogThreshold.DEBUG));

        // when
        LOGGER.debug("enabled");
        LOGGER.trace("suppressed");
        LoggerFactory.getLogger("moldau.test.Elsewhere").warn("suppressed");

        // then
        assertThat(lines()).contains("enabled").doesNotContain("suppressed");
    }

    @Test
    void inheritsTheParentLevelWhenItsOwnIsRemoved() {
        // given
        Logging.setLevel(NAME, Optional.of(LogThreshold.OFF));
        Logging.setLevel(NAME, Optional.empty());

        // when
        LOGGER.info("enabled");

        // then
        assertThat(lines()).contains("enabled");
        assertThat(Logging.levels()).containsEntry(NAME, LogThreshold.INFO);
    }

    @Test
    void parsesLevelsInTheFormatOfTheEnvironmentVariable() {
        // when
        Logging.setLevels("error, moldau.test.Here=trace, moldau.test=loud");

        // then
        assertThat(LOGGER.isTraceEnabled()).isTrue();
        assertThat(Logging.levels()).containsEntry("root", LogThreshold.ERROR);
    }

    @Test
    void disablesInfoForLibraries() {
        assertThat(LoggerFactory.getLogger("org.apache.ratis.server").isInfoEnabled()).isFalse();
        assertThat(LoggerFactory.getLogger("io.netty.util").isInfoEnabled()).isFalse();
    }

    @Test
    void writesJsonWhenConfigured() {
        // given
        Logging.setFormat(Logging.Format.JSON);

        // when
        LOGGER.info("enabled");

        // then
        assertThat(lines()).startsWith("{\"time\":\"").endsWith("\"message\":\"enabled\"}\n");
    }

    /// Runs in a separate process, because `java.util.logging` is configured only once.
    @Test
    void forwardsJavaUtilLogging() throws Exception {
        // given
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var command =
                new ProcessBuilder(
                        java,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Program.class.getName());

        // when
        var process = command.redirectErrorStream(true).start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        // then
        assertThat(process.waitFor(10, TimeUnit.SECONDS)).isTrue();
        assertThat(output)
                .containsPattern("Z WARN +x.y.Z  number 7\n")
                .doesNotContain("suppressed");
    }

    static final class Program {
        public static void main(String[] args) {
            Logging.install();
            var logger = java.util.logging.Logger.getLogger("x.y.Z");
            logger.log(Level.WARNING, "number {0}", 7);
            logger.fine("suppressed");
        }
    }
}
