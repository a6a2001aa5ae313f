package io.moldau.chaos.sim.group;

import io.moldau.chaos.sim.group.SimCoordinator.Term;
import io.moldau.chaos.sim.world.Mix;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.PartitionCommit;
import io.moldau.metadata.MetadataCommand.TopicCommits;
import io.moldau.metadata.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Sends the `OffsetFetch` and `OffsetCommit` requests of a member of either protocol.
final class OffsetRequests {
    private static final long TIMEOUT_MS = 2 * Contact.TIMEOUT_MS;

    private final SimGroup<?> group;
    private final SimProcess member;

    OffsetRequests(SimGroup<?> group, SimProcess member) {
        this.group = group;
        this.member = member;
    }

    /// @param answered receives the offsets by partition, or null if the member must rediscover the
    ///     coordinator
    void read(@Nullable Consumer<Map<Integer, Long>> answered) {
        var over = member.contact.line();
        if (over == null) {
            answered.accept(null);
            return;
        }
        var known = group.judge().known(group.name());
        var pending = member.contact.expect(over, TIMEOUT_MS);
        over.request(() ->
                group.coordinator(over.node())
                        .fetchOffsets(
                                group.name(),
                                offsets -> {
                                    var read = offsets == null ? null : group.read(offsets, known);
                                    member.contact.tell(over, pending, () -> answered.accept(read));
                                }));
    }

    /// @param positions the offsets to commit, by partition
    void commit(Uuid topicId, Map<Integer, Long> positions, Consumer<Errors> answered) {
        var over = member.contact.line();
        if (over == null) {
            answered.accept(Errors.COORDINATOR_NOT_AVAILABLE);
            return;
        }
        int generation = member.generation();
        var memberId = member.memberId();
        var topics = List.of(commits(topicId, positions));
        var pending = member.contact.expect(over, TIMEOUT_MS);
        over.request(() -> {
            var coordinator = group.coordinator(over.node());
            BiConsumer<Errors, Term> answer =
                    (error, term) -> {
                        group.onTold(coordinator, term, memberId, generation, error);
                        member.contact.tell(over, pending, () -> answered.accept(error));
                    };
            var command =
                    new CommitOffsets(
                            group.name(),
                            over.node().nowMs(),
                            -1,
                            topics,
                            MetadataCommand.ANY_COORDINATOR);
            var committer = group.committer(coordinator, memberId, generation);
            coordinator.<Outcome>ask(
                    group.name(),
                    asked ->
                            asked.commit(
                                    command,
                                    committer.memberId(),
                                    member.instance(),
                                    committer.generation(),
                                    member instanceof SimConsumer),
                    (outcome, term) -> answer.accept(group.onCommitted(command, outcome), term),
                    failure -> answer.accept(Requests.error(failure), null));
        });
    }

    private TopicCommits commits(Uuid topicId, Map<Integer, Long> positions) {
        var partitions = new ArrayList<PartitionCommit>();
        positions.forEach((partition, offset) -> {
            var origin = new Commit(member.generation(), group.nextSerial(), member.memberId());
            partitions.add(new PartitionCommit(partition, offset, -1, origin.metadata()));
        });
        return new TopicCommits(topicId, Mix.TOPIC, partitions);
    }
}
