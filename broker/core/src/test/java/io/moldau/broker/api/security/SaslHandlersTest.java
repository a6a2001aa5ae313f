package io.moldau.broker.api.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.FakeConnection;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the responses to SASL requests on a listener without SASL. They match Kafka 4.3.1.
final class SaslHandlersTest {
    /// Raw tokens would follow a v0 handshake, but the handshake fails.
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void offersNoMechanism(int version) {
        // given
        var request = new SaslHandshakeRequestData().setMechanism("PLAIN");
        var context = FakeConnection.context(ApiKeys.SASL_HANDSHAKE, version);

        // when
        var response = new SaslHandshakeHandler().handle(context, request).join();

        // then
        assertThat(response.errorCode()).isEqualTo(Errors.ILLEGAL_SASL_STATE.code());
        assertThat(response.mechanisms()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void rejectsAuthentication(int version) {
        // given
        var context = FakeConnection.context(ApiKeys.SASL_AUTHENTICATE, version);

        // when
        var response =
                new SaslAuthenticateHandler()
                        .handle(context, new SaslAuthenticateRequestData())
                        .join();

        // then
        assertThat(response.errorCode()).isEqualTo(Errors.ILLEGAL_SASL_STATE.code());
        assertThat(response.errorMessage()).contains("PLAINTEXT");
    }
}
