package io.moldau.broker.group.consumer;

import io.moldau.metadata.PartitionId;
import java.util.Collection;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Maintains the topics that the members' regular expressions resolve to.
///
/// A member can be authorized only while its own heartbeat is processed. Between its heartbeats its
/// topics may be an estimate, which keeps the target assignment stable. An estimate is never
/// assigned: a member receives partitions only in its own heartbeat, after [#update].
record RegexSubscriptions(ConsumerMembers members) {
    /// Estimates the topics of restored members: the matching topics that the group consumes.
    void estimate(TopicsSnapshot topics) {
        var consumed = names(members.owned(), topics);
        for (var member : members.all()) {
            member.subscription
                    .regex()
                    .ifPresent(
                            regex -> set(member, intersection(topics.matching(regex), consumed)));
        }
    }

    /// Sets the topics of a member during its heartbeat.
    ///
    /// @param resolved null if the previous result still applies, or if the authorizer failed
    void update(ConsumerMember member, @Nullable ResolvedRegex resolved, TopicsSnapshot topics) {
        var regex = member.subscription.regex().orElse(null);
        var previous = isFor(regex, member.resolvedRegex) ? member.resolvedRegex : null;
        var current = isFor(regex, resolved) ? resolved : previous;
        var before = member.subscription.regexTopics();
        member.resolvedRegex = current;
        if (current != null) {
            set(member, current.topics());
            boolean isChange = previous == null || !previous.topics().equals(current.topics());
            if (isChange && !before.equals(current.topics())) {
                anticipate(before, current);
            }
        } else if (regex != null) {
            set(member, intersection(before, names(member.partitions, topics)));
        }
    }

    /// Applies a change to the other members that will probably see it too, so that a new topic or
    /// ACL causes one rebalance instead of one for each member.
    private void anticipate(Set<String> before, ResolvedRegex changed) {
        var query = changed.query();
        for (var other : members.all()) {
            var last = other.resolvedRegex;
            if (isFor(other.subscription.regex().orElse(null), changed)
                    && (last == null
                            || (last.query().principal().equals(query.principal())
                                    && !last.query().equals(query)))
                    && other.subscription.regexTopics().equals(before)) {
                set(other, changed.topics());
            }
        }
    }

    private static boolean isFor(@Nullable String regex, @Nullable ResolvedRegex resolved) {
        return resolved != null && resolved.query().regex().equals(regex);
    }

    private static void set(ConsumerMember member, Set<String> topics) {
        member.subscription = member.subscription.withRegexTopics(topics);
    }

    private static Set<String> names(Collection<PartitionId> partitions, TopicsSnapshot topics) {
        return partitions.stream()
                .map(partition -> topics.nameOf(partition.topicId()))
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    private static Set<String> intersection(Set<String> some, Set<String> others) {
        return some.stream().filter(others::contains).collect(Collectors.toSet());
    }
}
