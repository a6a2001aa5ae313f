package io.moldau.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.RequestContext;
import io.moldau.chaos.fuzz.RandomMessages;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Random;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class ResponseEncoderTest {
    private static final int CORRELATION_ID = 0x01020304;
    private static final int MESSAGES_PER_VERSION = 5;
    private static final PooledByteBufAllocator POOL = Frames.pool();

    /// The reference is Kafka's serialization, which writes the header and the body to separate
    /// buffers.
    @ParameterizedTest
    @EnumSource(ApiKeys.class)
    void writesTheBytesThatKafkaWrites(ApiKeys key) {
        if (!key.hasValidVersion()) {
            return; // The API has been removed.
        }
        var random = new RandomMessages(new Random(key.id));
        for (short version : key.allVersions()) {
            for (int i = 0; i < MESSAGES_PER_VERSION; i++) {
                var body = random.next(key.messageType.responseSchemas()[version]);
                var response = key.messageType.newResponse();
                response.read(new ByteBufferAccessor(body), version);

                assertThat(encoded(key, version, response))
                        .as("%s version %s", key, version)
                        .isEqualTo(expected(key, version, response));
            }
        }
    }

    @Test
    void shortensOnlyTheErrorMessagesThatAreTooLong() {
        var name = "x".repeat(Short.MAX_VALUE);
        var response = new DeleteTopicsResponseData();
        response.responses()
                .add(
                        new DeletableTopicResult()
                                .setName(name)
                                .setErrorMessage("The topic '%s' does not exist.".formatted(name)));

        var frame = ByteBuffer.wrap(encoded(ApiKeys.DELETE_TOPICS, (short) 5, response));

        int headerBytes = 2 * Integer.BYTES + 1;
        var read =
                new DeleteTopicsResponseData(
                        new ByteBufferAccessor(frame.position(headerBytes)), (short) 5);
        assertThat(read.responses().find(name).errorMessage())
                .startsWith("The topic 'x")
                .endsWith("x' does not exist.");
    }

    private static byte[] encoded(ApiKeys key, short version, ApiMessage response) {
        var context = new RequestContext(key, version, CORRELATION_ID, "", null);
        var parts = ResponseEncoder.encode(POOL, context, version, response).parts();
        var whole =
                Unpooled.wrappedBuffer(
                        parts.stream()
                                .map(part -> ((ResponsePart.Bytes) part).buffer())
                                .toArray(ByteBuf[]::new));
        var bytes = ByteBufUtil.getBytes(whole);
        whole.release();
        assertThat(POOL.pinnedDirectMemory()).isZero();
        return bytes;
    }

    private static byte[] expected(ApiKeys key, short version, ApiMessage response) {
        var header =
                MessageUtil.toByteBufferAccessor(
                                new ResponseHeaderData().setCorrelationId(CORRELATION_ID),
                                key.responseHeaderVersion(version))
                        .buffer();
        var body = MessageUtil.toByteBufferAccessor(response, version).buffer();
        return Frames.withLength(
                ByteBuffer.allocate(header.remaining() + body.remaining())
                        .put(header)
                        .put(body)
                        .array());
    }
}
