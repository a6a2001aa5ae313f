package io.moldau.broker.group.consumer;

import java.util.Set;

/// Everything that the resolution of a member's regular expression depends on. Equal queries have
/// the same result.
///
/// @param principal of the member's connection; empty without an authorizer
/// @param aclVersion changes whenever the authorizer may decide differently
public record RegexQuery(String regex, TopicsSnapshot topics, String principal, long aclVersion) {
    /// The names of the matching topics, before authorization.
    public Set<String> matches() {
        return topics.matching(regex);
    }
}
