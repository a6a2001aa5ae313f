package io.moldau.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.NotSslRecordException;
import org.junit.jupiter.api.Test;

class TlsEventsTest {
    @Test
    void aPlaintextPasswordSentToATlsPortIsNotLogged() {
        var cause = new NotSslRecordException("not an SSL/TLS record: 68756e74657232");

        assertThat(TlsEvents.reason(cause)).isEqualTo("the client does not speak TLS");
    }
}
