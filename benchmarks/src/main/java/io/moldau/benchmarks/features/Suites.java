package io.moldau.benchmarks.features;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Lists all suites.
@NullMarked
final class Suites {
    private Suites() {}

    static List<Suite> all() {
        var suites = new ArrayList<Suite>();
        // Producing and consuming with the commands.

        // Copying and storing records.

        // Administration.
        suites.add(CommandCases.suite());
        return suites;
    }
}
