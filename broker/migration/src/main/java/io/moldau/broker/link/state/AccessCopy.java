package io.moldau.broker.link.state;

import io.moldau.broker.link.common.CommandBatches;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterUser;
import io.moldau.metadata.MetadataCommand.CreateAcl;
import io.moldau.metadata.MetadataCommand.DeleteAcl;
import io.moldau.metadata.MetadataCommand.EnsureUser;
import io.moldau.metadata.UserImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.jspecify.annotations.NullMarked;

/// One pass that makes the standby's users and ACLs those of the primary. It takes access away
/// before it grants any: removed users and old passwords go first, and new users come last.
///
/// It leaves out only a change that would lock the primary out of this cluster; see [LinkLogin].
@NullMarked
final class AccessCopy {
    private final LinkContext link;
    private final ReceivedState primary;
    private final ClusterImage image;
    private final LinkLogin login;
    private final boolean losesPermission;

    /// Why the users are not all copied.
    final Set<String> userProblems = new TreeSet<>();

    /// Why the ACLs are not all copied.
    final Set<String> aclProblems = new TreeSet<>();

    AccessCopy(LinkContext link, ReceivedState primary) {
        this.link = link;
        this.primary = primary;
        this.image = link.image();
        this.login = new LinkLogin(primary.login(), link.settings().get());
        this.losesPermission =
                !login.isAuthorized(primary.state().users(), primary.state().acls())
                        && login.isAuthorized(image.users(), image.acls().sorted());
    }

    /// Returns true if this cluster then has the primary's ACLs for topics.
    boolean run() {
        var revocations = new ArrayList<MetadataCommand>();
        var creations = new ArrayList<MetadataCommand>();
        compareUsers(revocations, creations);
        var users = new CommandBatches(link);
        var acls = new CommandBatches(link);
        boolean isRevoked = users.submitAll(revocations);
        boolean hasAcls = acls.submitAclChanges(aclChanges(isRevoked));
        if (hasAcls && isRevoked) {
            users.submitAll(creations);
        } else if (!creations.isEmpty()) {
            userProblems.add("New users are not copied until the ACLs are");
        }
        users.firstRejection()
                .ifPresent(reason -> userProblems.add("Some users are not copied: " + reason));
        acls.firstRejection()
                .ifPresent(reason -> aclProblems.add("Some ACLs are not copied: " + reason));
        if (!isRevoked) {
            aclProblems.add("ACLs that grant access are not copied until the users are");
        }
        return hasAcls && isRevoked;
    }

    private void compareUsers(List<MetadataCommand> revocations, List<MetadataCommand> creations) {
        var wanted = primary.state().users();
        if (!primary.hasKeys()) {
            userProblems.add("New users and passwords are not copied: " + primary.keysProblem());
        }
        for (var user : image.users().values()) {
            var original = wanted.get(user.name());
            if (user.equals(original) || keepsPassword(user)) {
                continue;
            }
            var deletions = new HashSet<>(user.credentials().keySet());
            if (original == null && keepsAdministrator(user)) {
                continue;
            }
            // As on the primary, only its deletion ends the rights of an administrator.
            if (original != null
                    && (original.admin() || !user.admin() || keepsAdministrator(user))) {
                deletions.removeAll(original.credentials().keySet());
                if (primary.hasKeys()) {
                    revocations.add(new AlterUser(user.name(), original.credentials(), deletions));
                    continue;
                }
                deletions.addAll(replacedCredentials(user, original));
            }
            if (!deletions.isEmpty()) {
                revocations.add(new AlterUser(user.name(), Map.of(), deletions));
            }
        }
        for (var original : primary.hasKeys() ? wanted.values() : List.<UserImage>of()) {
            var user = image.user(original.name());
            if (user == null
                    || (user.admin() != original.admin()
                            && !keepsPassword(user)
                            && !keepsAdministrator(user))) {
                creations.add(new EnsureUser(original));
            }
        }
    }

    /// The link's user keeps its credentials, so that somebody can still promote this cluster.
    private List<ScramMechanism> replacedCredentials(UserImage user, UserImage original) {
        var replaced = new ArrayList<ScramMechanism>();
        original.credentials()
                .forEach((mechanism, current) -> {
                    var own = user.credentials().get(mechanism);
                    if (own != null && !own.salt().equals(current.salt())) {
                        replaced.add(mechanism);
                    }
                });
        return user.name().equals(login.user()) ? List.of() : replaced;
    }

    private boolean keepsPassword(UserImage user) {
        boolean isKept = user.name().equals(login.user()) && login.hasStalePassword();
        if (isKept) {
            userProblems.add(
                    "The user %s keeps its former password here, because the primary's link still logs in with it. Repeat 'moldau link create %s --standby' with a current login"
                            .formatted(user.name(), link.name()));
        }
        return isKept;
    }

    private boolean keepsAdministrator(UserImage user) {
        return losesPermission && user.admin() && user.name().equals(login.user());
    }

    /// @param mayGrant false to return only the changes that take access away
    private List<MetadataCommand> aclChanges(boolean mayGrant) {
        var user = image.user(login.user());
        var wanted =
                losesPermission && (user == null || !user.admin())
                        ? login.keepingAccess(primary.state().acls(), image.acls())
                        : primary.state().acls();
        var changes = new ArrayList<MetadataCommand>();
        wanted.stream()
                .filter(acl -> !image.acls().contains(acl))
                .forEach(acl -> changes.add(new CreateAcl(acl)));
        image.acls()
                .forEach(acl -> {
                    if (!wanted.contains(acl)) {
                        changes.add(new DeleteAcl(acl));
                    }
                });
        if (losesPermission) {
            aclProblems.add(
                    "%s keeps its former rights on this cluster, because the primary's link needs ClusterAction and Alter. Allow them in the primary, or repeat 'moldau link create %s --standby' with another user"
                            .formatted(login.login().getPrincipal(), link.name()));
        }
        return mayGrant ? changes : changes.stream().filter(CommandBatches::restricts).toList();
    }
}
