package io.moldau.broker.group.consumer;

import com.google.re2j.PatternSyntaxException;
import io.moldau.broker.text.ClientRegex;
import io.moldau.metadata.ClusterImage;
import java.lang.ref.SoftReference;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/// The names of the topics that regular expressions match. An expression is matched only against
/// the topics that were created since it was last used. Thread-safe.
@NullMarked
final class RegexMatches {
    private static final int REGEXES_MAX = 100;

    private record Result(ClusterImage image, Set<String> names) {}

    private static final Result NONE = new Result(ClusterImage.empty(), Set.of());

    private final Function<String, Predicate<String>> compile;

    /// A result keeps an outdated image alive, so the garbage collector may clear it.
    private final Map<String, SoftReference<Result>> results = new ConcurrentHashMap<>();

    RegexMatches() {
        this(RegexMatches::compile);
    }

    RegexMatches(Function<String, Predicate<String>> compile) {
        this.compile = compile;
    }

    private static Predicate<String> compile(String regex) {
        try {
            return ClientRegex.compile(regex)::matches;
        } catch (PatternSyntaxException invalid) {
            return _ -> false; // The group rejects the heartbeat.
        }
    }

    /// Returns no names if the expression is invalid.
    @SuppressWarnings("ReferenceEquality") // Images are immutable.
    Set<String> in(ClusterImage image, String regex) {
        var reference = results.get(regex);
        var last = reference == null ? null : reference.get();
        if (last != null && last.image() == image) {
            return last.names();
        }
        var names = update(last == null ? NONE : last, image, compile.apply(regex));
        if (reference == null && results.size() >= REGEXES_MAX) {
            results.clear();
        }
        results.put(regex, new SoftReference<>(new Result(image, names)));
        return names;
    }

    private static Set<String> update(Result last, ClusterImage image, Predicate<String> matches) {
        var added = new HashSet<String>();
        var removed = new HashSet<String>();
        for (var change : image.topicChangesSince(last.image())) {
            if (change.before() == null && matches.test(change.name())) {
                added.add(change.name());
            } else if (change.after() == null && last.names().contains(change.name())) {
                removed.add(change.name());
            }
        }
        if (added.isEmpty() && removed.isEmpty()) {
            return last.names();
        }
        added.addAll(last.names());
        added.removeAll(removed);
        return Collections.unmodifiableSet(added);
    }
}
