package io.moldau.broker.registry.format.json;

import io.moldau.broker.registry.format.Incompatibility;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// Collects the first few different problems of one value. Their locations are relative to it.
@NullMarked
final class JsonProblems {
    private final Set<Incompatibility> problems = new LinkedHashSet<>();

    void add(String rule) {
        add("", rule);
    }

    void add(String location, String rule) {
        if (!isFull()) {
            problems.add(new Incompatibility(Incompatibility.within(location, ""), rule));
        }
    }

    void addWithin(String location, List<Incompatibility> found) {
        found.forEach(each -> add(location + each.location(), each.rule()));
    }

    boolean isFull() {
        return problems.size() >= Incompatibility.REPORTED_MAX;
    }

    List<Incompatibility> toList() {
        return List.copyOf(problems);
    }
}
