package io.moldau.broker.link.promote;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.batch.TxnEndMarker;
import io.moldau.metadata.link.Cuts;
import io.moldau.proto.link.Cut;
import io.moldau.proto.link.PartitionPromotion;
import io.moldau.proto.link.ProducerMark;
import org.junit.jupiter.api.Test;

class MarkerScanTest {
    private static final long LISTED = 7;
    private static final long RETIRED = 150;
    private static final long UNCHANGED = 8;
    private static final long NEWER = 200;

    /// At the snapshot, the listed producer had epoch 5 and its last change at the time 1,000.
    private static final Cut CUT =
            Cut.newBuilder()
                    .addProducers(
                            ProducerMark.newBuilder()
                                    .setProducerId(LISTED)
                                    .setEpoch(5)
                                    .setTimeMs(1_000))
                    .setNewProducerIdsFrom(100)
                    .setNewProducerIdsTo(200)
                    .build();

    private static TxnEndMarker commit(long producerId, int epoch, long decidedMs) {
        return new TxnEndMarker(producerId, (short) epoch, 0, true, decidedMs);
    }

    private static TxnEndMarker abort(long producerId, int epoch) {
        return new TxnEndMarker(producerId, (short) epoch, 0, false);
    }

    /// Scans a log that has the markers at the offsets from 0 on.
    private static PartitionPromotion scan(TxnEndMarker... markers) {
        var scan = new MarkerScan(Cuts.inclusionIn(CUT), markers.length);
        for (int i = 0; i < markers.length; i++) {
            scan.onMarker(i, markers[i]);
        }
        return scan.plan();
    }

    @Test
    void epochTellsTheTransactionsOfVersion2Apart() {
        var plan = scan(commit(LISTED, 4, 900), commit(LISTED, 5, 1_000), commit(LISTED, 6, 1_000));

        assertThat(plan.getFromOffset()).isEqualTo(2);
    }

    @Test
    void decisionTimeTellsTheTransactionsOfVersion1Apart() {
        var plan = scan(commit(LISTED, 5, 999), commit(LISTED, 5, 1_000), commit(LISTED, 5, 1_001));

        assertThat(plan.getFromOffset()).isEqualTo(2);
    }

    @Test
    void producerThatIsNotListedBelongsToTheCutOnlyIfItCameAndWentBeforeIt() {
        assertThat(Cuts.needsRewind(scan(commit(RETIRED, 32_767, 5_000)))).isFalse();
        assertThat(Cuts.needsRewind(scan(commit(UNCHANGED, 1, 1)))).isTrue();
        assertThat(Cuts.needsRewind(scan(commit(NEWER, 1, 1)))).isTrue();
    }

    @Test
    void abortAfterTheCutRemovesNothing() {
        assertThat(Cuts.needsRewind(scan(abort(LISTED, 6), abort(NEWER, 1)))).isFalse();
    }

    @Test
    void onlyAProducersFirstRemovedMarkerIsWrittenAgain() {
        var plan =
                scan(
                        commit(NEWER, 1, 2_000),
                        commit(LISTED, 5, 1_000),
                        commit(LISTED, 5, 1_001),
                        abort(RETIRED, 1),
                        commit(RETIRED, 2, 500));

        assertThat(plan.getFromOffset()).isZero();
        assertThat(plan.getCommitsList()).containsExactly(CUT.getProducers(0));
    }
}
