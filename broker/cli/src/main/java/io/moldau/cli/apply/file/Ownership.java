package io.moldau.cli.apply.file;

import io.moldau.broker.acl.NameSpelling;
import io.moldau.cli.common.CliException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// The names that the files own. An owned object that they do not list is drift, and nothing else
/// is ever pruned. The cluster stores no owner, so a run depends only on the files.
@NullMarked
public final class Ownership {
    public static final String ALL = "*";

    private static final String QUOTAS = "quotas";

    /// A kind of name.
    public enum Kind {
        TOPIC("topics", "topics"),
        GROUP("groups", "groups"),
        SUBJECT("subjects", "schemas"),
        USER("users", "users"),
        CLIENT_ID("clientIds", "quotas"),
        IP("ips", "quotas"),
        TRANSACTIONAL_ID("transactionalIds", "users");

        final String field;

        /// The field of a file that lists such objects.
        final String section;

        Kind(String field, String section) {
            this.field = field;
            this.section = section;
        }
    }

    /// One pattern of `owns`, with the `ignores` of its document.
    ///
    /// @param pattern a name, or a prefix and `*`
    private record Claim(Location location, Kind kind, String pattern, List<Pattern> ignored) {
        boolean matches(String name) {
            return (pattern.endsWith(ALL)
                            ? name.startsWith(prefixOf(pattern))
                            : name.equals(pattern))
                    && ignored.stream().noneMatch(each -> each.matcher(name).matches());
        }
    }

    /// A kind of name in a section of the files. That of a user can be in `users` and in `quotas`.
    private record Listing(Kind kind, String section) {}

    private record Entry(Listing listing, String name, Location location) {}

    private final Map<Kind, List<Claim>> claims = new EnumMap<>(Kind.class);
    private final Map<Kind, List<Pattern>> ignored = new EnumMap<>(Kind.class);
    private final List<Entry> entries = new ArrayList<>();

    /// For each file with `owns`, where its names are listed. An empty list in that file counts.
    private final Map<Path, Set<Listing>> listings = new HashMap<>();

    /// Each `ignores` of a kind that its document does not own.
    private final Map<Kind, Location> detachedIgnores = new EnumMap<>(Kind.class);

    private boolean ownsCluster;

    Ownership() {}

    /// Returns the ownership of a file whose `owns` is this list.
    public static Ownership of(List<String> patterns) {
        var ownership = new Ownership();
        var location = new Location(Path.of("--owns"), 1);
        for (var pattern : patterns) {
            CliException.rejectUsage(problemOf(pattern));
            for (var kind : Kind.values()) {
                if (isInPlainList(kind, pattern)) {
                    ownership.claimsOf(kind).add(new Claim(location, kind, pattern, List.of()));
                }
            }
        }
        ownership.ownsCluster = patterns.contains(ALL);
        return ownership;
    }

    private static Optional<String> problemOf(String pattern) {
        return pattern.matches("[^*]+|[^*]*\\*")
                ? NameSpelling.blanksProblem("name", pattern)
                : Optional.of(
                        "'%s' cannot be owned. Write a name, or a prefix with one * at its end."
                                .formatted(pattern));
    }

    /// Reads `owns` and `ignores` of one document.
    void read(Fields document) {
        for (var kind : Kind.values()) {
            var globs = patterns(document, "ignores", kind).stream().map(Ownership::glob).toList();
            ignored.computeIfAbsent(kind, _ -> new ArrayList<>()).addAll(globs);
            var owned = patterns(document, "owns", kind);
            if (owned.isEmpty() && !globs.isEmpty() && isDetached(document, kind)) {
                detachedIgnores.putIfAbsent(kind, document.locationOf("ignores"));
            }
            for (var pattern : owned) {
                pattern.location().reject(problemOf(pattern.text()));
                add(new Claim(pattern.location(), kind, pattern.text(), globs));
            }
            for (var section : List.of(kind.section, QUOTAS)) {
                if (document.get(section) instanceof Value.Sequence list
                        && list.items().isEmpty()) {
                    listingsOf(document.location()).add(new Listing(kind, section));
                }
            }
        }
        ownsCluster |=
                !(document.get("owns") instanceof Value.Mapping)
                        && document.texts("owns").stream()
                                .anyMatch(each -> each.text().equals(ALL));
    }

    /// Beside `owns`, a plain list also names kinds that are not owned, and users may be those of
    /// another team.
    private static boolean isDetached(Fields document, Kind kind) {
        return !document.has("owns")
                || (kind != Kind.USER && document.get("ignores") instanceof Value.Mapping);
    }

    private static List<Value.Scalar> patterns(Fields document, String field, Kind kind) {
        if (!(document.get(field) instanceof Value.Mapping byKind)) {

            return document.texts(field).stream()
                    .filter(each -> isInPlainList(kind, each.text()))
                    .toList();
        }
        var names = Stream.of(Kind.values()).map(each -> each.field).toList();
        return Fields.of(byKind, "'" + field + "'", names).texts(kind.field);
    }

    /// A team's prefix names no address, and must not overlap the owner of all addresses.
    private static boolean isInPlainList(Kind kind, String pattern) {
        return kind != Kind.IP || pattern.equals(ALL);
    }

