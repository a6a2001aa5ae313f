package io.moldau.chaos.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IntendedDifferencesTest {
    @ParameterizedTest
    @CsvSource({
        "API_VERSIONS, api_keys[83], (there), (nothing), '', true",
        "API_VERSIONS, api_keys[1], (there), (nothing), '', false",
        "API_VERSIONS, finalized_features[share.version], (there), (nothing), '', false",
        "END_TXN, error_code, NOT_COORDINATOR, INVALID_TXN_STATE, '', false",
        "SHARE_GROUP_HEARTBEAT, member_epoch, 3, 2, '', true",
        "SHARE_GROUP_HEARTBEAT, member_epoch, 2, 3, '', false",
        "SHARE_GROUP_DESCRIBE, assignment.topic_partitions, [0], [1], (balanced assignment), true",
        "SHARE_GROUP_DESCRIBE, assignment.topic_partitions, [0], [1], '', false",
        "DESCRIBE_SHARE_GROUP_OFFSETS, start_offset, 0, 4, (current offsets), true",
        "DESCRIBE_SHARE_GROUP_OFFSETS, start_offset, 0, 4, '', false",
        "DELETE_GROUPS, results[g].error_code, NONE, GROUP_ID_NOT_FOUND, (unused group g), true",
        "DELETE_GROUPS, results[g].error_code, NONE, GROUP_ID_NOT_FOUND, (unused group h), false",
        "FETCH, high_watermark, -1, 7, '', false"
    })
    void aRuleAppliesOnlyInTheCaseThatItDescribes(
            ApiKeys key,
            String field,
            String kafka,
            String moldau,
            String fact,
            boolean isIntended) {
        var facts = Map.of(fact, "true");
        var difference =
                new ResponseDifference(
                        key,
                        (short) 1,
                        field,
                        kafka,
                        moldau,
                        facts,
                        Map.of(field, kafka),
                        facts,
                        Map.of(field, moldau));

        assertThat(IntendedDifferences.unexplained(List.of(difference)).isEmpty())
                .isEqualTo(isIntended);
    }
}
