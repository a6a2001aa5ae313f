package io.moldau.broker.records.registry;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// The names of subjects. `:.CONTEXT:NAME` is a subject outside the default context.
@NullMarked
public final class Subjects {
    private Subjects() {}

    /// Returns the prefix that names the context, or an empty string.
    public static String context(String subject) {
        return subject.startsWith(":.") ? subject.substring(0, subject.indexOf(':', 1) + 1) : "";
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
