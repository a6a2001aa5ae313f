package io.moldau.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.CommandCodec;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ChangeIsr;
import io.moldau.metadata.MetadataCommand.ChangeIsrs;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.Outcome.EachDecided;
import io.moldau.metadata.Outcome.Refused;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class JointSubmissionsTest {
    private static final MetadataCommand OTHER = new DeleteGroup("g", -1);

    private static ChangeIsr change(int topic, int partition) {
        return new ChangeIsr(new Uuid(0, topic), partition, 0, 0, List.of());
    }

    private static Submission submission(MetadataCommand command) {
        return new Submission(command, CommandCodec.encode(command), new CompletableFuture<>(), 1);
    }

    private static List<Submission> submissions(MetadataCommand... commands) {
        return Stream.of(commands).map(JointSubmissionsTest::submission).toList();
    }

    @Test
    void areMadeOfWhatFollowsEachOther() {
        var waiting = submissions(change(2, 0), change(1, 0), change(2, 1), OTHER, change(1, 1));

        var joint = JointSubmissions.of(waiting);

        assertThat(joint)
                .extracting(Submission::command)
                .containsExactly(
                        new ChangeIsrs(List.of(change(1, 0), change(2, 0), change(2, 1))),
                        OTHER,
                        change(1, 1));
    }

    @Test
    void tellEachLeaderWhatItsOwnRequestCameTo() {
        var waiting = submissions(change(2, 0), change(1, 0));
        var first = new Refused(Errors.FENCED_LEADER_EPOCH, "outcome for topic 1");
        var second = new Refused(Errors.UNKNOWN_TOPIC_ID, "outcome for topic 2");

        JointSubmissions.of(waiting)
                .getFirst()
                .future()
                .complete(new EachDecided(List.of(first, second)));

        assertThat(waiting)
                .extracting(submission -> submission.future().join())
                .containsExactly(second, first);
    }

    @Test
    void failTogether() {
        var waiting = submissions(change(2, 0), change(1, 0));

        JointSubmissions.of(waiting).getFirst().fail(new QuorumUnavailableException("no leader"));

        assertThat(waiting)
                .extracting(submission -> submission.future().exceptionNow())
                .hasOnlyElementsOfType(QuorumUnavailableException.class);
    }
}
