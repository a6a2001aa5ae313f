package io.moldau.broker.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.FakeConnection;
import io.moldau.broker.api.HandlerFixture;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.telemetry.ClientTelemetry;
import io.moldau.env.Clock;
import io.moldau.env.MemoryAccount;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ApiVersionsHandlerTest {
    private static final String CLUSTER = "Uc1GSDZhTL-2Gnwcwx1w2g";
    private static final int NODE = 3;

    private final ApiVersionsHandler handler =
            new ApiVersionsHandler(
                    List.of(
                            new StubHandler(ApiKeys.METADATA, (short) 0, (short) 13),
                            new StubHandler(ApiKeys.FETCH, (short) 4, (short) 17),
                            new StubHandler(ApiKeys.PRODUCE, (short) 3, (short) 13)),
                    ApiVersionsHandlerTest::features,
                    () -> CLUSTER,
                    NODE);

    private static BrokerFeatures features() {
        var supported = new TreeMap<String, BrokerFeatures.Range>();
        supported.put("group.version", new BrokerFeatures.Range((short) 0, (short) 1));
        supported.put("metadata.version", new BrokerFeatures.Range((short) 7, (short) 33));
        var finalized = new TreeMap<String, Short>();
        finalized.put("metadata.version", (short) 33);
        return new BrokerFeatures(supported, finalized, 12);
    }

    private static ApiVersionsRequestData request() {
        return new ApiVersionsRequestData()
                .setClientSoftwareName("apache-kafka-java")
                .setClientSoftwareVersion("4.4.0");
    }

    private ApiVersionsResponseData send(int version, ApiVersionsRequestData request) {
        return handler.handle(FakeConnection.context(ApiKeys.API_VERSIONS, version), request)
                .join();
    }

    private static String ranges(ApiVersionsResponseData response) {
        return response.apiKeys().stream()
                .map(api -> "%s:%s-%s".formatted(api.apiKey(), api.minVersion(), api.maxVersion()))
                .sorted()
                .toList()
                .toString();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5})
    void returnsTheVersionRangesOfItsHandlersAtEveryVersion(int version) {
        // when
        var response = send(version, request());

        // then
        assertThat(response.errorCode()).isEqualTo(Errors.NONE.code());
        assertThat(ranges(response)).isEqualTo("[0:0-13, 18:0-5, 1:4-17, 3:0-13]");
    }

    @ParameterizedTest
    @CsvSource({
        "2, []",
        "3, [metadata.version]",
        "4, '[group.version, metadata.version]'",
        "5, '[group.version, metadata.version]'"
    })
    void omitsFeaturesThatOlderVersionsCannotRepresent(int version, String names) {
        // when
        var response = send(version, request());

        // then
        assertThat(response.supportedFeatures().stream().map(f -> f.name()).sorted().toList())
                .hasToString(names);
    }

    @Test
    void returnsTheFinalizedFeatures() {
        // when
        var response = send(4, request());

        // then
        assertThat(response.finalizedFeaturesEpoch()).isEqualTo(12);
        assertThat(response.finalizedFeatures()).hasSize(1);
        assertThat(response.finalizedFeatures().find("metadata.version").maxVersionLevel())
                .isEqualTo((short) 33);
    }

    /// If the telemetry APIs are advertised, clients send the request and log a line about it.
    @Test
    void advertisesTelemetryOnlyWhileThereIsASubscription() {
        // given
        var telemetry = new ClientTelemetry(Clock.system(), 1, MemoryAccount.unlimited());
        var withTelemetry =
                new ApiVersionsHandler(
                        List.of(new GetTelemetrySubscriptionsHandler(telemetry)),
                        ApiVersionsHandlerTest::features,
                        () -> CLUSTER,
                        NODE);
        var context = FakeConnection.context(ApiKeys.API_VERSIONS, 3);
        var before = withTelemetry.handle(context, request()).join();
        var fixture = new HandlerFixture();
        fixture.store
                .submit(
                        new AlterConfigs(
                                new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "m"),
                                List.of(ConfigChange.set("metrics", "*")),
                                false))
                .join();

        // when
        telemetry.start(fixture.image());

        // then
        assertThat(ranges(before)).isEqualTo("[18:0-5]");
        assertThat(ranges(withTelemetry.handle(context, request()).join()))
                .isEqualTo("[18:0-5, 71:0-0]");
    }

    @ParameterizedTest
    @CsvSource({"' bad', 1", "'', 1", "good, ''", "good, -1", "go/od, 1", "good-, 1"})
    void rejectsAnInvalidSoftwareNameOrVersion(String name, String version) {
        // given
        var request =
                new ApiVersionsRequestData()
                        .setClientSoftwareName(name)
                        .setClientSoftwareVersion(version);

        // when
        var response = send(3, request);

        // then
        assertThat(response.errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
        assertThat(response.apiKeys()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {
                "-, -1, NONE",
                "Uc1GSDZhTL-2Gnwcwx1w2g, 3, NONE",
                "Uc1GSDZhTL-2Gnwcwx1w2g, -1, INVALID_REQUEST",
                "-, 4, INVALID_REQUEST",
                "another, 3, REBOOTSTRAP_REQUIRED",
                "Uc1GSDZhTL-2Gnwcwx1w2g, 4, REBOOTSTRAP_REQUIRED"
            })
    void requiresRebootstrapForAnotherClusterOrNode(String clusterId, int nodeId, Errors error) {
        // when
        var response = send(5, request().setClusterId(clusterId).setNodeId(nodeId));

        // then
        assertThat(response.errorCode()).isEqualTo(error.code());
    }

    /// A stub handler with the given version range.
    private record StubHandler(ApiKeys key, short minVersion, short maxVersion)
            implements RequestHandler<ApiMessage, ApiMessage> {
        @Override
        public CompletableFuture<ApiMessage> handle(RequestContext context, ApiMessage request) {
            return CompletableFuture.completedFuture(key.messageType.newResponse());
        }

        @Override
        public ApiMessage errorResponse(ApiMessage request, Errors error, String message) {
            return key.messageType.newResponse();
        }
    }
}
