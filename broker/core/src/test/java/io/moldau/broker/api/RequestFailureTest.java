package io.moldau.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.quorum.common.QuorumUnavailableException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RequestFailureTest {

    @ParameterizedTest
    @EnumSource(ApiKeys.class)
    void transientFailuresMapToRetriableErrors(ApiKeys apiKey) {
        var transientFailures =
                Stream.of(
                        new QuorumUnavailableException("no quorum leader"),
                        new TimeoutException(),
                        new RejectedExecutionException(),
                        new UncheckedIOException(new IOException("disk")));

        assertThat(
                        transientFailures.map(
                                cause -> RequestFailure.of(apiKey, new CompletionException(cause))))
                .allMatch(failure -> failure.error().exception() instanceof RetriableException)
                .allMatch(failure -> failure.message().endsWith("."));
    }

    @Test
    void kafkaExceptionsKeepTheirCodesAndMessages() {
        var failure =
                RequestFailure.of(ApiKeys.PRODUCE, new RecordTooLargeException("5 bytes too many"));

        assertThat(failure.error()).isEqualTo(Errors.MESSAGE_TOO_LARGE);
        assertThat(failure.message()).isEqualTo("5 bytes too many");
    }

    @Test
    void theMessageOfAnUnexpectedExceptionIsNotExposed() {
        var failure = RequestFailure.of(ApiKeys.PRODUCE, new IllegalStateException("secret"));

        assertThat(failure.error()).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
        assertThat(failure.message()).doesNotContain("secret");
    }
}
