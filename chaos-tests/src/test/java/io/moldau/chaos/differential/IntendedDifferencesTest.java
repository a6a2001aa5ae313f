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
        "DELETE_GROUPS, results[g].error_code, NONE, GROUP_ID_NOT_FOUND, '', false",
        "HEARTBEAT, error_code, REBALANCE_IN_PROGRESS, NONE, (mixed group), true",
        "HEARTBEAT, error_code, REBALANCE_IN_PROGRESS, NONE, '', false",
        "FETCH, error_code, FENCED_LEADER_EPOCH, NOT_LEADER_OR_FOLLOWER, (also NOT_LEADER_OR_FOLLOWER), true",
        "FETCH, error_code, FENCED_LEADER_EPOCH, NOT_LEADER_OR_FOLLOWER, '', false",
        "OFFSET_COMMIT, error_code, NONE, STALE_MEMBER_EPOCH, (streams group), false",
        "STREAMS_GROUP_HEARTBEAT, error_code, NONE, STREAMS_INVALID_TOPOLOGY, topology.epoch, false",
        "OFFSET_COMMIT, error_code, ILLEGAL_GENERATION, NONE, (generation before a downgrade), true",
        "OFFSET_COMMIT, error_code, ILLEGAL_GENERATION, NONE, '', false",
        "STREAMS_GROUP_HEARTBEAT, member_epoch, 4, 3, (second revocation), true",
        "STREAMS_GROUP_HEARTBEAT, member_epoch, 5, 3, (second revocation), false",
        "STREAMS_GROUP_HEARTBEAT, member_epoch, 4, 3, '', false",
        "STREAMS_GROUP_DESCRIBE, state_changelog_topics[c].partitions, 0, 2, (new streams group), true",
        "STREAMS_GROUP_DESCRIBE, state_changelog_topics[c].partitions, 1, 2, (new streams group), false",
        "STREAMS_GROUP_DESCRIBE, state_changelog_topics[c].partitions, 0, 2, '', false",
        "STREAMS_GROUP_HEARTBEAT, (not created again), true, (nothing), '', true",
        "STREAMS_GROUP_HEARTBEAT, (not created again), (nothing), true, '', false",
        "STREAMS_GROUP_HEARTBEAT, member_epoch, 2, 3, (not created again), false",
        "FETCH, high_watermark, -1, 7, '', false",
        "DESCRIBE_LOG_DIRS, partitions[0].partition_size, 300, 334, '', true",
        "DESCRIBE_LOG_DIRS, partitions[0].partition_size, 300, 330, '', false",
        "DESCRIBE_LOG_DIRS, partitions[0].partition_size, 334, 300, '', false",
        "DESCRIBE_CONFIGS, results[4/1].configs[a].value, 1, 2, '', true",
        "DESCRIBE_CONFIGS, results[4/1].configs[a].error_code, NONE, INVALID_CONFIG, '', false"
    })
    void aRuleAppliesOnlyInTheCaseThatItDescribes(
            ApiKeys key,
            String field,
            String kafka,
            String moldau,
            String fact,
            boolean isIntended) {
        var facts = Map.of(fact, "true");

        assertThat(isExplained(key, 1, field, kafka, moldau, facts)).isEqualTo(isIntended);
    }

    @ParameterizedTest
    @CsvSource({
        "0:2 1:2 2:2, 0:2 1:2, true",
        "0:2 1:2 2:2, 0:2, false",
        "0:2 1:2 2:2, 0:2 2:2, false",
        "0:2, 0:2 1:2 2:2, false",
        "0:1 1:1 2:1, 0:1 1:1, false",
        "0:4 1:4, 0:4, true",
        "0:5, 0:5 1:5, false"
    })
    void aRedeliveryMustFollowItsLimits(String kafka, String moldau, boolean isIntended) {
        var field = "partitions[0].acquired_records";
        var request =
                Map.of("max_records", "2", "share_acquire_mode", "1", "(delivery limit)", "5");

        assertThat(isExplained(ApiKeys.SHARE_FETCH, 2, field, kafka, moldau, request))
                .isEqualTo(isIntended);
    }

    @ParameterizedTest
    @CsvSource({"[0:3], [4:1], true", "[0:2], [4:1], false", "[0:3], [1:3], false"})
    void onlyKafkaMayExceedALoweredDeliveryLimit(String kafka, String moldau, boolean isIntended) {
        var field = "responses[a].partitions[0].acquired_records";
        var request = Map.of("max_records", "2", "(delivery limit)", "2");

        assertThat(isExplained(ApiKeys.SHARE_FETCH, 1, field, kafka, moldau, request))
                .isEqualTo(isIntended);
    }

    @ParameterizedTest
    @CsvSource({
        "100, COMMIT, records, 22 bytes of a batch, 5 bytes of a batch, true",
        "100, ABORT, records, 22 bytes of a batch, 5 bytes of a batch, false",
        "1000, COMMIT, records[1], offsets 2 to 2, (nothing), true",
        "1000, COMMIT, records[1], (nothing), offsets 2 to 2, false",
        "1048576, COMMIT, records[1], offsets 2 to 2, (nothing), false"
    })
    void onlyACommitMarkerMayShortenALimitedFetch(
            String limit,
            String marker,
            String field,
            String kafka,
            String moldau,
            boolean isIntended) {
        var request = Map.of("max_bytes", limit);
        var response =
                Map.of("partitions[0].records[0]", "offsets 1 to 1: 1 %s=6".formatted(marker));
        var difference =
                new ResponseDifference(
                        ApiKeys.FETCH,
                        (short) 12,
                        "partitions[0]." + field,
                        kafka,
                        moldau,
                        request,
                        response,
                        request,
                        response);

        assertThat(IntendedDifferences.unexplained(List.of(difference)).isEmpty())
                .isEqualTo(isIntended);
    }

    private static boolean isExplained(
            ApiKeys key,
            int version,
            String field,
            String kafka,
            String moldau,
            Map<String, String> request) {
        var difference =
                new ResponseDifference(
                        key,
                        (short) version,
                        field,
                        kafka,
                        moldau,
                        request,
                        response(field, kafka),
                        request,
                        response(field, moldau));
        return IntendedDifferences.unexplained(List.of(difference)).isEmpty();
    }

    private static Map<String, String> response(String field, String value) {
        return value.equals("(nothing)") ? Map.of() : Map.of(field, value);
    }
}
