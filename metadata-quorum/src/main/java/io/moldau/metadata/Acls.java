package io.moldau.metadata;

import java.util.ArrayList;
import java.util.Collection;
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
public final class Acls {
    public static final Acls EMPTY = new Acls(HashTreePMap.empty());

    private static final Comparator<AclBinding> ORDER =
            Comparator.comparing((AclBinding acl) -> acl.pattern().resourceType())
                    .thenComparing(acl -> acl.pattern().name())
                    .thenComparing(acl -> acl.pattern().patternType())
                    .thenComparing(acl -> acl.entry().principal())
                    .thenComparing(acl -> acl.entry().host())
                    .thenComparing(acl -> acl.entry().operation())
                    .thenComparing(acl -> acl.entry().permissionType());

    private final PMap<ResourcePattern, PSet<AccessControlEntry>> byPattern;

    private Acls(PMap<ResourcePattern, PSet<AccessControlEntry>> byPattern) {
        this.byPattern = byPattern;
    }

    public long size() {
        return byPattern.values().stream().mapToLong(Set::size).sum();
    }

    public boolean isEmpty() {
        return byPattern.isEmpty();
    }

    /// Returns the entries for exactly this pattern, or an empty set.
    public Set<AccessControlEntry> entriesFor(ResourcePattern pattern) {
        return byPattern.getOrDefault(pattern, HashTreePSet.empty());
    }

    public void forEach(Consumer<AclBinding> action) {
        byPattern.forEach((pattern, entries) ->
                entries.forEach(entry -> action.accept(new AclBinding(pattern, entry))));
    }

    /// Returns all ACLs, sorted by resource and then by principal.
    public List<AclBinding> sorted() {
        var acls = new ArrayList<AclBinding>();
        forEach(acls::add);
        acls.sort(ORDER);
        return acls;
    }

    public boolean contains(AclBinding acl) {
        return entriesFor(acl.pattern()).contains(acl.entry());
    }

    public Acls plus(AclBinding acl) {
        var entries = byPattern.getOrDefault(acl.pattern(), HashTreePSet.empty());
        return new Acls(byPattern.plus(acl.pattern(), entries.plus(acl.entry())));
    }

    public Acls plusAll(Collection<AclBinding> added) {
        var all = this;
        for (var acl : added) {
            all = all.plus(acl);
        }
        return all;
    }

    public Acls minus(AclBinding acl) {
        var entries = byPattern.getOrDefault(acl.pattern(), HashTreePSet.empty());
        var remaining = entries.minus(acl.entry());
        return new Acls(
                remaining.isEmpty()
                        ? byPattern.minus(acl.pattern())
                        : byPattern.plus(acl.pattern(), remaining));
    }
}
