package io.moldau.broker.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.event.Level;

class JournalFormatTest {
    @ParameterizedTest
    @CsvSource({"ERROR, <3>", "WARN, <4>", "INFO, <6>", "DEBUG, <7>"})
    void everyLineOfAnEventHasItsPriority(Level level, String prefix) {
        var event =
                new LogEvent(
                        0, level, "a.B", "main", "failed", List.of(), Optional.of(new Exception()));

        var text = new JournalFormat(new TextFormat(false)).format(event);

        assertThat(text.lines()).hasSizeGreaterThan(2).allMatch(line -> line.startsWith(prefix));
    }

    @Test
    void aRedirectedStreamIsNotTheJournal(@TempDir Path directory) throws IOException {
        var journal = Files.createFile(directory.resolve("journal"));
        var variable =
                Files.getAttribute(journal, "unix:dev")
                        + ":"
                        + Files.getAttribute(journal, "unix:ino");

        assertThat(JournalFormat.isJournal(journal, variable)).isTrue();
        assertThat(JournalFormat.isJournal(directory, variable)).isFalse();
    }
}
