package io.moldau.broker.records.registry;

import io.moldau.broker.admin.model.SchemaModel.PartSubjects;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// The names of subjects. `:.CONTEXT:NAME` is a subject outside the default context.
@NullMarked
public final class Subjects {
    private Subjects() {}

    /// Returns the prefix that names the context, or an empty string.
    public static String context(String subject) {
        return subject.startsWith(":.") ? subject.substring(0, subject.indexOf(':', 1) + 1) : "";
    }

    /// Returns the subjects of a topic's keys or values.
    ///
    /// @param own `TOPIC-key` or `TOPIC-value`, or its target if it is an alias
    /// @param isLive whether that has a version that is not deleted
    /// @param hasVersions whether it has any; a deleted one still decides the context of its id
    public static PartSubjects ofPart(
            String own, boolean isLive, boolean hasVersions, Stream<String> associated) {
        var others = associated.distinct().sorted().toList();
        return new PartSubjects(
                hasVersions
                        ? Stream.concat(Stream.of(own), others.stream()).distinct().toList()
                        : others,
                isLive ? List.of(own) : others);
    }

    /// Returns the context to which an id in a topic's record belongs: that of the first subject
    /// that has the id, also in a deleted version, or else the topic's. The validation and all
    /// readers and writers of records decide it here.
    ///
    /// @param subjects those of the topic's keys or values, in their order
    /// @param topicContext a prefix, like the result
    public static String contextOfId(
            List<String> subjects, String topicContext, Predicate<String> hasId) {
        return subjects.stream().allMatch(subject -> context(subject).equals(topicContext))
                ? topicContext
                : subjects.stream()
                        .filter(hasId)
                        .findFirst()
                        .map(Subjects::context)
                        .orElse(topicContext);
    }

    /// Returns the `subject` of a request for an id in this context and no other.
    static String scope(String context) {
        return context.isEmpty() ? ":.:" : context;
    }

    /// Returns whether a subject has an id. The registry denies the lookup if the user may describe
    /// none of the id's subjects, which rules out the topic's own.
    ///
    /// @param own `TOPIC-key` or `TOPIC-value`
    /// @param lookup returns the id's subjects for a [#scope]
    static boolean hasId(String subject, String own, Function<String, List<String>> lookup) {
        try {
            return lookup.apply(scope(context(subject))).contains(subject);
        } catch (SchemaLookupException denied) {
            if (denied instanceof RegistryUnavailableException
                    || !withoutContext(subject).equals(withoutContext(own))) {
                throw denied;
            }
            return false;
        }
    }

    static String withoutContext(String subject) {
        return subject.substring(context(subject).length());
    }

    /// Returns the topics that have one of the subjects as `TOPIC-SUFFIX`.
    static List<String> topics(List<String> subjects, List<String> suffixes) {
        var topics = new ArrayList<String>();
        for (var subject : subjects) {
            var name = withoutContext(subject);
            for (var suffix : suffixes) {
                if (name.endsWith("-" + suffix)) {
                    topics.add(name.substring(0, name.length() - suffix.length() - 1));
                }
            }
        }
        return topics;
    }
}
