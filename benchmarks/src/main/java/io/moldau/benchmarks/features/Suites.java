package io.moldau.benchmarks.features;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Lists all suites.
@NullMarked
final class Suites {
    private Suites() {}

    static List<Suite> all() {
        var suites = new ArrayList<Suite>();
        // Producing and consuming with the commands.
        suites.add(RecordCases.suite());

        // Copying and storing records.
        suites.add(new Suite("links", LinkCases.cases()));
        suites.add(new Suite("standby", StandbyCases.cases()));
        suites.add(new Suite("store", StoreCases.cases()));
        suites.add(new Suite("import", ImportCases.cases()));

        // Administration.
        suites.add(ApplyCases.suite());
        suites.add(
                new Suite(
                        "admin",
                        Stream.concat(CommandCases.all().stream(), ConsoleCases.all().stream())
                                .toList()));
        suites.add(ServiceCases.suite());
        suites.add(TestKitCases.suite());
        return suites;
    }
}
