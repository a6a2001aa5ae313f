package io.moldau.broker.api.config;

import static io.moldau.broker.api.HandlerFixture.call;

import io.moldau.broker.api.AdminPolicies;
import io.moldau.broker.api.HandlerFixture;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;

/// A node with a static configuration, and helpers that alter and describe configs.
abstract class ConfigHandlersTestBase {
    static final int DESCRIBE_VERSION = 4;
    static final ConfigResource T = new ConfigResource(ConfigResource.Type.TOPIC, "t");
    static final ConfigResource NODE = new ConfigResource(ConfigResource.Type.BROKER, "1");
    static final ConfigResource ALL_NODES = new ConfigResource(ConfigResource.Type.BROKER, "");

    final HandlerFixture fixture = new HandlerFixture("log.retention.hours", "24");
    final FakeLogLevels levels = new FakeLogLevels();

    ConfigAdminManager configManager() {
        return new ConfigAdminManager(
                HandlerFixture.NODE,
                fixture.metadata,
                fixture::config,
                levels,
                _ -> Optional.empty(),
                AdminPolicies.NONE);
    }

    DescribeConfigsHandler describeConfigs() {
        return new DescribeConfigsHandler(
                HandlerFixture.NODE, fixture.metadata, fixture::config, levels, List::of);
    }

    AlterConfigsResourceResponse set(ConfigResource resource, String name, String value) {
        return alter(resource, step(OpType.SET, name, value));
    }

    AlterConfigsResourceResponse alter(ConfigResource resource, AlterableConfig... steps) {
        return call(
                        new IncrementalAlterConfigsHandler(configManager()),
                        1,
                        request(resource, steps))
                .responses()
                .getFirst();
    }

    static IncrementalAlterConfigsRequestData request(
            ConfigResource resource, AlterableConfig... steps) {
        var requested =
                new AlterConfigsResource()
                        .setResourceType(resource.type().id())
                        .setResourceName(resource.name());
        Arrays.stream(steps).forEach(requested.configs()::add);
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(requested);
        return request;
    }

    static AlterableConfig step(OpType op, String name, String value) {
        return new AlterableConfig().setConfigOperation(op.id()).setName(name).setValue(value);
    }

    DescribeConfigsResult describe(ConfigResource resource) {
        var request =
                new DescribeConfigsRequestData()
                        .setIncludeDocumentation(true)
                        .setIncludeSynonyms(true)
                        .setResources(List.of(resource(resource)));
        return call(describeConfigs(), DESCRIBE_VERSION, request).results().getFirst();
    }

    static DescribeConfigsResource resource(ConfigResource resource) {
        return new DescribeConfigsResource()
                .setResourceType(resource.type().id())
                .setResourceName(resource.name())
                .setConfigurationKeys(null);
    }

    static DescribeConfigsResourceResult entry(DescribeConfigsResult result, String name) {
        return result.configs().stream()
                .filter(entry -> entry.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /// The root logger and one child.
    static final class FakeLogLevels implements LogLevels {
        private final Map<String, String> levels =
                new HashMap<>(Map.of("root", "INFO", "io.moldau.log", "INFO"));

        @Override
        public Map<String, String> levels() {
            return Map.copyOf(levels);
        }

        @Override
        public void set(String logger, Optional<String> level) {
            levels.put(logger, level.orElse("INFO"));
        }
    }
}
