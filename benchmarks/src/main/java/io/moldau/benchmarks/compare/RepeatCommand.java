package io.moldau.benchmarks.compare;

import java.util.List;
import picocli.CommandLine.ParseResult;

/// The command line that repeats one workload of a run, without local paths and secrets.
final class RepeatCommand {
    private static final List<String> OMITTED =
            List.of("--workloads", "--format", "--dir", "--moldau", "--kafka-libs");
    private static final String SECRET = "(?is)^([^=]*(password|secret|jaas|key|token)[^=]*)=.*";

    private RepeatCommand() {}

    static String of(ParseResult arguments, Workload workload) {
        var command = new StringBuilder("benchmarks/compare");
        for (var option : arguments.matchedOptionsSet()) {
            var name = option.longestName();
            if (option.typeInfo().isBoolean()) {
                if (option.<Boolean>getValue()) {
                    command.append(' ').append(name);
                }
            } else if (name.equals("--baseline")) {
                command.append(" --baseline FILE");
            } else if (!OMITTED.contains(name)) {
                for (var value : option.originalStringValues()) {
                    command.append(' ')
                            .append(name)
                            .append(' ')
                            .append(quote(value.replaceFirst(SECRET, "$1=HIDDEN")));
                }
            }
        }
        return command + " --workloads " + workload;
    }

    private static String quote(String word) {
        return word.matches("[\\w.,:=/-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
