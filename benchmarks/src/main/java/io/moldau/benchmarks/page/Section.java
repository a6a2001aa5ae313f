package io.moldau.benchmarks.page;

import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/// A generated part of the benchmark page, whose results are stored together.
///
/// @param name its name in the page's `generated` comment
/// @param minutes its estimated time on two cores
/// @param layout adds its tables, from one output for each invocation
@NullMarked
record Section(
        String name,
        int minutes,
        List<Invocation> invocations,
        BiConsumer<List<Output>, SectionText> layout) {
    SectionText render(ResultsDirectory.Entry entry) {
        var commands = entry.outputs().stream().map(Output::command).toList();
        var text = new SectionText(entry.setup(), commands);
        layout.accept(entry.outputs(), text);
        return text;
    }
}
