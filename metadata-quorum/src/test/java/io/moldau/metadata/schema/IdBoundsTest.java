package io.moldau.metadata.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.proto.registry.Schema;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// No ID gets a second schema when [IdRanges] or [DeletedIds] reaches a limit.
class IdBoundsTest {
    @Test
    void theLastRangeIsUsedUpAndNoOther() {
        var others = IntStream.range(0, IdRanges.COUNT).filter(each -> each != 9).boxed().toList();
        var ranges = IdRanges.NONE.avoiding(others, 1);

        int count = 0;
        for (; IdRanges.containing(ranges.next()).contains(9); count++) {
            ranges = ranges.advanced(1);
        }

        assertThat(count).isGreaterThan(IdRanges.SIZE / 2);
        assertThat(ranges.next()).isGreaterThan(Integer.MAX_VALUE);
    }

    @Test
    void anIdWhoseSchemaWasForgottenAcceptsNone() {
        var schema = StoredSchema.of(Schema.getDefaultInstance());
        var deleted = DeletedIds.NONE;
        int lastId = DeletedIds.DIGESTS_MAX + 1;

        for (int id = 1; id <= lastId; id++) {
            deleted = deleted.plus(id, schema.digest());
        }

        assertThat(deleted.digests()).hasSize(DeletedIds.DIGESTS_MAX);
        assertThat(IntStream.of(1, 2, lastId + 1).mapToObj(schema::withId).map(deleted::hadOther))
                .containsExactly(true, false, false);
        assertThat(DeletedIds.NONE.plus(deleted.toProto())).isEqualTo(deleted);
    }
}
