package io.moldau.broker.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.share.core.ShareError;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class PendingSavesTest {
    private static final long WAIT_MS_MAX = 7_000;
    private static final ShareError ERROR = ShareError.of(Errors.NOT_LEADER_OR_FOLLOWER);

    private final PendingSaves saves = new PendingSaves();
    private final List<String> results = new ArrayList<>();

    private void changeAndWait(String name, long nowMs) {
        saves.onChanged();
        saves.whenSaved(error -> results.add(name + (error == null ? " saved" : " failed")), nowMs);
    }

    @Test
    void theDeadlineIsThatOfTheOldestCallbackAcrossSaves() {
        changeAndWait("a", 100);
        saves.onSaveStarted();
        changeAndWait("b", 200);
        changeAndWait("c", 300);
        assertThat(saves.deadlineMs(WAIT_MS_MAX)).isEqualTo(100 + WAIT_MS_MAX);

        saves.onSaveCompleted(null);
        assertThat(saves.deadlineMs(WAIT_MS_MAX)).isEqualTo(200 + WAIT_MS_MAX);

        saves.onSaveStarted();
        changeAndWait("d", 400);
        saves.onSaveDeferred();
        assertThat(saves.deadlineMs(WAIT_MS_MAX)).isEqualTo(200 + WAIT_MS_MAX);

        saves.onSaveStarted();
        saves.onSaveCompleted(null);
        assertThat(saves.deadlineMs(WAIT_MS_MAX)).isEqualTo(Long.MAX_VALUE);
        assertThat(results).containsExactly("a saved", "b saved", "c saved", "d saved");
    }

    @Test
    void aLaterCallbackStillWaitsForTheSaveThatOthersHaveGivenUp() {
        changeAndWait("a", 100);
        saves.onSaveStarted();

        saves.failAll(ERROR);
        saves.whenSaved(error -> results.add("b " + error), 8_000);

        assertThat(results).containsExactly("a failed");
        assertThat(saves.deadlineMs(WAIT_MS_MAX)).isEqualTo(8_000 + WAIT_MS_MAX);
        saves.onSaveCompleted(null);
        assertThat(results).containsExactly("a failed", "b null");
    }
}
