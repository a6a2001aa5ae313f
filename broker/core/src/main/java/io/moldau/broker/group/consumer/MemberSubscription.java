package io.moldau.broker.group.consumer;

import java.util.Optional;
import java.util.Set;

/// The topics that a member subscribes to.
///
/// @param topics subscribed by name
/// @param regex an RE2 expression that must match the whole topic name
/// @param regexTopics the topics that `regex` resolves to for this member; not saved
record MemberSubscription(Set<String> topics, Optional<String> regex, Set<String> regexTopics) {
    static final MemberSubscription NONE =
            new MemberSubscription(Set.of(), Optional.empty(), Set.of());

    MemberSubscription withRegexTopics(Set<String> resolved) {
        return new MemberSubscription(topics, regex, resolved);
    }

    boolean hasSameTopicsAs(MemberSubscription other) {
        return topics.equals(other.topics) && regexTopics.equals(other.regexTopics);
    }
}
