package io.moldau.quorum.bootstrap;

import static io.moldau.quorum.common.PeerGuard.UNKNOWN_INDEX;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.quorum.bootstrap.DiscoveryResponse.MemberProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// A witness has seen a node register with generation 5 and commit index 100.
class RollbackGuardTest {
    private static final Uuid NODE = new Uuid(1, 1);
    private static final Uuid WITNESS = new Uuid(2, 2);
    private static final Uuid EARLIER = DirectoryHistory.listedIncarnation(2);
    private static final Uuid SEEN = DirectoryHistory.listedIncarnation(5);

    private final List<String> evidence = new ArrayList<>();
    private MemberProgress known = new MemberProgress(NODE, SEEN, 100);
    private DirectoryHistory history = new DirectoryHistory(4, List.of(EARLIER));

    private final RollbackGuard node =
            new RollbackGuard(() -> history, _ -> Optional.empty(), evidence::add);
    private final RollbackGuard witness =
            new RollbackGuard(
                    () -> DirectoryHistory.UNKNOWN, _ -> Optional.of(known), evidence::add);

    private boolean nodeAccepts(long lastIndex) {
        return node.accepts(WITNESS, witness.describe(NODE, UNKNOWN_INDEX), lastIndex);
    }

    private boolean witnessAccepts(long lastIndex) {
        return witness.accepts(NODE, node.describe(WITNESS, lastIndex), UNKNOWN_INDEX);
    }

    private void assertBothReject(long lastIndex, String reason) {
        assertThat(witnessAccepts(lastIndex)).isFalse();
        assertThat(evidence).isEmpty();
        assertThat(nodeAccepts(lastIndex)).isFalse();
        assertThat(evidence).singleElement().asString().contains(reason);
    }

    private void assertBothAccept() {
        assertThat(witnessAccepts(100)).isTrue();
        assertThat(nodeAccepts(100)).isTrue();
        assertThat(evidence).isEmpty();
    }

    @Test
    void rejectsALowerGeneration() {
        assertBothReject(100, "it has generation 4, but the node has run with generation 5");
    }

    @Test
    void rejectsACopyThatHasRaisedItsGeneration() {
        history = new DirectoryHistory(9, List.of(EARLIER, DirectoryHistory.listedIncarnation(8)));

        assertBothReject(100, "from another copy");
    }

    @Test
    void rejectsALogThatEndsBeforeTheCommitIndex() {
        history = new DirectoryHistory(6, List.of(EARLIER, SEEN));

        assertBothReject(99, "its log ends before offset 100");
    }

    @Test
    void acceptsTheCurrentDirectory() {
        history = new DirectoryHistory(5, List.of(EARLIER, SEEN));

        assertBothAccept();
    }

    @Test
    void acceptsADirectoryThatListsOnlyLaterRegistrations() {
        history = new DirectoryHistory(9, List.of(DirectoryHistory.listedIncarnation(8)));

        assertBothAccept();
    }

    @Test
    void acceptsARegistrationThatTheNodeCouldNotStore() {
        known = new MemberProgress(NODE, DirectoryHistory.unlistedIncarnation(4), 100);

        assertBothAccept();
    }

    @Test
    void acceptsADirectoryWithoutAGeneration() {
        history = DirectoryHistory.UNKNOWN;

        assertBothAccept();
    }

    @Test
    void aDescriptionFromBeforeTheRegistrationStopsNobody() {
        var delayed = node.describe(WITNESS, UNKNOWN_INDEX);
        history = new DirectoryHistory(5, List.of(EARLIER, SEEN));

        assertThat(witness.accepts(NODE, delayed, UNKNOWN_INDEX)).isFalse();

        assertBothAccept();
    }

    @Test
    void aCopyThatHasLearnedOfItIsRejectedByNodesThatKnowNothing() {
        var _ = nodeAccepts(100);

        known = new MemberProgress(NODE, EARLIER, -1);

        assertThat(witnessAccepts(100)).isFalse();
        assertThat(nodeAccepts(100)).isFalse();
    }
}
