package io.moldau.broker.api.security;

import io.moldau.broker.acl.AclEvaluator;
import io.moldau.broker.acl.AuthorizationRequest;
import io.moldau.broker.acl.AuthorizationResult;
import io.moldau.broker.acl.Resource;
import io.moldau.broker.security.Logins;
import io.moldau.metadata.Administrator;
import io.moldau.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Finds an administrator: a principal that can log in on this node's listeners and has ALTER on
/// the cluster, with which it can create users and ACLs.
///
/// The node cannot list who has a certificate, a ticket or an OAuth token. It assumes that every
/// name that such a listener can yield does, except the names of SCRAM users.
///
/// @param usesAcls false without an authorizer or with a plug-in; everyone who can log in counts
///   then
@NullMarked
public record Administrators(
        List<Logins> listeners,
        boolean usesAcls,
        Set<String> superUsers,
        boolean allowIfNoAclFound) {
    private static final String USER = "User:";

    /// Stands for the principals that no setting or ACL names.
    private static final String UNNAMED = USER + "CN=*";

    /// The client that asks for a change.
    ///
    /// @param hasOtherLogin whether it has authenticated with a SASL mechanism other than SCRAM
    record Requester(String principal, String host, boolean hasOtherLogin) {}

    /// Prefers the requester, and a login that no command can delete.
    ///
    /// @param before the image that tells which names are those of SCRAM users
    Optional<Administrator> find(ClusterImage image, ClusterImage before, Requester requester) {
        var clusterAcls = new ArrayList<AccessControlEntry>();
        for (var type : List.of(PatternType.LITERAL, PatternType.PREFIXED)) {
            for (var name : List.of(Resource.CLUSTER.name(), ResourcePattern.WILDCARD_RESOURCE)) {
                image.acls()
                        .entriesFor(new ResourcePattern(ResourceType.CLUSTER, name, type))
                        .forEach(clusterAcls::add);
            }
        }
        var hosts = new LinkedHashSet<>(List.of(requester.host()));
        clusterAcls.forEach(acl -> hosts.add(acl.host().replaceFirst("/.*", "")));
        hosts.remove("*");
        var names =
                Stream.concat(
                        listeners.stream().flatMap(listener -> listener.names().stream()),
                        image.users().keySet().stream());
        var named =
                Stream.concat(
                        Stream.concat(
                                Stream.of(requester.principal(), UNNAMED), superUsers.stream()),
                        clusterAcls.stream().map(AccessControlEntry::principal));
        return Stream.concat(named, names.map(USER::concat))
                .flatMap(principal ->
                        login(principal, image, before, requester)
                                .flatMap(login -> authorize(principal, login, hosts, image))
                                .stream())
                .findFirst();
    }

    private Optional<Administrator> login(
            String principal, ClusterImage image, ClusterImage before, Requester requester) {
        var name = nameOf(principal);
        boolean isScramUser = before.user(name) != null;
        if ((requester.hasOtherLogin() && principal.equals(requester.principal()))
                || listeners.stream().anyMatch(listener -> admits(listener, name, isScramUser))) {
            return Optional.of(new Administrator("", ScramMechanism.UNKNOWN, null));
        }
        return Stream.ofNullable(image.user(name))
                .flatMap(user -> user.credentials().keySet().stream())
                .filter(this::isEnabled)
                .findFirst()
                .map(mechanism -> new Administrator(name, mechanism, null));
    }

    private static boolean admits(Logins listener, String name, boolean isScramUser) {
        return listener.names().contains(name)
                || (listener.hasSubjects() && name.contains("="))
                || (listener.hasOthers() && !isScramUser && !name.equals("ANONYMOUS"));
    }

    private boolean isEnabled(ScramMechanism mechanism) {
        return listeners.stream()
                .anyMatch(each -> each.scramMechanisms().contains(mechanism.mechanismName()));
    }

    private Optional<Administrator> authorize(
            String principal, Administrator login, Set<String> hosts, ClusterImage image) {
        if (!usesAcls || superUsers.contains(principal)) {
            return Optional.of(login);
        }
        var user = image.user(nameOf(principal));
        if (user != null && user.admin()) {
            var mechanism =
                    login.user().isEmpty()
                            ? user.credentials().keySet().iterator().next()
                            : login.mechanism();
            return Optional.of(new Administrator(user.name(), mechanism, null));
        }
        var evaluator = new AclEvaluator(image.acls(), allowIfNoAclFound);
        return hosts.stream()
                .map(host ->
                        evaluator.evaluate(
                                new AuthorizationRequest(
                                        principal, host, AclOperation.ALTER, Resource.CLUSTER)))
                .filter(AuthorizationResult::isAllowed)
                .findFirst()
                .map(result -> new Administrator(login.user(), login.mechanism(), aclOf(result)));
    }

    private static @Nullable AclBinding aclOf(AuthorizationResult result) {
        return result instanceof AuthorizationResult.Allowed(var acl) ? acl : null;
    }

    /// Returns an empty name for a principal of another type.
    private static String nameOf(String principal) {
        return principal.startsWith(USER) ? principal.substring(USER.length()) : "";
    }
}
