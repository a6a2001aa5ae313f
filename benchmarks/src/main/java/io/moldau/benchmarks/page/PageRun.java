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

/// Measures sections and stores their results, each with its [Setup].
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

    /// Returns the sections that have no result of the current build and machine.
    List<Section> outdated() throws IOException, InterruptedException {
        var setup = machine.currentSetup();
        var stored = stored();
        stored.values().removeIf(entry -> !entry.setup().matches(setup));
        return sections.stream().filter(section -> !stored.containsKey(section)).toList();
    }

    /// Returns the stored results in the order of the page.
    Map<Section, ResultsDirectory.Entry> stored() throws IOException {
        var stored = new LinkedHashMap<Section, ResultsDirectory.Entry>();
        for (var section : sections) {
            results.read(section).ifPresent(entry -> stored.put(section, entry));
        }
        return stored;
    }

    private void requireSameKind(Setup setup) throws IOException {
        stored().forEach((section, entry) -> {
            if (entry.setup().smoke() != setup.smoke()) {
                throw new RejectedException(
                        "%s is from %s, and cannot be mixed with results from %s; choose another directory with --results"
                                .formatted(results.fileOf(section), entry.setup(), setup));
            }
        });
    }

    /// Continues after a section that fails, and keeps any earlier result of it.
    ///
    /// @return the sections that failed
    /// @throws RejectedException if smoke runs and real runs would be mixed
    List<Section> measure(List<Section> selected) throws IOException, InterruptedException {
        requireSameKind(machine.currentSetup());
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
        var entry = new ResultsDirectory.Entry(setup, outputs);
        results.write(section, entry);
        out.println(
                section.name() + " took " + (System.nanoTime() - startNs) / 1_000_000_000 + " s\n");
        out.println(section.render(entry).markdown());
        return true;
    }
}
