package io.moldau.broker.audit;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class RedactedConfigsTest {
    @Test
    void changeWithAnUnknownResultShowsNoUnvalidatedText() {
        var event = AuditEvent.of("TOPIC", "orders", Errors.REQUEST_TIMED_OUT);
        var configs = new RedactedConfigs(ConfigResource.Type.TOPIC, event.result());
        configs.add("retention.ms", OpType.SET, "hunter2");
        configs.add("hunter2", OpType.SET, "1");

        assertThat(configs.addTo(event).entries())
                .hasToString("{retention.ms=[hidden], [hidden]=[hidden]}");
    }
}
