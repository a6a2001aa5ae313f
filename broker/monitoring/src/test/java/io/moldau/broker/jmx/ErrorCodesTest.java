package io.moldau.broker.jmx;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class ErrorCodesTest {
    @Test
    void findsTheCodesAtAllLevels() {
        var partition =
                new FetchResponseData.PartitionData()
                        .setErrorCode((short) 6)
                        .setAbortedTransactions(null);
        var topic =
                new FetchResponseData.FetchableTopicResponse()
                        .setPartitions(List.of(partition, partition));
        var codes = new ArrayList<Integer>();

        ErrorCodes.forEach(new FetchResponseData().setResponses(List.of(topic)), codes::add);

        assertThat(codes).containsExactly(0, 6, 6);
    }

    @Test
    void readsTheResponseOfEveryApi() {
        var codes = new HashSet<Integer>();

        ApiKeys.brokerApis().stream()
                .filter(ApiKeys::hasValidVersion)
                .forEach(api -> ErrorCodes.forEach(api.messageType.newResponse(), codes::add));

        assertThat(codes).containsExactly(0);
    }
}
