package io.moldau.broker.link.state;

import static io.moldau.broker.text.NameLists.summary;

import io.moldau.broker.link.common.CommandBatches;
import io.moldau.broker.link.common.CopiedTopics;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.peer.PeerClient;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.PeerLogin;
import io.moldau.proto.link.StateRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Makes the topics, settings, ACLs, quotas and users of a standby those of its primary, whoever
/// created them. Runs on the link's controller; not thread-safe.
///
/// Deleted topics go first and new ones last, so that no topic is readable under the ACLs that are
/// meant for another one with its name.
@NullMarked
public final class PairStateCopy {
    /// @param skippedTopics the topics that are not up to date, with the reasons
    /// @param problems what should have been copied and was not
    /// @param notices what is left out on purpose
    public record Result(
            SortedMap<String, String> skippedTopics, List<String> problems, List<String> notices) {}

    /// A pass that has copied everything. It need not be repeated while the inputs are the same.
    private record Complete(PeerLogin login, List<Object> inputs, Result result) {}

    private static final List<String> KINDS =
            List.of(
                    CopyTimes.TOPICS,
                    CopyTimes.SETTINGS,
                    CopyTimes.ACLS,
                    CopyTimes.QUOTAS,
                    CopyTimes.USERS);

    private final LinkContext link;
    private final StateReader reader;
    private final CopiedTopics topics;
    private @Nullable Complete complete;

    public PairStateCopy(LinkContext link) {
        this.link = link;
        this.reader = new StateReader(link);
        this.topics = new CopiedTopics(link);
    }

    /// Checks that this cluster could read all state of the other one, including the keys.
    public static void checkReadable(LinkContext link, PeerClient peer) throws LinkException {
        var state = new StateReader(link).read(peer);
        if (!state.hasKeys()) {
            throw new LinkException(state.keysProblem());
        }
    }

    public Result run(PeerClient peer) throws LinkException {
        var primary = reader.readToCopy(peer, link.requireLink());
        var current = link.requireLink();
        if (!Pairs.mayCopy(current)) {
            throw new LinkException("the other cluster is no longer the primary");
        }
        checkSerial(current, primary.serial());
        var inputs = inputsOf(primary);
        var last = complete;
        if (last != null
                && primary.hasKeys()
                && last.login().equals(primary.login())
                && isSame(last.inputs(), inputs)) {
            CopyTimes.record(link, KINDS);
            return last.result();
        }
        var topicCopy = new TopicCopy(link, current, primary.state(), topics);
        var result = copy(primary, topicCopy);
        // A kept topic must fail again after `resume`.
        complete =
                result.problems().isEmpty() && topicCopy.kept.isEmpty()
                        ? new Complete(primary.login(), inputs, result)
                        : null;
        return result;
    }

    private void checkSerial(Link current, long serial) throws LinkException {
        long known = Pairs.serialOf(current.getPair());
        if (serial < known) {
            throw new LinkException(
                    "the primary has lost metadata that this cluster has copied, so topics, settings, ACLs and users no longer follow it. To continue with this cluster's state, run 'moldau link promote %1$s --force' here. To follow the primary again, repeat 'moldau link create %1$s --standby'"
                            .formatted(link.name()));
        }
        if (serial > known) {
            link.apply(
                    current,
                    PairChange.newBuilder()
                            .setRecordState(StateRecord.newBuilder().setSerial(serial)));
        }
    }

    private List<Object> inputsOf(ReceivedState primary) {
        var parts = link.image().parts();
        return List.of(
                primary.state(),
                link.settings().get(),
                parts.topics(),
                parts.configs(),
                parts.acls(),
                parts.quotas(),
                parts.users());
    }

    @SuppressWarnings("ReferenceEquality") // Images share their unchanged parts.
    private static boolean isSame(List<Object> first, List<Object> second) {
        return IntStream.range(0, first.size()).allMatch(i -> first.get(i) == second.get(i));
    }

    private Result copy(ReceivedState primary, TopicCopy topicCopy) throws LinkException {
        var access = new AccessCopy(link, primary);
        topicCopy.removeDeleted();
        boolean hasAcls = access.run();
        var problems = new LinkedHashMap<String, Collection<String>>();
        problems.put(CopyTimes.USERS, access.userProblems);
        problems.put(CopyTimes.ACLS, access.aclProblems);
        problems.put(CopyTimes.QUOTAS, submit("quotas", quotaChanges(primary.state())));
        var rejectedSettings = submit("settings", resourceChanges(primary.state()));
        topicCopy.createAndUpdate(hasAcls);
        problems.put(CopyTimes.SETTINGS, rejectedSettings);
        problems.put(CopyTimes.TOPICS, CopiedTopics.describeSkipped(topicCopy.skipped));
        var copied = new ArrayList<>(KINDS);
        copied.removeIf(kind ->
                !problems.getOrDefault(kind, List.of()).isEmpty()
                        || (kind.equals(CopyTimes.SETTINGS) && !topicCopy.skipped.isEmpty()));
        CopyTimes.record(link, copied);
        return new Result(
                topicCopy.skipped,
                problems.values().stream()
                        .flatMap(Collection::stream)
                        .map(text -> text.endsWith(".") ? text : text + ".")
                        .toList(),
                topicCopy.withOwnTiering.isEmpty()
                        ? List.of()
                        : List.of(
                                "These topics are tiered in only one cluster, and keep their own settings for that: %s. They follow if both clusters have an object store and the primary's topic is tiered."
                                        .formatted(summary(topicCopy.withOwnTiering))));
    }

    private List<String> submit(String kind, List<MetadataCommand> changes) {
        var batches = new CommandBatches(link);
        batches.submitAll(changes);
        return batches
                .firstRejection()
                .map(reason -> "Some %s are not copied: %s".formatted(kind, reason))
                .stream()
                .toList();
    }

    private List<MetadataCommand> quotaChanges(ClusterState primary) {
        return changes(link.image().quotas(), primary.quotas(), CommandBatches::quotaReplacement);
    }

    private List<MetadataCommand> resourceChanges(ClusterState primary) {
        return changes(
                ClusterState.resourcesOf(link.image()),
                primary.resources(),
                TopicCopy::replacement);
    }

    private static <E, K, V> List<MetadataCommand> changes(
            Map<E, ? extends Map<K, V>> here,
            Map<E, Map<K, V>> wanted,
            BiFunction<E, Map<K, V>, MetadataCommand> replacement) {
        var changes = new ArrayList<MetadataCommand>();
        here.keySet().stream()
                .filter(entity -> !wanted.containsKey(entity))
                .forEach(entity -> changes.add(replacement.apply(entity, Map.of())));
        wanted.forEach((entity, values) -> {
            if (!values.equals(here.get(entity))) {
                changes.add(replacement.apply(entity, values));
            }
        });
        return changes;
    }
}
