package io.moldau.metadata;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.ResourcePattern;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/// An immutable set of ACLs, indexed by resource pattern.
public final class AccessRules {
    public static final AccessRules EMPTY = new AccessRules(HashTreePMap.empty());

    private static final Comparator<AclBinding> ORDER =
            Comparator.comparing((AclBinding rule) -> rule.pattern().resourceType())
                    .thenComparing(rule -> rule.pattern().name())
                    .thenComparing(rule -> rule.pattern().patternType())
                    .thenComparing(rule -> rule.entry().principal())
                    .thenComparing(rule -> rule.entry().host())
                    .thenComparing(rule -> rule.entry().operation())
                    .thenComparing(rule -> rule.entry().permissionType());

    private final PMap<ResourcePattern, PSet<AccessControlEntry>> byPattern;

    private AccessRules(PMap<ResourcePattern, PSet<AccessControlEntry>> byPattern) {
        this.byPattern = byPattern;
    }

    public long size() {
        return byPattern.values().stream().mapToLong(Set::size).sum();
    }

    public boolean isEmpty() {
        return byPattern.isEmpty();
    }

    /// Returns the entries for exactly this pattern, or an empty set.
    public Set<AccessControlEntry> of(ResourcePattern pattern) {
        return byPattern.getOrDefault(pattern, HashTreePSet.empty());
    }

    public void forEach(Consumer<AclBinding> action) {
        byPattern.forEach((pattern, entries) ->
                entries.forEach(entry -> action.accept(new AclBinding(pattern, entry))));
    }

    /// Returns all ACLs, sorted by resource and then by principal.
    public List<AclBinding> inOrder() {
        var rules = new ArrayList<AclBinding>();
        forEach(rules::add);
        rules.sort(ORDER);
        return rules;
    }

    public boolean contains(AclBinding rule) {
        return of(rule.pattern()).contains(rule.entry());
    }

    public AccessRules plus(AclBinding rule) {
        var entries = byPattern.getOrDefault(rule.pattern(), HashTreePSet.empty());
        return new AccessRules(byPattern.plus(rule.pattern(), entries.plus(rule.entry())));
    }

    public AccessRules minus(AclBinding rule) {
        var entries = byPattern.getOrDefault(rule.pattern(), HashTreePSet.empty());
        var left = entries.minus(rule.entry());
        return new AccessRules(
                left.isEmpty()
                        ? byPattern.minus(rule.pattern())
                        : byPattern.plus(rule.pattern(), left));
    }
}