    private static Pattern glob(Value.Scalar pattern) {
        return Pattern.compile(
                Stream.of(pattern.text().split("\\*+", -1))
                        .map(Pattern::quote)
                        .collect(Collectors.joining(".*")),
                Pattern.DOTALL);
    }

    /// With two owners, the files of one alone would prune the objects of the other.
    private void add(Claim claim) {
        for (var other : claimsOf(claim.kind())) {
            if (!other.location().file().equals(claim.location().file())
                    && (other.matches(claim.pattern()) || claim.matches(other.pattern()))) {
                throw claim.location()
                        .invalid(
                                "'%s' overlaps '%s' in %s. A name has one owner: remove one of them, or add the narrower one to 'ignores' beside the wider one."
                                        .formatted(
                                                claim.pattern(),
                                                other.pattern(),
                                                other.location()));
            }
        }
        claimsOf(claim.kind()).add(claim);
    }

    private List<Claim> claimsOf(Kind kind) {
        return claims.computeIfAbsent(kind, _ -> new ArrayList<>());
    }

    /// Notes an entry of a file.
    void list(Kind kind, String name, Location location) {
        entries.add(new Entry(new Listing(kind, kind.section), name, location));
    }

    void listQuota(Kind kind, String name, Location location) {
        entries.add(new Entry(new Listing(kind, QUOTAS), name, location));
    }

    private Set<Listing> listingsOf(Location owner) {
        return listings.computeIfAbsent(owner.file(), _ -> new HashSet<>());
    }

    private Optional<Claim> ownerOf(Kind kind, String name) {
        return claimsOf(kind).stream().filter(claim -> claim.matches(name)).findFirst();
    }

    /// Requires that each entry is owned, because its removal from the files would otherwise go
    /// unnoticed. This also finds a misspelled pattern.
    void check() {
        if (!isDeclared()) {
            return;
        }
        detachedIgnores.forEach((kind, location) -> {
            if (ownsAny(kind)) {
                throw location.invalid(
                        "This 'ignores' would protect nothing from --prune, because it applies only to the 'owns' beside it. Move it to the 'owns' of the %s."
                                .formatted(kind.field));
            }
        });
        for (var entry : entries) {
            var kind = entry.listing().kind();
            var owner = ownerOf(kind, entry.name());
            if (owner.isEmpty()) {
                throw entry.location()
                        .invalid(
                                "%s is not among the %s that the files own. Correct the name, or change 'owns' or 'ignores'."
                                        .formatted(entry.name(), kind.field));
            }
            listingsOf(owner.get().location()).add(entry.listing());
        }
    }

    /// Whether any file has `owns`.
    public boolean isDeclared() {
        return claims.values().stream().anyMatch(each -> !each.isEmpty());
    }

    /// Whether the files own the cluster's settings, even if they list none.
    public boolean ownsCluster() {
        return ownsCluster;
    }

    public boolean ownsAny(Kind kind) {
        return !claimsOf(kind).isEmpty();
    }

    public boolean owns(Kind kind, String name) {
        return ownerOf(kind, name).isPresent();
    }

    /// Whether the files own the name by another pattern than `*`.
    public boolean names(Kind kind, String name) {
        return claimsOf(kind).stream()
                .anyMatch(claim -> !claim.pattern().equals(ALL) && claim.matches(name));
    }

    /// Whether the files own all names that start with the prefix.
    public boolean ownsPrefix(Kind kind, String prefix) {
        return claimsOf(kind).stream()
                .anyMatch(claim -> claim.pattern().endsWith(ALL) && claim.matches(prefix));
    }

    public boolean ignores(Kind kind, String name) {
        return ignored.getOrDefault(kind, List.of()).stream()
                .anyMatch(pattern -> pattern.matcher(name).matches());
    }

    public List<String> patterns(Kind kind) {
        return claimsOf(kind).stream().map(Claim::pattern).distinct().toList();
    }

    /// Returns the pattern without its `*`.
    public static String prefixOf(String pattern) {
        return pattern.endsWith(ALL) ? pattern.substring(0, pattern.length() - 1) : pattern;
    }

    /// Returns why an owned object that no file lists must not be pruned: its owner lists nothing
    /// of its kind, as if a file were missing or cut off. An empty list shows that this is meant.
    ///
    /// @param isQuota whether the object is a quota of the name
    public Optional<String> pruningProblem(Kind kind, String name, boolean isQuota) {
        var owner = ownerOf(kind, name).orElseThrow();
        var listed = listingsOf(owner.location());
        if (listed.contains(new Listing(kind, kind.section))
                || (isQuota && listed.contains(new Listing(kind, QUOTAS)))) {
            return Optional.empty();
        }
        return Optional.of(
                "%s: The files own the %s '%s' but list none, so a file may be missing or cut off. Nothing was changed. List %s, take it out of 'owns', or write '%s: []' in this file to prune all."
                        .formatted(
                                owner.location(),
                                kind.field,
                                owner.pattern(),
                                name,
                                isQuota ? QUOTAS : kind.section));
    }
}
