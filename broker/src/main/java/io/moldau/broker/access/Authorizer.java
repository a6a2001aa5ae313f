package io.moldau.broker.access;

import io.moldau.metadata.AccessRules;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Authorizes operations against the ACLs in the metadata, with the semantics of Kafka's
/// `StandardAuthorizer`. Results are cached until an ACL changes.
///
/// Thread-safe.
public final class Authorizer {
    /// Bounds the cache, because clients can request arbitrary resource names.
    private static final int KNOWN_MAX = 20_000;

    private static final Verdict SUPER_USER = new Verdict.SuperUser();

    private final Supplier<AccessRules> rules;
    private final Predicate<String> superUsers;
    private final boolean allowsEveryone;
    private volatile Memory memory;

    /// The cached results for one version of the ACLs.
    private record Memory(AccessRules rules, ConcurrentMap<Question, Verdict> verdicts) {
        Memory(AccessRules rules) {
            this(rules, new ConcurrentHashMap<>());
        }
    }

    /// @param rules supplies the current ACLs
    /// @param superUsers matches the principals that are authorized for every operation
    /// @param allowsEveryone the value of `allow.everyone.if.no.acl.found`
    public Authorizer(
            Supplier<AccessRules> rules, Predicate<String> superUsers, boolean allowsEveryone) {
        this.rules = rules;
        this.superUsers = superUsers;
        this.allowsEveryone = allowsEveryone;
        this.memory = new Memory(AccessRules.EMPTY);
    }

    /// Parses the value of `super.users` into a set of principals.
    public static Set<String> superUsers(String setting) {
        return Arrays.stream(setting.split(";"))
                .map(String::strip)
                .filter(user -> !user.isEmpty())
                .collect(Collectors.toUnmodifiableSet());
    }

    public boolean allows(Question question) {
        return verdict(question).isAllowed();
    }

    public Verdict verdict(Question question) {
        if (superUsers.test(question.principal())) {
            return SUPER_USER;
        }
        var now = current();
        var known = now.verdicts().get(question);
        if (known != null) {
            return known;
        }
        var verdict = new Judge(now.rules(), allowsEveryone).decide(question);
        now.verdicts().put(question, verdict);
        return verdict;
    }

    /// Returns true if the operation is allowed on at least one possible resource of the requested
    /// type. The resource name is ignored.
    public boolean allowsSome(Question question) {
        return superUsers.test(question.principal())
                || new Judge(current().rules(), allowsEveryone).allowsSome(question);
    }

    @SuppressWarnings("ReferenceEquality") // Images share the parts that did not change.
    private Memory current() {
        var now = rules.get();
        var known = memory;
        if (known.rules() != now || known.verdicts().size() >= KNOWN_MAX) {
            known = new Memory(now);
            memory = known;
        }
        return known;
    }
}
