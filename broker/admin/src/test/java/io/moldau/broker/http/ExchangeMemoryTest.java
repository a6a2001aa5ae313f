package io.moldau.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.MemoryAccount;
import org.junit.jupiter.api.Test;

class ExchangeMemoryTest {
    private final MemoryAccount account = new MemoryAccount(1 << 30);
    private final ExchangeMemory memory = HttpMemory.of(account).forRequest("client");

    @Test
    void aBodyThatTheResponseRefersToStaysCounted() {
        memory.awaitBody(1 << 20);

        memory.keepBodyForResponse();
        memory.onHandled();

        assertThat(account.usedBytes()).isEqualTo(6 << 20);
    }

    @Test
    void aStreamHoldsOnlyWhatIsLeftOfItsBody() {
        memory.awaitBody(1 << 20);
        memory.require(1 << 20);

        memory.releaseAllButBody(10_000);
        assertThat(account.usedBytes()).isEqualTo(60_000);

        memory.releaseAllButBody(0);
        assertThat(account.usedBytes()).isZero();
    }
}
