package io.moldau.cli.apply;

import io.moldau.broker.text.ShellWords;
import io.moldau.cli.admin.AclExplanation;
import io.moldau.cli.apply.file.Ownership;
import io.moldau.cli.apply.file.Ownership.Kind;
import io.moldau.cli.apply.file.Setup;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Compares the passwords and ACLs.
///
/// An ACL belongs to the owner of its principal. Files without `owns` that list users are compared
/// with all users of the cluster, because nothing else shows that one was removed from them.
@NullMarked
final class UserPlanner {
    private final Setup setup;
    private final Ownership ownership;
    private final ClusterReader cluster;
    private final Plan plan;
    private final @Nullable String self;
    private NavigableMap<String, Set<AclBinding>> acls = new TreeMap<>();
    private NavigableMap<String, List<ScramMechanism>> credentials = new TreeMap<>();
    private @Nullable Set<String> admins;

    UserPlanner(Setup setup, ClusterReader cluster, Plan plan) {
        this.setup = setup;
        this.ownership = setup.ownership();
        this.cluster = cluster;
        this.plan = plan;
        this.self = cluster.api().self().orElse(null);
    }

    void planAll() throws Exception {
        if (!setup.listsUsers() && !ownership.ownsAny(Kind.USER)) {
            return;
        }
        Rejections.Request read =
                () -> {
                    acls = cluster.acls();
                    credentials = cluster.credentials();
                };
        var denial = Rejections.of(read);
        if (denial.isPresent()) {
            setup.users().values().forEach(user -> plan.unreadable(aclsOf(user), denial.get()));
            plan.unchecked(
                    new Target(EntryType.ACLS, Ownership.ALL, null),
                    "Could not look for users that no file lists. " + denial.get());
            return;
        }
        setup.users().values().forEach(this::compareAcls);
        comparePasswords();
        plan.search(EntryType.ACLS, "users", this::planUnlisted);
    }

    private static Target aclsOf(Setup.User user) {
        return new Target(EntryType.ACLS, user.principal(), user.location());
    }

    private static Target passwordOf(Setup.User user) {
        return new Target(EntryType.PASSWORD, user.name(), user.location());
    }

    private static String describe(AclBinding acl) {
        var effect = acl.entry().permissionType() == AclPermissionType.DENY ? "denies" : "allows";
        return "the ACL that %s %s".formatted(effect, AclExplanation.describe(acl));
    }

    private void compareAcls(Setup.User user) {
        var current = acls.getOrDefault(user.principal(), Set.of());
        var wanted = user.acls();
        if (wanted == null) {
            current.forEach(acl ->
                    plan.prune(
                            aclsOf(user),
                            Change.Verb.REMOVE,
                            describe(acl),
                            new Operation.DeleteAcl(acl)));
            return;
        }
        wanted.stream()
                .filter(acl -> !current.contains(acl))
                .forEach(acl ->
                        plan.add(
                                aclsOf(user),
                                Change.Verb.ADD,
                                describe(acl),
                                new Operation.CreateAcl(acl)));
        current.stream()
                .filter(acl -> !wanted.contains(acl))
                .forEach(acl ->
                        plan.add(
                                aclsOf(user),
                                Change.Verb.REMOVE,
                                describe(acl),
                                new Operation.DeleteAcl(acl)));
    }

