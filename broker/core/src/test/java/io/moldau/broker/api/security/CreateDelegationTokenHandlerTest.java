package io.moldau.broker.api.security;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;

class CreateDelegationTokenHandlerTest {
    private static final KafkaPrincipal ANN = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "ann");

    @Test
    void anOwnerWithoutATypeIsAUser() {
        var request = new CreateDelegationTokenRequestData().setOwnerPrincipalName("bob");

        var owner = CreateDelegationTokenHandler.owner(request.setOwnerPrincipalType(null), ANN);

        assertThat(owner).hasToString("User:bob");
    }
}
