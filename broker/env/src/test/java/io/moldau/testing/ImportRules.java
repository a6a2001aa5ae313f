package io.moldau.testing;

import static io.moldau.testing.ClassReferences.packageOf;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Checks the main classes of a module against its `import-rules.txt`. CONTRIBUTING.md describes
/// the format.
public final class ImportRules {
    static final String ROOT = "io.moldau.";

    private final Map<String, List<String>> groups = new HashMap<>();
    private final Map<String, List<String>> allowedByPattern = new HashMap<>();
    private final List<String> pure = new ArrayList<>();
    private final List<String> impure = new ArrayList<>();

    ImportRules(String text) {
        var rules = text.replaceAll("#.*", "").replaceAll("\\R+ +", " ");
        rules.lines().filter(rule -> !rule.isBlank()).forEach(this::add);
    }

    /// Fails with all violations of a module.
    ///
    /// @param module its directory in the repository, such as `broker/core`
    public static void check(String module) throws IOException {
        var file = module + "/import-rules.txt";
        var violations =
                new ImportRules(Files.readString(Checkout.path(file)))
                        .violations(ClassReferences.ofModule(Checkout.path(module)));
        if (!violations.isEmpty()) {
            throw new AssertionError(
                    "The classes violate %s. Remove each use, or edit that file if it is intended.\n%s"
                            .formatted(file, String.join("\n", violations)));
        }
    }

    List<String> violations(List<ClassReferences> classes) {
        var violations = new ArrayList<>(missingEntries(classes));
        violations.addAll(sideEffects(classes));
        violations.addAll(PackageCycles.in(classes));
        violations.addAll(unmatchedPatterns(classes));
        return violations;
    }

    private void add(String rule) {
        var sides = rule.split(":", -1);
        if (sides.length != 2) {
            throw new IllegalArgumentException("Expected 'name: entries', but found: " + rule);
        }
        var name = sides[0].strip();
        var entries = new ArrayList<String>();
        for (var word : sides[1].strip().split(" +", -1)) {
            if (word.startsWith("@") && !groups.containsKey(word)) {
                throw new IllegalArgumentException("Define " + word + " before the rule " + name);
            }
            entries.addAll(groups.getOrDefault(word, List.of(word)));
        }
        switch (name) {
            case "pure" -> pure.addAll(entries);
            case "impure" -> impure.addAll(entries);
            default -> {
                var target = name.startsWith("@") ? groups : allowedByPattern;
                target.computeIfAbsent(name, _ -> new ArrayList<>()).addAll(entries);
            }
        }
    }

    /// Returns the rule that each package lacks, with an example of each use as a comment.
    private List<String> missingEntries(List<ClassReferences> classes) {
        var entries = new HashMap<String, String>();
        var uses = new TreeMap<String, Map<String, String>>();
        for (var type : classes) {
            var examples =
                    uses.computeIfAbsent(entryOf(packageOf(type.name())), _ -> new TreeMap<>());
            for (var used : type.types()) {
                examples.computeIfAbsent(
                        entries.computeIfAbsent(packageOf(used), ImportRules::entryOf),
                        _ -> "\n    # " + type.name() + " uses " + used);
            }
        }
        var missing = new ArrayList<String>();
        uses.forEach((name, examples) -> {
            var allowed = allowedFor(name);
            examples.keySet()
                    .removeIf(entry -> allowed.stream().anyMatch(each -> matches(each, entry)));
            if (!examples.isEmpty()) {
                missing.add(
                        name
                                + ": "
                                + String.join(" ", examples.keySet())
                                + String.join("", examples.values()));
            }
        });
        return missing;
    }

    private List<String> allowedFor(String name) {
        var allowed = new ArrayList<>(List.of(name, Library.JAVA.entry()));
        allowedByPattern.forEach((pattern, entries) -> {
            if (matches(pattern, name)) {
                allowed.addAll(entries);
            }
        });
        return allowed;
    }

    private Set<String> sideEffects(List<ClassReferences> classes) {
        var found = new TreeSet<String>();
        for (var type : classes) {
            if (pure.stream().anyMatch(pattern -> selects(pattern, type))
                    && impure.stream().noneMatch(pattern -> selects(pattern, type))) {
                SideEffects.of(type)
                        .forEach(
                                used -> found.add(type.name() + " must be pure, but uses " + used));
            }
        }
        return found;
    }

    /// Without this check, a pure class would lose its rule when it is renamed.
    private List<String> unmatchedPatterns(List<ClassReferences> classes) {
        var patterns = new TreeSet<>(allowedByPattern.keySet());
        patterns.addAll(pure);
        patterns.addAll(impure);
        return patterns.stream()
                .filter(pattern -> classes.stream().noneMatch(type -> selects(pattern, type)))
                .map(pattern -> "No class of this module matches " + pattern)
                .toList();
    }

    private static boolean selects(String pattern, ClassReferences type) {
        var name = type.name().substring(ROOT.length());
        return name.equals(pattern) || matches(pattern, entryOf(packageOf(type.name())));
    }

    private static boolean matches(String pattern, String entry) {
        return pattern.endsWith("*")
                ? !entry.startsWith("[")
                        && (entry + ".").regionMatches(0, pattern, 0, pattern.length() - 1)
                : entry.equals(pattern);
    }

    private static String entryOf(String packageName) {
        return packageName.startsWith(ROOT)
                ? packageName.substring(ROOT.length())
                : Library.entryOf(packageName);
    }
}
