package io.moldau.chaos.fuzz;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageUtil;

/// Generates requests of every API key and version from Kafka's schemas.
final class RandomRequests {
    private final Random random;
    private final List<ApiKeys> keys =
            Arrays.stream(ApiKeys.values()).filter(ApiKeys::hasValidVersion).toList();
    private final RandomMessages messages;

    RandomRequests(Random random) {
        this.random = random;
        this.messages = new RandomMessages(random);
    }

    /// Returns a request without its size prefix.
    byte[] next() {
        var key = keys.get(random.nextInt(keys.size()));
        short version = (short) random.nextInt(key.oldestVersion(), key.latestVersion(true) + 1);
        var header =
                new RequestHeaderData()
                        .setRequestApiKey(key.id)
                        .setRequestApiVersion(version)
                        .setCorrelationId(random.nextInt())
                        .setClientId(messages.text());
        var headerBytes =
                MessageUtil.toByteBufferAccessor(header, key.requestHeaderVersion(version))
                        .buffer();
        var body = messages.next(key.messageType.requestSchemas()[version]);
        return ByteBuffer.allocate(headerBytes.remaining() + body.remaining())
                .put(headerBytes)
                .put(body)
                .array();
    }
}
