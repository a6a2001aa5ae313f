package io.moldau.broker.records.registry;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.moldau.broker.admin.model.SchemaModel.PartSubjects;
import io.moldau.broker.records.schema.PayloadCheck;
import io.moldau.broker.records.schema.PayloadChecks;
import io.moldau.broker.records.value.CodecException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// Answers what the validation of records asks of a registry, over its API. It reads each subject
/// once, so it does not follow later changes. Not thread-safe.
///
/// Its methods throw [SchemaLookupException] if the registry does not answer.
@NullMarked
public final class RegistrySnapshot {
    private static final int CHECKS_MAX = 200;

    /// Invalid records can have any number of ids.
    private static final int UNKNOWN_IDS_MAX = 200;

    /// The versions of a subject that are not deleted. They are read from the newest, as needed.
    ///
    /// @param name the target, if the subject is an alias
    /// @param ids the ids and GUIDs of the versions that have been read
    private record Versions(String name, Deque<Integer> unread, Set<Object> ids) {}

    private final RegistryTransport transport;
    private final Map<String, Versions> subjects = new HashMap<>();
    private final Map<String, PartSubjects> parts = new HashMap<>();
    private final Map<List<Object>, Boolean> existing = new HashMap<>();
    private final Cache<List<Object>, Boolean> idsInSubjects =
            Caffeine.newBuilder().executor(Runnable::run).maximumSize(CHECKS_MAX).build();
    private final Cache<List<Object>, PayloadCheck> checks =
            Caffeine.newBuilder().executor(Runnable::run).maximumSize(CHECKS_MAX).build();

    public RegistrySnapshot(RegistryTransport transport) {
        this.transport = transport;
    }

    /// Whether the subject has a version that is not deleted.
    public boolean hasSubject(String subject) {
        return !subjectsFor(subject).current().isEmpty();
    }

    /// Returns [the subjects][Subjects#ofPart] for `TOPIC-key` or `TOPIC-value` of a context.
    public PartSubjects subjectsFor(String subject) {
        return parts.computeIfAbsent(
                subject,
                _ -> {
                    var own = versionsOf(subject);
                    boolean isLive = !own.unread().isEmpty();
                    if (isLive) {
                        subjects.putIfAbsent(own.name(), own);
                    }
                    return Subjects.ofPart(
                            own.name(),
                            isLive,
                            isLive || download().hasVersions(subject),
                            download().associatedWith(subject).stream());
                });
    }

    /// Whether a version has the id, even a deleted one.
    ///
    /// @param own `TOPIC-key` or `TOPIC-value`
    public boolean hasId(String subject, int id, String own) {
        return idsInSubjects.get(
                List.of(subject, id),
                _ -> Subjects.hasId(subject, own, scope -> download().subjects(id, scope)));
    }

    /// Returns false if the registry says that it lacks the schema. It asks only for the first ids.
    public boolean mayExist(String context, Object id) {
        var key = List.of(context, id);
        if (!existing.containsKey(key) && existing.size() < UNKNOWN_IDS_MAX) {
            try {
                existing.put(key, !download().subjects(id, Subjects.scope(context)).isEmpty());
            } catch (SchemaLookupException _) {
                existing.put(key, true); // Only the wording of a message depends on it.
            }
        }
        return existing.getOrDefault(key, true);
    }

    /// Whether a version that is not deleted has the schema. It reads the subject, not the id,
    /// because invalid records can have any number of ids, which the user may not read.
    ///
    /// @param id an `Integer` of the context with this prefix, or a `UUID` for a GUID
    public boolean isIn(String subject, String context, Object id) {
        if (id instanceof Integer && !Subjects.context(subject).equals(context)) {
            return false;
        }
        var versions = subjects.computeIfAbsent(subject, this::versionsOf);
        while (!versions.ids().contains(id) && !versions.unread().isEmpty()) {
            versions.ids().addAll(download().idsOf(versions.name(), versions.unread().getLast()));
            versions.unread().removeLast();
        }
        return versions.ids().contains(id);
    }

    /// The registry also looks in other contexts for a subject, which a broker does not.
    private Versions versionsOf(String subject) {
        var name =
                download()
                        .version(subject, "latest")
                        .map(SchemaDownload.Version::subject)
                        .filter(found ->
                                Subjects.context(found).equals(Subjects.context(subject))
                                        || download().isAlias(subject));
        return new Versions(
                name.orElse(subject),
                new ArrayDeque<>(name.map(download()::versionNumbers).orElse(List.of())),
                new HashSet<>());
    }

    /// Returns a check that rejects everything if there is no such schema.
    ///
    /// @param context a prefix such as `:.shop:`, or an empty one
    public PayloadCheck check(String context, Object id) {
        return checks.get(
                List.of(context, id),
                _ -> {
                    try {
                        return PayloadChecks.compile(
                                download().schema(id, Subjects.scope(context)));
                    } catch (SchemaLookupException unknown) {
                        throw unknown;
                    } catch (CodecException missing) {
                        return PayloadChecks.rejecting(missing);
                    }
                });
    }

    private SchemaDownload download() {
        return new SchemaDownload(
                transport, System.nanoTime() + CachingRegistryClient.TIMEOUT.toNanos());
    }
}
