package io.moldau.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class PythonClientProcessTest {
    @Test
    void theScriptReceivesTheCredentialsAsKafkaParsesThem() {
        var jaas =
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=alice password=\"a\\\"b\";";

        var text = PythonClientProcess.securityOf(Map.of("sasl.jaas.config", jaas));

        assertThat(text.lines()).contains("username=alice", "password=a\"b");
    }
}
