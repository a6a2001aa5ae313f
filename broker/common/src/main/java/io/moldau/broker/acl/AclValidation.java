package io.moldau.broker.acl;

import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// Finds ACLs that the built-in authorizer can never match. Kafka stores most of them, and a DENY
/// among them then protects nothing.
///
/// This check runs before the command is submitted. It is not part of the metadata's decision,
/// which must be the same in every version that replays the log.
public final class AclValidation {
    private static final String WILDCARD = ResourcePattern.WILDCARD_RESOURCE;
    private static final Pattern TOPIC_CHARACTERS = Pattern.compile(Topic.LEGAL_CHARS + "*");

    private AclValidation() {}

    /// Returns why the ACL has no effect and how to correct it, or empty if the ACL can match.
    public static Optional<String> problem(AclBinding acl) {
        return hostProblem(acl.entry().host())
                .or(() -> principalProblem(acl.entry().principal()))
                .or(() -> patternProblem(acl.pattern()));
    }

    /// Like [#problem], and also finds the misspelled names that Kafka's requests can store.
    public static Optional<String> storedProblem(AclBinding acl) {
        return NameSpelling.aclProblem(acl).or(() -> problem(acl));
    }

    private static Optional<String> hostProblem(String host) {
        return HostPattern.isValid(host)
                ? Optional.empty()
                : Optional.of(
                        "The host '%s' matches no client: use *, an IP address, or a CIDR range such as 10.0.0.0/8. Host names are not resolved."
                                .formatted(host));
    }

    private static Optional<String> principalProblem(String principal) {
        int colon = principal.indexOf(':');
        var type = principal.substring(0, Math.max(colon, 0));
        if (type.isEmpty() || type.equals(WILDCARD) || !type.equals(type.strip())) {
            return Optional.of(
                    "The principal '%s' matches no client: use a type and a name, such as User:alice, or User:* for all clients."
                            .formatted(principal));
        }
        if (!type.equals(KafkaPrincipal.USER_TYPE)
                && principal.substring(colon + 1).equals(WILDCARD)) {
            return Optional.of(
                    "The principal '%s' is not a wildcard: name each principal, or use User:*, which matches principals of every type."
                            .formatted(principal));
        }
        return Optional.empty();
    }

    private static Optional<String> patternProblem(ResourcePattern pattern) {
        if (pattern.name().equals(WILDCARD)) {
            return pattern.patternType() == PatternType.PREFIXED
                    ? Optional.of(
                            "The prefix * is not a wildcard: use the literal name * for all"
                                    + " resources of a type.")
                    : Optional.empty();
        }
        return pattern.resourceType() == ResourceType.TOPIC
                        && !TOPIC_CHARACTERS.matcher(pattern.name()).matches()
                ? Optional.of(
                        "The name '%s' matches no topic: topic names contain only ASCII letters, digits, '.', '_' and '-'. To match several topics, use a prefixed pattern without *."
                                .formatted(pattern.name()))
                : Optional.empty();
    }
}
