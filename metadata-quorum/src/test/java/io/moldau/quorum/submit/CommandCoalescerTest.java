package io.moldau.quorum.submit;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterPartition;
import io.moldau.metadata.MetadataCommand.AlterPartitionBatch;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.Outcome.BatchOutcome;
import io.moldau.metadata.Outcome.Rejected;
import io.moldau.metadata.codec.CommandCodec;
import io.moldau.quorum.common.QuorumUnavailableException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class CommandCoalescerTest {
    private static final MetadataCommand OTHER = new DeleteGroup("g", -1);

    private static AlterPartition change(int topic, int partition) {
        return new AlterPartition(new Uuid(0, topic), partition, 0, 0, List.of());
    }

    private static Submission submission(MetadataCommand command) {
        return new Submission(command, CommandCodec.encode(command), new CompletableFuture<>(), 1);
    }

    private static List<Submission> submissions(MetadataCommand... commands) {
        return Stream.of(commands).map(CommandCoalescerTest::submission).toList();
    }

    @Test
    void combinesOnlyConsecutiveIsrChanges() {
        var waiting = submissions(change(2, 0), change(1, 0), change(2, 1), OTHER, change(1, 1));

        var coalesced = CommandCoalescer.coalesce(waiting);

        assertThat(coalesced)
                .extracting(Submission::command)
                .containsExactly(
                        new AlterPartitionBatch(List.of(change(1, 0), change(2, 0), change(2, 1))),
                        OTHER,
                        change(1, 1));
    }

    @Test
    void completesEachSubmissionWithItsOwnOutcome() {
        var waiting = submissions(change(2, 0), change(1, 0));
        var first = new Rejected(Errors.FENCED_LEADER_EPOCH, "outcome for topic 1");
        var second = new Rejected(Errors.UNKNOWN_TOPIC_ID, "outcome for topic 2");

        CommandCoalescer.coalesce(waiting)
                .getFirst()
                .future()
                .complete(new BatchOutcome(List.of(first, second)));

        assertThat(waiting)
                .extracting(submission -> submission.future().join())
                .containsExactly(second, first);
    }

    @Test
    void failsAllCombinedSubmissionsTogether() {
        var waiting = submissions(change(2, 0), change(1, 0));

        CommandCoalescer.coalesce(waiting)
                .getFirst()
                .fail(new QuorumUnavailableException("no leader"));

        assertThat(waiting)
                .extracting(submission -> submission.future().exceptionNow())
                .hasOnlyElementsOfType(QuorumUnavailableException.class);
    }
}
