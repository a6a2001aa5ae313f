package io.moldau.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The payloads are literal bytes, because released commands send them.
class EnvelopePayloadTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            textBlock =
                    """
                    page,                           c207012f,       PageRequest,
                    describe the balancer,          fa0500,         BalancerRequest, DESCRIBE
                    change the balancer,            820600,         BalancerRequest, ALTER
                    describe impairments,           8a0600,         BalancerRequest, DESCRIBE
                    describe a link,                0a01611200,     LinkRequest,     DESCRIBE
                    delete a link,                  0a01612a00,     LinkRequest,     ALTER
                    change and page,                820600c207012f, PageRequest,
                    change and empty page,          820600c20700,   BalancerRequest, ALTER
                    describe links and change,      1200820600,     BalancerRequest, ALTER
                    describe and then delete links, 12002a00,       LinkRequest,     ALTER
                    list backups,                   900800,         BackupCall,      DESCRIBE
                    create a backup,                aa0800,         BackupCall,      ALTER
                    list and then create backups,   900800aa0800,   BackupCall,      ALTER
                    unknown type,                   c20c00,         LinkRequest,     ALTER
                    empty,                          '',             LinkRequest,     ALTER
                    truncated,                      1205,           ,                ALTER
                    malformed change,               1200820601ff,   ,                ALTER
                    """)
    void payloadHasOneTypeAndRequiresItsPermission(
            String name, String hex, String type, AclOperation operation) {
        var bytes = ByteBuffer.wrap(HexFormat.of().parseHex(hex));

        var payload = EnvelopePayload.of(new EnvelopeRequestData().setRequestData(bytes));

        var request = payload.request();
        assertThat(request == null ? null : request.getClass().getSimpleName())
                .as(name)
                .isEqualTo(type);
        assertThat(payload.operation()).isEqualTo(operation);
        assertThat(bytes.position()).isZero();
    }
}
