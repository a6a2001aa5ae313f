package io.moldau.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VersionedErrorsTest {
    @ParameterizedTest
    @CsvSource({
        "3, KAFKA_STORAGE_ERROR, NOT_LEADER_OR_FOLLOWER",
        "4, KAFKA_STORAGE_ERROR, KAFKA_STORAGE_ERROR",
        "10, TRANSACTION_ABORTABLE, INVALID_TXN_STATE",
        "11, TRANSACTION_ABORTABLE, TRANSACTION_ABORTABLE",
        "11, CONCURRENT_TRANSACTIONS, NOT_ENOUGH_REPLICAS",
        "12, CONCURRENT_TRANSACTIONS, CONCURRENT_TRANSACTIONS"
    })
    void produce(short version, Errors error, Errors expected) {
        var partition =
                new ProduceResponseData.PartitionProduceResponse().setErrorCode(error.code());
        var response = new ProduceResponseData();
        response.responses()
                .add(
                        new ProduceResponseData.TopicProduceResponse()
                                .setPartitionResponses(List.of(partition)));

        VersionedErrors.replaceIn(response, version);

        assertThat(Errors.forCode(partition.errorCode())).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "5, KAFKA_STORAGE_ERROR, NOT_LEADER_OR_FOLLOWER",
        "6, KAFKA_STORAGE_ERROR, KAFKA_STORAGE_ERROR"
    })
    void fetch(short version, Errors error, Errors expected) {
        var partition = new FetchResponseData.PartitionData().setErrorCode(error.code());
        var response = new FetchResponseData();
        response.responses()
                .add(
                        new FetchResponseData.FetchableTopicResponse()
                                .setPartitions(List.of(partition)));

        VersionedErrors.replaceIn(response, version);

        assertThat(Errors.forCode(partition.errorCode())).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "5, STALE_MEMBER_EPOCH, ILLEGAL_GENERATION",
        "6, STALE_MEMBER_EPOCH, STALE_MEMBER_EPOCH",
        "5, GROUP_ID_NOT_FOUND, ILLEGAL_GENERATION",
        "6, GROUP_ID_NOT_FOUND, GROUP_ID_NOT_FOUND",
        "6, PRODUCER_FENCED, INVALID_PRODUCER_EPOCH",
        "4, CONCURRENT_TRANSACTIONS, COORDINATOR_NOT_AVAILABLE",
        "1, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE",
        "0, NONE, NONE"
    })
    void txnOffsetCommit(short version, Errors error, Errors expected) {
        var partition =
                new TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition()
                        .setErrorCode(error.code());
        var response = new TxnOffsetCommitResponseData();
        response.topics()
                .add(
                        new TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic()
                                .setPartitions(List.of(partition)));

        VersionedErrors.replaceIn(response, version);

        assertThat(Errors.forCode(partition.errorCode())).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"6, ''", "7,"})
    void anAbsentProtocolNameIsNullWhereTheVersionAllowsIt(short version, String expected) {
        var response = new JoinGroupResponseData().setProtocolName("");

        VersionedErrors.replaceIn(response, version);

        assertThat(response.protocolName()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 0"})
    void onlyTheFirstOffsetFetchVersionRepeatsAGroupErrorInItsTopics(short version, int topics) {
        var response =
                new OffsetFetchResponseData()
                        .setErrorCode(Errors.NOT_COORDINATOR.code())
                        .setTopics(List.of(new OffsetFetchResponseData.OffsetFetchResponseTopic()));

        VersionedErrors.replaceIn(response, version);

        assertThat(response.topics()).hasSize(topics);
    }
}
