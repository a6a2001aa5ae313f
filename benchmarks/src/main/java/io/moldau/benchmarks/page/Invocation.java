package io.moldau.benchmarks.page;

import io.moldau.benchmarks.compare.BackupBenchmark;
import io.moldau.benchmarks.compare.Compare;
import io.moldau.benchmarks.compare.LargeStateLoad;
import io.moldau.benchmarks.compare.TieredBenchmark;
import io.moldau.benchmarks.quorum.LargeQuorumBenchmark;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/// A benchmark with the arguments that define its method. They include no path of this machine.
@NullMarked
record Invocation(Program program, List<String> arguments) {
    /// The scripts in `benchmarks`.
    enum Program {
        HEADLINE,
        COMPARE,
        QUORUM,
        TIERED,
        BACKUP,
        LARGE_STATE;

        /// A name, because the headline's command depends on the sections.
        String mainClass() {
            return switch (this) {
                case HEADLINE -> "io.moldau.benchmarks.page.HeadlineCommand";
                case COMPARE -> Compare.class.getName();
                case QUORUM -> LargeQuorumBenchmark.class.getName();
                case TIERED -> TieredBenchmark.class.getName();
                case BACKUP -> BackupBenchmark.class.getName();
                case LARGE_STATE -> LargeStateLoad.class.getName();
            };
        }

        boolean needsS3Server() {
            return this == TIERED || this == BACKUP;
        }

        String option(String name, Object value) {
            return (this == LARGE_STATE ? "" : "--") + name + "=" + value;
        }
    }

    /// Returns the command that repeats it.
    String command() {
        var script = program.name().toLowerCase(Locale.ROOT).replace('_', '-');
        return ("benchmarks/" + script + " " + String.join(" ", arguments)).strip();
    }
}
