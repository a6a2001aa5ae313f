package io.moldau.broker.admin.resource;

import static io.moldau.broker.admin.resource.TypedRecordsTest.longField;
import static io.moldau.broker.admin.resource.TypedRecordsTest.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.model.AccessModel.AclEntry;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.testing.StandInRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which schemas a node shows to a user, and what it records of the requests for records.
class RecordAccessTest {
    @TempDir static Path directory;

    private static StandInRegistry registry;
    private static InProcessNodes nodes;
    private static ApiTestClient root;
    private static ApiTestClient guest;

    @BeforeAll
    static void start() throws IOException {
        registry = new StandInRegistry(null);
        var settings = new HashMap<>(TestNodes.SECURED);
        settings.put("schema.registry.url", registry.url());
        settings.put("audit.log.file", directory.resolve("audit.jsonl").toString());
        nodes = TestNodes.withApi(directory, 1, settings);
        root = nodes.api(1).withPassword("root", TestNodes.PASSWORD);
        guest = nodes.api(1).withPassword("guest", TestNodes.PASSWORD);
    }

    @AfterAll
    static void stop() {
        nodes.close();
        registry.close();
    }

    private static void allow(String topic, AclOperation operation) {
        root.call(
                ApiRoutes.CREATE_ACL,
                new AclEntry(
                        "User:guest",
                        "*",
                        operation,
                        AclPermissionType.ALLOW,
                        ResourceType.TOPIC,
                        topic,
                        PatternType.LITERAL));
    }

    private static String post(String path, String json) {
        return guest.send("POST", "/api/v1/topics/" + path, json.replace('\'', '"')).body();
    }

    private static String read(ApiTestClient user, String query) {
        return user.send("GET", "/api/v1/topics/mine/" + query, "").body();
    }

    @Test
    void nodeShowsOnlyTheSchemasOfTopicsThatTheUserMayRead() {
        registry.register("mine-value", 1, record("Own", longField("visible")));
        registry.register("payroll-value", 2, record("Pay", longField("salary")));
        root.createTopic("mine", 1, 1, Map.of());
        allow("mine", AclOperation.ALL);
        post("mine/records", "{'value': {'base64': 'AAAAAAEC'}}");
        post("mine/records", "{'value': {'base64': 'AAAAAAIC'}}");
        post(
                "mine/records",
                "{'value': {'base64': 'Ag=='}, 'headers': [{'key': '__value_schema_id', 'value': {'base64': 'AQAAAAAAAAAAAAAAAAAAAAI='}}]}");

        assertThat(
                        List.of(
                                "records?filter=true",
                                "records?filter=true&valueFormat=avro",
                                "export?valueFormat=avro"))
                .allSatisfy(query ->
                        assertThat(read(guest, query))
                                .contains("visible")
                                .doesNotContain("salary"));
        assertThat(
                        List.of(
                                "'schemaId': 2",
                                "'subject': 'payroll-value'",
                                "'originalBase64': 'AAAAAAIC'"))
                .allSatisfy(schema ->
                        assertThat(
                                        post(
                                                "mine/records",
                                                "{'value': {'text': '{}', 'encoding': {'format': 'avro', %s}}}"
                                                        .formatted(schema)))
                                .contains("INVALID_REQUEST")
                                .doesNotContain("salary"));
        assertThat(read(root, "records?filter=true&valueFormat=avro")).contains("salary");
        allow("payroll", AclOperation.READ);
        assertThat(read(guest, "records?filter=true&valueFormat=avro")).contains("salary");
    }

    @Test
    void exportsProducesAndResendsAreAuditedWithoutTheirData() throws IOException {
        root.createTopic("audited", 1, 1, Map.of());
        allow("audited", AclOperation.ALL);
        var log = new AuditLogReader(directory.resolve("audit.jsonl"), List.of(root));
        log.next();

        post("audited/records", "{'value': {'text': 'secret'}}");
        post("audited/records", "{'value': {'text': 'secret', 'encoding': {'format': 'int32'}}}");
        post("audited/resend", "{'partition': 0, 'offset': '0'}");
        guest.send("GET", "/api/v1/topics/audited/export?format=csv&search=secret", "");
        post("audited/resend", "{'partition': 0, 'offset': '0', 'verbatim': true}");
        guest.send("GET", "/api/v1/topics/audited/export?format=csv&committedOnly=true", "");

        assertThat(log.next("request", "principal", "result", "name", "details"))
                .containsExactly(
                        "ProduceRecord User:guest SUCCESS audited {partition:0,offset:0}",
                        "ProduceRecord User:guest FAILED audited",
                        "ResendRecord User:guest SUCCESS audited {fromPartition:0,fromOffset:0,partition:0,offset:1,toTopic:audited}",
                        "ExportRecords User:guest SUCCESS audited {format:csv,records:2,filtered:true}",
                        "ResendRecord User:guest SUCCESS audited {fromPartition:0,fromOffset:0,verbatim:true,partition:0,offset:2,toTopic:audited}",
                        "ExportRecords User:guest SUCCESS audited {format:csv,records:3,filtered:false,committedOnly:true}");
    }
}
