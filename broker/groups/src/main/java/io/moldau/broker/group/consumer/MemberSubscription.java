package io.moldau.broker.group.consumer;

import io.moldau.metadata.TopicNames;
import java.util.Optional;
import java.util.Set;

/// The topics that a member subscribes to.
///
/// @param names subscribed by name
/// @param regex an RE2 expression that must match the whole topic name
/// @param regexTopics the topics that `regex` resolves to for this member; not saved
record MemberSubscription(TopicNames names, Optional<String> regex, Set<String> regexTopics) {
    static final MemberSubscription NONE =
            new MemberSubscription(TopicNames.NONE, Optional.empty(), Set.of());

    Set<String> topics() {
        return names.asSet();
    }

    MemberSubscription withRegexTopics(Set<String> resolved) {
        return new MemberSubscription(names, regex, resolved);
    }

    boolean hasSameTopicsAs(MemberSubscription other) {
        return names.equals(other.names) && regexTopics.equals(other.regexTopics);
    }
}
