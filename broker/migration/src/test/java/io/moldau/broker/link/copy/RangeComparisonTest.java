package io.moldau.broker.link.copy;

import static io.moldau.broker.link.copy.TestBatches.batch;
import static io.moldau.broker.link.copy.TestBatches.concat;
import static io.moldau.broker.link.copy.TestBatches.local;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.batch.TxnEndMarker;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.VerifiedRange;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class RangeComparisonTest {
    private static VerifiedRange compare(ByteBuffer here, ByteBuffer there, boolean isCompacted) {
        return RangeComparison.compare(local(here, List.of()), there, 0, 100, isCompacted);
    }

    @Test
    void acceptsTheSameRecordsInOtherBatches() {
        var range =
                compare(
                        batch(0, 7, "a", "b"),
                        concat(List.of(batch(0, 0, "a"), batch(1, 0, "b"))),
                        false);

        assertThat(range.getDifference()).isEmpty();
        assertThat(range.getToOffset()).isEqualTo(2);
    }

    @Test
    void findsTheFirstDifferentRecord() {
        var range = compare(batch(0, 0, "a", "b", "c"), batch(0, 0, "a", "x", "y"), true);

        assertThat(range.getDifference()).contains("different records");
        assertThat(range.getToOffset()).isEqualTo(1);
    }

    @Test
    void reportsAMissingRecord() {
        var range = compare(batch(1, 0, "b"), batch(0, 0, "a", "b"), false);

        assertThat(range.getDifference()).isEqualTo("only the source has a record");
    }

    @Test
    void countsARecordThatOneSideHasCompacted() {
        var range = compare(batch(1, 0, "b"), batch(0, 0, "a", "b"), true);

        assertThat(range.getDifference()).isEmpty();
        assertThat(range.getCompactedRecords()).isEqualTo(1);
    }

    @Test
    void rejectsAFillerInPlaceOfAVisibleRecord() {
        var filler = new TxnEndMarker(Links.REVERSE_PRODUCER_ID, (short) 0, 0, false).toBatch(5);

        assertThat(compare(batch(0, 0, "a"), filler, true).getDifference()).isNotEmpty();
    }

    @Test
    void detectsCorruptionBehindAnEqualChecksumField() {
        var corrupt = batch(0, 0, "a");
        corrupt.put(corrupt.limit() - 2, (byte) 'x');

        assertThat(compare(corrupt, batch(0, 0, "a"), false).getDifference())
                .contains("local batch is corrupt");
    }
}
