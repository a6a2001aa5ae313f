package io.moldau.chaos.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.CliInvocation;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the `moldau chaos fuzz` command. It must find no failure, and must save a corpus for the
/// next run.
///
/// System properties: `moldau.fuzz.minutes` (0.1) is the duration; `moldau.fuzz.corpus` is a
/// directory that persists between runs (default: an empty one); `fuzz.seed` (1) is the seed.
@Tag(Tier.NIGHT)
class FuzzIT {
    private static final String MINUTES = System.getProperty("moldau.fuzz.minutes", "0.1");

    @Test
    void findsNoFailureAndSavesTheCorpus() throws Exception {
        // given
        var corpus =
                Path.of(
                        System.getProperty(
                                "moldau.fuzz.corpus",
                                AcceptanceSupport.cleanDirectory(
                                                AcceptanceSupport.workDirectory()
                                                        .resolve("fuzz-corpus"))
                                        .toString()));

        // when
        var run =
                CliInvocation.run(
                        Duration.ofMinutes(2)
                                .plusSeconds((long) (Double.parseDouble(MINUTES) * 60)),
                        "chaos",
                        "fuzz",
                        "--minutes",
                        MINUTES,
                        "--seed",
                        System.getProperty("fuzz.seed", "1"),
                        "--corpus",
                        corpus.toString());

        // then
        System.out.println(run.output());
        assertThat(run.exitStatus()).isZero();
        try (var files = Files.walk(corpus)) {
            assertThat(files.filter(Files::isRegularFile)).hasSizeGreaterThan(10);
        }
    }
}
