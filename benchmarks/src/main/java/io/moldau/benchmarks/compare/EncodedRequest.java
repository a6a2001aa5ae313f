package io.moldau.benchmarks.compare;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/// A request that is encoded once and sent many times, so that a heavy load costs its client little
/// CPU time.
final class EncodedRequest {
    private static final int PRODUCE_VERSION = 9;
    private static final int FETCH_VERSION = 12;

    /// About the size of an event in JSON.
    private static final int RECORD_BYTES = 200;

    private final RequestHeader header;
    private final byte[] frame;

    EncodedRequest(ApiMessage data, int version) {
        header = new RequestHeader(ApiKeys.forId(data.apiKey()), (short) version, "heavy-load", 1);
        var body =
                RequestUtils.serialize(
                        header.data(), header.headerVersion(), data, (short) version);
        int length = body.remaining();
        frame = ByteBuffer.allocate(Integer.BYTES + length).putInt(length).put(body).array();
    }

    /// Returns a request with `acks=all` and one batch of distinct records of 200 B.
    static EncodedRequest produce(String topic, int partition, int records, CompressionType codec) {
        long nowMs = System.currentTimeMillis();
        var batch =
                MemoryRecords.withRecords(
                        Compression.of(codec).build(),
                        Stream.of(RecordSender.values(RECORD_BYTES, records))
                                .map(value -> new SimpleRecord(nowMs, value))
                                .toArray(SimpleRecord[]::new));
        var data =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(Clients.TIMEOUT_S * 1000);
        var partitionData = new PartitionProduceData().setIndex(partition).setRecords(batch);
        data.topicData()
                .add(
                        new TopicProduceData()
                                .setName(topic)
                                .setPartitionData(List.of(partitionData)));
        return new EncodedRequest(data, PRODUCE_VERSION);
    }

    /// Returns a request for the first partitions of a topic, with the Java consumer's defaults.
    static EncodedRequest fetch(String topic, int partitions, long offset) {
        var positions =
                IntStream.range(0, partitions)
                        .mapToObj(partition ->
                                new FetchPartition()
                                        .setPartition(partition)
                                        .setFetchOffset(offset)
                                        .setPartitionMaxBytes(1 << 20))
                        .toList();
        var data =
                new FetchRequestData()
                        .setMaxWaitMs(500)
                        .setMinBytes(1)
                        .setMaxBytes(50 << 20)
                        .setTopics(
                                List.of(new FetchTopic().setTopic(topic).setPartitions(positions)));
        return new EncodedRequest(data, FETCH_VERSION);
    }

    int sizeBytes() {
        return frame.length;
    }

    void writeTo(OutputStream out, int offset, int length) throws IOException {
        out.write(frame, offset, length);
    }

    AbstractResponse parseResponse(byte[] bytes) {
        return AbstractResponse.parseResponse(ByteBuffer.wrap(bytes), header);
    }
}
