package io.moldau.testing;

import static io.moldau.testing.ClassReferences.packageOf;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Finds packages that depend on each other.
final class PackageCycles {
    /// For each package and each other package that it uses, one example of that use.
    private final Map<String, Map<String, String>> uses = new TreeMap<>();

    private final Set<String> visited = new HashSet<>();
    private final List<String> path = new ArrayList<>();
    private final List<String> cycles = new ArrayList<>();

    private PackageCycles() {}

    static List<String> in(List<ClassReferences> classes) {
        var search = new PackageCycles();
        classes.forEach(search::add);
        search.uses.keySet().forEach(search::visit);
        return search.cycles;
    }

    private void add(ClassReferences type) {
        var own = packageOf(type.name());
        var examples = uses.computeIfAbsent(own, _ -> new TreeMap<>());
        for (var used : type.types()) {
            if (used.startsWith(ImportRules.ROOT) && !packageOf(used).equals(own)) {
                examples.computeIfAbsent(packageOf(used), _ -> type.name() + " uses " + used);
            }
        }
    }

    private void visit(String name) {
        int start = path.indexOf(name);
        path.add(name);
        if (start >= 0) {
            var steps = new ArrayList<String>();
            for (int i = start + 1; i < path.size(); i++) {
                steps.add(uses.get(path.get(i - 1)).get(path.get(i)));
            }
            cycles.add("Package cycle: " + String.join(", ", steps));
        } else if (visited.add(name)) {
            uses.getOrDefault(name, Map.of()).keySet().forEach(this::visit);
        }
        path.removeLast();
    }
}
