package io.moldau.broker.objectstore.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.objectstore.deadline.BlockingCalls;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class CredentialProcessTest {
    private static final String KEY =
            """
            echo '{"Version": 1, "AccessKeyId": "id", "SecretAccessKey": "secret", "SessionToken": "token", "Expiration": "2030-01-01T01:00:00+01:00"}'\
            """;

    @Test
    void programThatReadsItsInputDoesNotWait() throws Exception {
        try (var calls = new BlockingCalls("test", 60_000)) {
            var key = CredentialProcess.run("cat; " + KEY, "the program", calls);

            assertThat(key.accessKeyId()).isEqualTo("id");
            assertThat(key.expirationTime()).contains(Instant.parse("2030-01-01T00:00:00Z"));
        }
    }

    @Test
    void outputOfAProgramThatFailsIsNotUsedOrShown() {
        try (var calls = new BlockingCalls("test", 60_000)) {
            assertThatThrownBy(() -> CredentialProcess.run(KEY + "; exit 1", "the program", calls))
                    .hasMessageContaining("has no access key")
                    .hasMessageNotContaining("secret");
        }
    }

    @Test
    void programsThatHangAreEndedAndLeaveNoThread() {
        try (var calls = new BlockingCalls("test", 50)) {
            for (int i = 0; i < 2 * BlockingCalls.ABANDONED_MAX; i++) {
                assertThatThrownBy(() ->
                                CredentialProcess.run(
                                        "exec tail -f /dev/null", "the program", calls))
                        .hasMessageContaining("no progress for 50 ms");
            }
        }
    }
}
