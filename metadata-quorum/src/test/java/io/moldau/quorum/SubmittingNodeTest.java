package io.moldau.quorum;

import static io.moldau.quorum.TestCluster.submitAndWait;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.codec.CommandCodec;
import io.moldau.quorum.submit.ForwardCall;
import io.moldau.quorum.submit.ForwardingAppender;
import io.moldau.quorum.submit.Submission;
import io.moldau.quorum.submit.SubmissionBatch;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SubmittingNodeTest {
    @TempDir Path temp;
    private TestCluster cluster;

    @BeforeEach
    void start() {
        cluster = new TestCluster(temp).bootstrap(2);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static MetadataCommand save(String group) {
        return new SaveGroup(new GroupImage(group, 1, "consumer", null, null, 0, List.of()), -1);
    }

    @Test
    void appliesTheSameCommandAsTheOtherNodes() {
        submitAndWait(cluster.node(1), save("unpaired \ud800"));

        cluster.node(2).quorum().readBarrier().join();
        assertThat(cluster.node(1).quorum().image().groupIds())
                .hasSize(1)
                .containsExactlyElementsOf(cluster.node(2).quorum().image().groupIds());
    }

    @Test
    void continuesAfterAThousandOtherSubmitters() {
        // given
        var leader = cluster.leader();
        var idle = cluster.follower();
        var member = leader.member();
        var channel = idle.channels().to(member.address());
        var others =
                new ForwardingAppender(
                        member.peerId(),
                        appender -> new ForwardCall(appender, channel, TestCluster.CLUSTER));
        for (long submitter = 1; submitter <= 1000; submitter++) {
            var _ = others.append(new SubmissionBatch(submitter, 1, List.of()));
        }
        var last = save("last");
        var encoded = CommandCodec.encode(last);
        var submission = new Submission(last, encoded, new CompletableFuture<>(), 0);
        var _ = others.append(new SubmissionBatch(1001, 1, List.of(submission)));
        await().atMost(TestCluster.TIMEOUT).until(() -> idle.quorum().image().hasGroup("last"));
        others.close();

        // when
        var outcome = submitAndWait(idle, save("g"));

        // then
        assertThat(outcome).isInstanceOf(Outcome.Accepted.class);
    }
}
