package io.moldau.broker.config;

import io.moldau.broker.config.definition.AccessSettings;
import io.moldau.broker.setting.SuperUsers;
import io.moldau.metadata.NodeEndpoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.NullMarked;

/// How a broker protects records from clients, expressed as what it lacks.
///
/// A gap is the name of a [Kind]. For authentication and encryption, `KIND` means that no listener
/// has it, and `KIND:LISTENER` that this listener lacks it. Operators name gaps in
/// `client.protection.remove`, and their text is stored.
@NullMarked
public record ClientProtection(Set<String> gaps) {
    private enum Kind {
        AUTHENTICATION("authentication", "a listener with a login", "a login on the listener "),
        ENCRYPTION("encryption", "a listener with TLS", "TLS on the listener "),
        AUTHORIZER("authorizer", "an authorizer (authorizer.class.name)", ""),
        DENY_BY_DEFAULT(
                "deny-by-default",
                "denial of resources without an ACL (allow.everyone.if.no.acl.found is true)",
                ""),
        ANONYMOUS_ACLS(
                "anonymous-acls",
                "ACLs for clients without a login (super.users has User:ANONYMOUS)",
                "");

        private final String gap;
        private final String description;
        private final String listenerDescription;

        Kind(String gap, String description, String listenerDescription) {
            this.gap = gap;
            this.description = description;
            this.listenerDescription = listenerDescription;
        }
    }

    /// The gaps that a missing authorizer includes.
    private static final Set<String> OF_AUTHORIZER =
            Set.of(Kind.DENY_BY_DEFAULT.gap, Kind.ANONYMOUS_ACLS.gap);

    /// What ACLs show about the nodes that have stored them.
    static final ClientProtection AUTHORIZER_ONLY = ofEndpoints(List.of(), false, true);

    public ClientProtection {
        gaps = Set.copyOf(gaps);
    }

    /// @param config the effective config of a node with client listeners
    public static ClientProtection of(BrokerConfig config) {
        var gaps = new TreeSet<String>();
        Predicate<ListenerSpec> hasLogin =
                listener ->
                        usesSasl(listener.securityProtocol())
                                || AdminSecurity.requiresCertificate(config, listener);
        var listeners = config.listeners();
        gaps.addAll(gapsOf(Kind.AUTHENTICATION, listeners, ListenerSpec::name, hasLogin));
        gaps.addAll(gapsOf(Kind.ENCRYPTION, listeners, ListenerSpec::name, ListenerSpec::usesTls));
        if (!config.hasAuthorizer()) {
            gaps.add(Kind.AUTHORIZER.gap);
            gaps.addAll(OF_AUTHORIZER);
        }
        if (config.getBoolean(AccessSettings.ALLOW_EVERYONE_IF_NO_ACL_FOUND)) {
            gaps.add(Kind.DENY_BY_DEFAULT.gap);
        }
        if (!listeners.stream().allMatch(hasLogin)
                && SuperUsers.parse(config.getString(AccessSettings.SUPER_USERS))
                        .contains(KafkaPrincipal.ANONYMOUS.toString())) {
            gaps.add(Kind.ANONYMOUS_ACLS.gap);
        }
        return new ClientProtection(gaps);
    }

    /// Returns the protection that a registration proves. What it does not show counts as a gap.
    ///
    /// @param requiresCertificate whether one of the listeners required a client certificate
    public static ClientProtection ofEndpoints(
            List<NodeEndpoint> endpoints, boolean requiresCertificate, boolean hasAuthorizer) {
        Predicate<NodeEndpoint> hasTls =
                endpoint ->
                        endpoint.securityProtocol() == SecurityProtocol.SSL
                                || endpoint.securityProtocol() == SecurityProtocol.SASL_SSL;
        long tlsCount = endpoints.stream().filter(hasTls).count();
        Predicate<NodeEndpoint> hasLogin =
                endpoint ->
                        usesSasl(endpoint.securityProtocol())
                                || (requiresCertificate && tlsCount == 1 && hasTls.test(endpoint));
        var gaps = new TreeSet<>(OF_AUTHORIZER);
        gaps.addAll(gapsOf(Kind.AUTHENTICATION, endpoints, NodeEndpoint::listener, hasLogin));
        gaps.addAll(gapsOf(Kind.ENCRYPTION, endpoints, NodeEndpoint::listener, hasTls));
        if (requiresCertificate && tlsCount > 0) {
            gaps.remove(Kind.AUTHENTICATION.gap);
        }
        if (!hasAuthorizer) {
            gaps.add(Kind.AUTHORIZER.gap);
        }
        return new ClientProtection(gaps);
    }

    private static boolean usesSasl(SecurityProtocol protocol) {
        return protocol == SecurityProtocol.SASL_SSL || protocol == SecurityProtocol.SASL_PLAINTEXT;
    }

    private static <T> List<String> gapsOf(
            Kind kind, List<T> listeners, Function<T, String> name, Predicate<T> isProtected) {
        var gaps = new ArrayList<String>();
        listeners.stream()
                .filter(isProtected.negate())
                .forEach(listener -> gaps.add(kind.gap + ":" + name.apply(listener)));
        if (gaps.size() == listeners.size()) {
            gaps.add(kind.gap);
        }
        return gaps;
    }

    /// Returns the protection that all of at least one broker have.
    static ClientProtection common(Collection<ClientProtection> brokers) {
        return new ClientProtection(
                brokers.stream()
                        .flatMap(broker -> broker.gaps.stream())
                        .collect(Collectors.toSet()));
    }

    boolean requiresLogin() {
        return gaps.stream().noneMatch(gap -> kindOf(gap).equals(Kind.AUTHENTICATION.gap));
    }

    /// Returns the gaps that `earlier` did not have, without those that another one includes.
    SortedSet<String> lostSince(ClientProtection earlier) {
        var lost = new TreeSet<>(gaps);
        lost.removeAll(earlier.gaps);
        lost.removeIf(gap -> gap.contains(":") && earlier.gaps.contains(kindOf(gap)));
        return withoutIncluded(lost);
    }

    static SortedSet<String> withoutIncluded(Set<String> gaps) {
        var remaining = new TreeSet<>(gaps);
        remaining.removeIf(gap ->
                OF_AUTHORIZER.contains(gap)
                        ? gaps.contains(Kind.AUTHORIZER.gap)
                        : gap.contains(":") && gaps.contains(kindOf(gap)));
        return remaining;
    }

    private static String kindOf(String gap) {
        return gap.split(":", 2)[0];
    }

    /// Describes the protection whose absence is `gap`, which [#of] has returned.
    static String describe(String gap) {
        var kind =
                Stream.of(Kind.values())
                        .filter(each -> each.gap.equals(kindOf(gap)))
                        .findFirst()
                        .orElseThrow();
        return gap.equals(kind.gap)
                ? kind.description
                : kind.listenerDescription + gap.substring(kind.gap.length() + 1);
    }

    /// Returns the stored form, which is never empty.
    public String text() {
        return "lacks=" + String.join(",", new TreeSet<>(gaps));
    }

    /// Reads [#text]. Text that is not understood counts as the strictest protection.
    public static ClientProtection parse(String text) {
        return new ClientProtection(
                Stream.of(text.strip().replaceFirst("^lacks=", "").split(",", -1))
                        .filter(gap -> !gap.isEmpty())
                        .collect(Collectors.toSet()));
    }
}
