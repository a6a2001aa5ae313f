package io.moldau.cli.dev.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.dev.fault.FaultRules.Progress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class FaultRulesTest {
    private static final RequestFault NONE = new RequestFault.None();
    private static final RequestFault DROP = new RequestFault.DropResponse();
    private static final RequestFault FAIL = new RequestFault.Fail(Errors.NOT_ENOUGH_REPLICAS);

    private final FaultRules rules = new FaultRules();

    private int addForProduce(int count, RequestFault fault) {
        return rules.add(
                new FaultRule(ApiKeys.PRODUCE, Optional.empty(), Optional.empty(), count, fault));
    }

    private RequestFault produce(String clientId, String... topics) {
        return rules.apply(new RequestSummary(ApiKeys.PRODUCE, clientId, List.of(topics)));
    }

    @Test
    void rulesApplyInTheOrderOfTheirCreation() {
        int first = addForProduce(2, FAIL);
        addForProduce(1, DROP);

        assertThat(Stream.generate(() -> produce("client")).limit(4))
                .containsExactly(FAIL, FAIL, DROP, NONE);
        assertThat(rules.progress(first)).isEqualTo(new Progress(2, 0));
    }

    @Test
    void requestMustMatchTheApiTheTopicAndTheClient() {
        rules.add(
                new FaultRule(
                        ApiKeys.PRODUCE, Optional.of("orders"), Optional.of("shop"), 1, DROP));

        assertThat(rules.apply(new RequestSummary(ApiKeys.FETCH, "shop", List.of("orders"))))
                .isEqualTo(NONE);
        assertThat(produce("shop", "payments")).isEqualTo(NONE);
        assertThat(produce("billing", "orders")).isEqualTo(NONE);
        assertThat(produce("shop", "payments", "orders")).isEqualTo(DROP);
    }

    @Test
    void controlClientIsExempt() {
        int id = addForProduce(1, DROP);

        assertThat(produce(FaultRules.EXEMPT_CLIENT_ID)).isEqualTo(NONE);
        assertThat(rules.progress(id)).isEqualTo(new Progress(0, 1));
    }

    @Test
    void pausedNodesAreOmittedOnlyFromTheBrokersOfTheControlClient() {
        var control = new RequestSummary(ApiKeys.METADATA, FaultRules.EXEMPT_CLIENT_ID, List.of());

        rules.setPausedNodes(List.of(2));

        assertThat(rules.apply(control)).isEqualTo(new RequestFault.OmitBrokers(List.of(2)));
        assertThat(rules.apply(new RequestSummary(ApiKeys.METADATA, "shop", List.of())))
                .isEqualTo(NONE);

        rules.setPausedNodes(List.of());

        assertThat(rules.apply(control)).isEqualTo(NONE);
    }

    @Test
    void everyFaultSurvivesEncoding() {
        assertThat(
                        List.of(
                                NONE,
                                DROP,
                                FAIL,
                                new RequestFault.Delay(250),
                                new RequestFault.OmitBrokers(List.of(1, 3))))
                .allSatisfy(
                        fault -> assertThat(RequestFault.decode(fault.encode())).isEqualTo(fault));
    }
}