    private void comparePasswords() throws Exception {
        var existing = new ArrayList<Setup.User>();
        for (var user : setup.users().values()) {
            boolean exists = credentials.containsKey(user.name());
            if (user.password() != null && exists) {
                existing.add(user);
            } else if (user.password() != null) {
                plan.add(
                        passwordOf(user),
                        Change.Verb.CREATE,
                        "the user " + user.name(),
                        new Operation.SetPassword(user));
            } else if (user.hasPassword() && !exists) {
                plan.cannotProvide(
                        passwordOf(user),
                        "%s has no password. Apply its passwordFile, or run: moldau users add %s"
                                .formatted(user.name(), ShellWords.quote(user.name())));
            }
        }
        var differing = new ArrayList<Setup.User>();
        var problem = Rejections.of(() -> differing.addAll(Passwords.differing(existing, cluster)));
        for (var user : problem.isEmpty() ? differing : existing) {
            if (problem.isPresent() && plan.mode() == Plan.Mode.CHECK) {
                plan.unreadable(
                        passwordOf(user),
                        problem.get() + " To check only that it exists, use --skip-passwords.");
            } else {
                plan.add(
                        passwordOf(user),
                        Change.Verb.SET,
                        "the password of %s%s"
                                .formatted(
                                        user.name(),
                                        problem.isEmpty() ? "" : ", which could not be compared"),
                        new Operation.SetPassword(user));
            }
        }
    }

    private void planUnlisted() throws Exception {
        var principals = new TreeSet<>(acls.keySet());
        credentials.keySet().forEach(name -> principals.add(Setup.USER_PREFIX + name));
        principals.removeAll(setup.users().keySet());
        for (var principal : principals) {
            var name = Setup.nameOf(principal);
            var target = new Target(EntryType.ACLS, principal, null);
            if (ownership.owns(Kind.USER, name)) {
                planRemoval(target, name);
            } else if (!ownership.ignores(Kind.USER, name)) {
                reportUnowned(target, name);
            }
        }
    }

    private void reportUnowned(Target target, String name) throws Exception {
        var principal = target.name();
        if (ownership.isDeclared()) {
            acls.getOrDefault(principal, Set.of()).stream()
                    .filter(acl -> isOwned(acl.pattern()))
                    .forEach(acl ->
                            plan.keep(
                                    target,
                                    "No file lists %s, and the files do not own that user. Remove it with 'moldau acls remove', or add the user to 'ignores'."
                                            .formatted(describe(acl))));
        } else if (!isAdmin(name) && !name.equals(self)) {
            plan.keep(
                    target,
                    "No file lists %s, which keeps its access. Add 'owns' to say which users belong to these files, and revoke it with --prune."
                            .formatted(principal));
        }
    }

    private void planRemoval(Target target, String name) throws Exception {
        if (isAdmin(name) || name.equals(self)) {
            if (ownership.names(Kind.USER, name) || !isAdmin(name)) {
                plan.keep(
                        target,
                        "No file lists %s. It is not pruned, because it is an admin user or runs this command. List it, or remove it with 'moldau users remove' and 'moldau acls remove'."
                                .formatted(name));
            }
            return;
        }
        var mechanisms = target.name().equals(name) ? null : credentials.get(name);
        if (mechanisms != null) {
            plan.pruneUnlisted(
                    Kind.USER,
                    name,
                    new Target(EntryType.PASSWORD, name, null),
                    Change.Verb.REMOVE,
                    "the user " + name,
                    new Operation.DeletePassword(name, mechanisms));
        }
        for (var acl : acls.getOrDefault(target.name(), Set.of())) {
            plan.pruneUnlisted(
                    Kind.USER,
                    name,
                    target,
                    Change.Verb.REMOVE,
                    describe(acl),
                    new Operation.DeleteAcl(acl));
        }
    }

    private boolean isAdmin(String name) throws Exception {
        if (!credentials.containsKey(name)) {
            return false;
        }
        if (admins == null) {
            admins = cluster.api().admins();
        }
        return admins.contains(name);
    }

    /// An ACL for more than the files own, such as for all topics, is another owner's decision.
    private boolean isOwned(ResourcePattern pattern) {
        var kind =
                switch (pattern.resourceType()) {
                    case TOPIC -> Kind.TOPIC;
                    case GROUP -> Kind.GROUP;
                    case TRANSACTIONAL_ID -> Kind.TRANSACTIONAL_ID;
                    default -> null;
                };
        return kind != null
                && (pattern.patternType() == PatternType.PREFIXED
                        ? ownership.ownsPrefix(kind, pattern.name())
                        : ownership.owns(kind, pattern.name()));
    }
}
