package io.moldau.quorum.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.HostPort;
import io.moldau.quorum.common.QuorumMember;
import io.moldau.quorum.ratis.QuorumIdentity;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ProgressQueryTest {
    private static List<QuorumMember> members(int firstId, int lastId) {
        return IntStream.rangeClosed(firstId, lastId)
                .mapToObj(
                        id -> new QuorumMember(id, new Uuid(1, id), new HostPort("127.0.0.1", id)))
                .toList();
    }

    /// The nodes 1 to 3 are voters, and a node's port is its id.
    private static List<Integer> askedBy(int id, int nodes) {
        var identity =
                new QuorumIdentity(
                        new Uuid(1, id),
                        "c",
                        id,
                        members(1, 3),
                        members(4, nodes),
                        OptionalLong.empty());
        return ProgressQuery.addressesFor(identity).stream().map(HostPort::port).toList();
    }

    @Test
    void aVoterAsksAllOtherMembers() {
        assertThat(askedBy(2, 100)).hasSize(99).doesNotHaveDuplicates().doesNotContain(2);
    }

    @Test
    void anObserverAsksTheVotersAndTheNextEightObservers() {
        assertThat(askedBy(97, 100)).containsExactly(1, 2, 3, 98, 99, 100, 4, 5, 6, 7, 8);
        assertThat(askedBy(5, 6)).containsExactly(1, 2, 3, 6, 4);
    }
}
