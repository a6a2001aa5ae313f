package io.moldau.chaos.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class RunCommandTest {
    private static CommandLine parser() {
        return new CommandLine(new RunCommand()).setCaseInsensitiveEnumValuesAllowed(true);
    }

    private static String replayOf(String... arguments) {
        return RunCommand.replay(parser().parseArgs(arguments), 42);
    }

    @Test
    void replayCommandAddsTheGeneratedSeed() {
        assertThat(replayOf("--minutes", "20", "--keep", "--faults", "kill,pause"))
                .isEqualTo("moldau chaos run --minutes 20 --keep --faults kill,pause --seed 42");
    }

    @Test
    void replayCommandKeepsAnExplicitSeedAndQuotesValuesWithSpaces() {
        var line = replayOf("--seed", "7", "--target", "h:1", "--kill-cmd", "kill {id}");

        assertThat(line).contains("--seed 7").doesNotContain("42").contains("'kill {id}'");
    }

    @Test
    void replayCommandParsesToTheSameOptions() {
        var line = replayOf("--keep", "--override", "a=b", "--override", "c=d");

        var again = line.substring("moldau chaos run ".length()).split(" ");

        assertThat(replayOf(again)).isEqualTo(line);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --faults store                   | store-pause need --tiered
                    --s3-server minio                | --s3-server needs --tiered
                    --tiered --s3-server missing     | missing is neither an executable file nor
                    --tiered --target 127.0.0.1:1    | --tiered cannot be combined
                    --backups --target 127.0.0.1:1   | --backups cannot be combined
                    --backups --faults store         | or --backups with --s3-server
                    --backups --max-restores 0       | must be at least 1
                    --max-restores 3                 | --max-restores needs --backups
                    """)
    void invalidStoreOptionsAreRejected(String arguments, String message) {
        var errors = new StringWriter();

        int status =
                parser().setErr(new PrintWriter(errors))
                        .execute((arguments + " --executable moldau").split(" "));

        assertThat(status).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(errors.toString()).contains(message);
    }
}
