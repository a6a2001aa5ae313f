package io.moldau.broker.logging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Starts each line with the syslog priority of its event, which the systemd journal removes and
/// stores; see sd-daemon(3).
record JournalFormat(EventFormat format) implements EventFormat {
    /// A process inherits the variable even if its output is redirected.
    ///
    /// @param journalStream the variable `JOURNAL_STREAM`: the device and the inode of the
    ///   journal's stream
    static boolean isJournal(Path stream, @Nullable String journalStream) {
        if (journalStream == null) {
            return false;
        }
        try {
            var file = Files.readAttributes(stream, "unix:dev,ino");
            return journalStream.equals(file.get("dev") + ":" + file.get("ino"));
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public String format(LogEvent event) {
        var prefix =
                switch (event.level()) {
                    case ERROR -> "<3>";
                    case WARN -> "<4>";
                    case INFO -> "<6>";
                    case DEBUG, TRACE -> "<7>";
                };
        return format.format(event)
                .lines()
                .map(line -> prefix + line + "\n")
                .collect(Collectors.joining());
    }
}
