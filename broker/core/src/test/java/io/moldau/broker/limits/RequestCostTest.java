package io.moldau.broker.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.junit.jupiter.api.Test;

class RequestCostTest {
    private static final List<Integer> REPEATED = Collections.nCopies(100, 0);

    @Test
    void repeatedPartitionsOfOffsetFetchAreCounted() {
        var topic = new OffsetFetchRequestTopics().setName("t").setPartitionIndexes(REPEATED);
        var group = new OffsetFetchRequestGroup().setGroupId("a").setTopics(List.of(topic, topic));
        var legacy = new OffsetFetchRequestTopic().setName("t").setPartitionIndexes(REPEATED);

        assertThat(RequestCost.repetitions(new OffsetFetchRequestData().setGroups(List.of(group))))
                .isEqualTo(199);
        assertThat(RequestCost.repetitions(new OffsetFetchRequestData().setTopics(List.of(legacy))))
                .isEqualTo(99);
    }

    @Test
    void theSamePartitionInDifferentGroupsIsNotARepetition() {
        var topic = new OffsetFetchRequestTopics().setName("t").setPartitionIndexes(List.of(0));
        var groups =
                Stream.of("a", "b")
                        .map(id ->
                                new OffsetFetchRequestGroup()
                                        .setGroupId(id)
                                        .setTopics(List.of(topic)))
                        .toList();

        assertThat(RequestCost.repetitions(new OffsetFetchRequestData().setGroups(groups)))
                .isZero();
    }

    @Test
    void eachTransactionMarkerIsAResource() {
        var topic = new WritableTxnMarkerTopic().setName("t").setPartitionIndexes(REPEATED);
        var marker = new WritableTxnMarker().setTopics(List.of(topic));

        assertThat(
                        RequestCost.resources(
                                new WriteTxnMarkersRequestData().setMarkers(List.of(marker))))
                .isEqualTo(100);
    }

    @Test
    void aTopicNameCountsOnceForEachPartition() {
        var topic = new TopicRequest().setName("t".repeat(1000)).setPartitionIndexes(REPEATED);
        var request = new DescribeProducersRequestData();
        request.topics().add(topic);

        assertThat(RequestCost.topicNameBytes(request)).isEqualTo(100_000);
    }
}
