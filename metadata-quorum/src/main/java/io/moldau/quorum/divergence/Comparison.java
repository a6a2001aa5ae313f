package io.moldau.quorum.divergence;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The checksums that members have calculated at one index.
///
/// @param checksums the checksum of each part of the state, by member
record Comparison(long index, Set<String> voters, Map<String, Map<String, Integer>> checksums) {
    boolean isUnanimous() {
        return groups().size() <= 1;
    }

    /// Returns the members whose state counts as the correct one: a majority of the voters, and of
    /// all members that have a checksum. Of two nodes that differ, neither is a majority.
    Optional<Set<String>> majority() {
        return groups().stream()
                .filter(group -> isMajority(group, voters) && isMajority(group, checksums.keySet()))
                .findFirst();
    }

    static boolean isMajority(Set<String> group, Set<String> all) {
        return 2 * all.stream().filter(group::contains).count() > all.size();
    }

    private Collection<Set<String>> groups() {
        var groups = new HashMap<Map<String, Integer>, Set<String>>();
        checksums.forEach(
                (member, parts) -> groups.computeIfAbsent(parts, _ -> new HashSet<>()).add(member));
        return groups.values();
    }

    /// Returns for example "node 1 | nodes 2, 3".
    String describeGroups() {
        return groups().stream().map(Comparison::names).sorted().collect(Collectors.joining(" | "));
    }

    /// Names the parts of the state in which any two members differ.
    String describeDifferences() {
        return checksums.values().stream()
                .flatMap(parts -> parts.keySet().stream())
                .distinct()
                .filter(this::differs)
                .sorted()
                .collect(Collectors.joining(", "));
    }

    private boolean differs(String part) {
        var first = checksums.values().iterator().next().get(part);
        return checksums.values().stream().anyMatch(each -> !Objects.equals(each.get(part), first));
    }

    /// Returns for example "nodes 2, 3".
    static String names(Set<String> members) {
        return members.stream()
                .map(member -> Integer.valueOf(member.substring(0, member.indexOf('@'))))
                .sorted()
                .map(String::valueOf)
                .collect(Collectors.joining(", ", members.size() == 1 ? "node " : "nodes ", ""));
    }
}
