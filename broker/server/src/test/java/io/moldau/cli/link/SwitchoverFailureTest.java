package io.moldau.cli.link;

import static io.moldau.cli.link.LinkNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.CommandResult;
import io.moldau.env.FreePorts;
import io.moldau.proto.link.Pair;
import io.moldau.proto.link.PairRole;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tier.FULL)
@Timeout(180)
class SwitchoverFailureTest {
    private final int primaryPort = FreePorts.next();
    private final int standbyPort = FreePorts.next();

    @TempDir Path directory;
    private LinkNode primary;
    private LinkNode standby;

    @BeforeEach
    void start() throws Exception {
        primary = startAt(primaryPort);
        standby = startAt(standbyPort);
        primary.createTopic("orders", Map.of());
        primary.produce("orders", "a");
        standby.standByFor(primary);
    }

    @AfterEach
    void stop() {
        standby.close();
        primary.close();
    }

    private LinkNode startAt(int port) {
        return new LinkNode(
                directory.resolve("node-" + port), "listeners=PLAINTEXT://127.0.0.1:" + port);
    }

    private Pair primaryPair() {
        return primary.image().links().pairLink().getPair();
    }

    /// Returns during the handover, which an open transaction prolongs.
    private FutureTask<CommandResult> beginSwitchover(int timeoutS) {
        var requests = new ProducerRequests(primary);
        requests.transact("slow", "orders", requests.init("slow"), "open");
        var node = standby;
        var command =
                new FutureTask<>(() -> node.attempt("link switchover dr --timeout " + timeoutS));
        Thread.ofPlatform().daemon().start(command);
        eventually().until(() -> primaryPair().hasHandover());
        return command;
    }

    private void assertSwitchoverSucceeds(String... records) {
        standby.run("link switchover dr");
        primary.awaitRole(PairRole.STANDBY);
        assertThat(standby.read("orders")).containsExactly(records);
    }

    @Test
    void primaryResumesAtItsDeadlineIfTheStandbyIsGone() throws Exception {
        var command = beginSwitchover(10);
        standby.close();
        command.cancel(true);
        assertThat(primaryPair().hasHandover()).isTrue();

        primary.transact("orders", true, "b");

        assertThat(primaryPair().hasHandover()).isFalse();
        standby = startAt(standbyPort);
        eventually().until(() -> !standby.image().links().pairLink().hasCutover());
        assertThat(standby.image().links().pairLink().getResult().getError()).contains("timed out");
        primary.awaitRole(PairRole.PRIMARY);
        assertSwitchoverSucceeds("0=a", "2=b");
    }

    @Test
    void primaryResumesLongBeforeItsDeadlineIfTheStandbyIsGone() throws Exception {
        var command = beginSwitchover(600);
        standby.close();
        command.cancel(true);

        primary.transact("orders", true, "b");

        assertThat(primaryPair().hasHandover()).isFalse();
        standby = startAt(standbyPort);
    }

    @Test
    void switchoverContinuesWithoutItsCommandAndAfterARestart() {
        beginSwitchover(120).cancel(true);
        standby.close();

        standby = startAt(standbyPort);

        standby.awaitRole(PairRole.PRIMARY);
        assertSwitchoverSucceeds("0=a");
    }

    @Test
    void repeatedCommandWaitsForTheSwitchoverInProgress() throws Exception {
        var first = beginSwitchover(60);

        assertThat(standby.run("link switchover dr")).contains("is now the primary");

        first.get().assertSuccess();
        assertThat(primaryPair().getOwn().getEpoch()).isEqualTo(1);
    }

    @Test
    void pauseRollsBackAndThePrimaryResumesAtOnce() throws Exception {
        var command = beginSwitchover(120);

        standby.run("link pause dr");

        assertThat(command.get().text()).contains("rolled back: the link was paused");
        assertThat(primaryPair().hasHandover()).isFalse();
        standby.run("link resume dr");
        assertSwitchoverSucceeds("0=a");
    }

    @Test
    void outcomeIsUnknownUntilThePrimaryResponds() throws Exception {
        var command = beginSwitchover(10);

        primary.close();

        assertThat(command.get().text())
                .contains("The outcome of the switchover is unknown", "promote dr --force");
        assertThat(standby.failure("link switchover dr"))
                .contains("A switchover needs the primary");
        primary = startAt(primaryPort);
        assertSwitchoverSucceeds("0=a");
    }

    @Test
    void writesAreNotStoppedIfThePrimaryCouldNotCopyFromTheStandby() {
        standby.run(
                "link create dr --standby --from %s --standby-address 127.0.0.1:%s"
                        .formatted(primary.address(), FreePorts.next()));

        assertThat(standby.failure("link switchover dr"))
                .contains("rolled back", "could not copy from", "The roles are unchanged");

        assertThat(primaryPair().hasHandover()).isFalse();
        primary.run("link resume dr --from " + standby.address());
        assertSwitchoverSucceeds("0=a");
    }

    @Test
    void primaryMustBeAllowedToReadTheTopicsOfTheStandby() throws Exception {
        stop();
        var authorizer =
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";
        var open = "allow.everyone.if.no.acl.found=true";
        primary =
                new LinkNode(
                        directory.resolve("first"), authorizer, open, "super.users=User:ANONYMOUS");
        standby = new LinkNode(directory.resolve("second"), authorizer, open);
        primary.createTopic("orders", Map.of());
        standby.standByFor(primary);

        primary.run("acls allow --principal User:ANONYMOUS --operation Describe --topic orders");

        assertThat(standby.failure("link switchover dr"))
                .contains("rolled back", "Read and DescribeConfigs on orders");

        primary.awaitRole(PairRole.PRIMARY);
    }

    @Test
    void writesAreNotStoppedWhileTheStandbyIsBehind() throws Exception {
        standby.run("link resume dr --throttle 1K");
        var value = "x".repeat(500_000);
        primary.produce("orders", value, value, value, value);
        var requests = new ProducerRequests(primary);
        var open = requests.init("slow");
        requests.transact("slow", "orders", open, "open");

        assertThat(standby.failure("link switchover dr --timeout 6"))
                .contains("timed out waiting for the standby to catch up (orders)");

        assertThat(requests.commit("slow", open).code()).isZero();
    }

    @Test
    void standbyThatIsCreatedAgainCanTakeOver() throws Exception {
        for (int i = 0; i < 3; i++) {
            assertThat(standby.failure("link switchover dr --timeout 0.001")).contains("timed out");
        }
        standby.run("link delete dr --delete-topics");
        standby.standByFor(primary);

        assertSwitchoverSucceeds("0=a");
    }
}
