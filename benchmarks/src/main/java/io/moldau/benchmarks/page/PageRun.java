package io.moldau.benchmarks.page;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// Measures sections and stores their results, all of which have the same [Setup].
///
/// @param sections all sections of the page
@NullMarked
record PageRun(
        List<Section> sections,
        ResultsDirectory results,
        Runner runner,
        Machine machine,
        PrintStream out) {
    interface Runner {
        /// Returns the benchmark's JSON; empty if it failed.
        Optional<String> run(Invocation invocation, Path directory)
                throws IOException, InterruptedException;
    }

    interface Machine {
        Setup currentSetup() throws IOException, InterruptedException;
    }

    /// Returns the sections that have no result.
    List<Section> missing() throws IOException {
        var stored = stored();
        return sections.stream().filter(section -> !stored.containsKey(section)).toList();
    }

    /// Returns the stored results in the order of the page.
    ///
    /// @throws RejectedException if their setups differ
    Map<Section, ResultsDirectory.Entry> stored() throws IOException {
        var stored = new LinkedHashMap<Section, ResultsDirectory.Entry>();
        for (var section : sections) {
            results.read(section).ifPresent(entry -> stored.put(section, entry));
        }
        if (!stored.isEmpty()) {
            requireSetup(stored, stored.firstEntry().getValue().setup());
        }
        return stored;
    }

    private void requireSetup(Map<Section, ResultsDirectory.Entry> stored, Setup setup) {
        stored.forEach((section, entry) -> {
            if (!entry.setup().matches(setup)) {
                throw new RejectedException(
                        "%s is from %s, and cannot be mixed with results from %s; delete %s, or choose another directory with --results"
                                .formatted(
                                        results.fileOf(section),
                                        entry.setup(),
                                        setup,
                                        results.path()));
            }
        });
    }

    /// Continues after a section that fails, and keeps any earlier result of it.
    ///
    /// @return the sections that failed
    /// @throws RejectedException if a stored result is from another setup, even if no section is
    ///   selected
    List<Section> measure(List<Section> selected) throws IOException, InterruptedException {
        requireSetup(stored(), machine.currentSetup());
        var failed = new ArrayList<Section>();
        for (var section : selected) {
            if (!measure(section)) {
                failed.add(section);
            }
        }
        return failed;
    }

    private boolean measure(Section section) throws IOException, InterruptedException {
        var setup = machine.currentSetup();
        requireSetup(stored(), setup);
        var directory = results.createLogDirectory(section);
        long startNs = System.nanoTime();
        var outputs = new ArrayList<Output>();
        for (var invocation : section.invocations()) {
            out.println(section.name() + ": " + invocation.command());
            var json = runner.run(invocation, directory);
            if (json.isEmpty()) {
                out.println(section.name() + " FAILED; its output and logs are in " + directory);
                return false;
            }
            outputs.add(Output.parse(invocation.command(), json.get()));
        }
        if (!machine.currentSetup().matches(setup)) {
            throw new RejectedException(
                    "the executable changed while %s was measured, so that result is discarded; do not build during a run"
                            .formatted(section.name()));
        }
        results.write(section, new ResultsDirectory.Entry(setup, outputs));
        out.println(
                section.name() + " took " + (System.nanoTime() - startNs) / 1_000_000_000 + " s\n");
        out.println(section.render(outputs).markdown());
        return true;
    }
}
