package io.moldau.chaos.sim.invariant;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.sim.disk.SimRecords;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ProducerEpoch;
import java.util.List;
import org.junit.jupiter.api.Test;

class UncleanElectionTest {
    @Test
    void findsTheRecordsWithoutAMarkerInALogThatHasNotLoadedItsProducers() {
        var producer = new ProducerEpoch(1000, (short) 2);
        long ownMarker = SimRecords.marker(1000, producer.epoch(), true);
        long otherMarker = SimRecords.marker(1001, producer.epoch(), true);
        var newestFirst = List.of(ownMarker, 4L, otherMarker, 3L, ownMarker, 2L);

        var election = new UncleanElection(ClusterImage.empty(), newestFirst, 1, List.of());

        assertThat(election.recordsAfterLastMarkerOf(producer))
                .containsExactly(4L, otherMarker, 3L);
    }
}
