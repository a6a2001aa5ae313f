package io.moldau.cli.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CliErrorsTest {
    @Test
    void aWrappedFileErrorHasItsReason() {
        var failure = new UncheckedIOException(new AccessDeniedException("/out/nodes"));

        assertThat(CliErrors.toCliException(failure)).hasMessage("/out/nodes: Permission denied.");
    }

    @Test
    void aMissingFileIsReportedWithoutTheNameOfTheException(@TempDir Path directory) {
        var file = directory.resolve("missing");

        var failure = catchIOException(() -> Files.readString(file));

        assertThat(CliErrors.toCliException(failure))
                .hasMessage(file + ": No such file or directory.");
    }

    @Test
    void leavesOutTheObjectsOfTheAdminClient() {
        var denied =
                new TransactionalIdAuthorizationException(
                        "transactionalId `CoordinatorKey(idValue='pay', type=TRANSACTION)` failed");
        var timeout =
                new TimeoutException(
                        "Call(callName=listNodes, deadlineMs=17, tries=2, nextAllowedTryMs=19) timed out at 18 after 2 attempt(s)");

        assertThat(CliErrors.toCliException(denied))
                .hasMessageStartingWith("transactionalId `pay` failed.");
        assertThat(CliErrors.toCliException(timeout))
                .hasMessage(
                        "The request to the broker timed out (listNodes timed out after 2 attempt(s)).");
    }
}
