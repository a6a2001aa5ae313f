package io.moldau.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

class TasksTest {
    @Test
    void logsEachLastingFailureOnce() {
        var events = new ArrayDeque<SubstituteLoggingEvent>();
        var logger = new SubstituteLogger(TasksTest.class.getName(), events, false);

        for (int i = 0; i < 100; i++) {
            var reason = "reason " + i % 2;
            Tasks.runSafely(
                    () -> {
                        throw new IllegalStateException(reason);
                    },
                    logger,
                    "tick failed");
        }

        assertThat(events).hasSize(2);
    }
}
