package io.moldau.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.moldau.broker.api.AllTopicsResponse;
import io.moldau.broker.api.EncodedTopics;
import java.util.List;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ThrottleTimeTest {
    @Test
    void isSetInAResponseWithEncodedTopics() {
        short version = 12;
        var topics = new EncodedTopics(List.of(), version, _ -> new MetadataResponseTopic(), null);
        var response = new AllTopicsResponse(topics, version);

        ThrottleTime.set(response, 7);

        assertThat(response.throttleTimeMs()).isEqualTo(7);
    }

    /// Old versions, and some responses in all versions, have no throttle time field.
    @ParameterizedTest
    @EnumSource(ApiKeys.class)
    void everyResponseIsSerializableAfterSettingTheThrottleTime(ApiKeys key) {
        for (short version = key.messageType.lowestSupportedVersion();
                version <= key.messageType.highestSupportedVersion(true);
                version++) {
            var response = key.messageType.newResponse();
            short tried = version;

            ThrottleTime.set(response, 100);

            assertThatCode(() ->
                            response.addSize(
                                    new MessageSizeAccumulator(),
                                    new ObjectSerializationCache(),
                                    tried))
                    .as("version %s", tried)
                    .doesNotThrowAnyException();
        }
    }
}
