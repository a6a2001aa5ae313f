package io.moldau.broker.objectstore.s3;

import java.net.URI;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.client.config.SdkAdvancedClientOption;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;

/// Sets every option for which a client of the SDK would otherwise consult the process's
/// environment. Its defaults for the region and the defaults mode call the instance metadata
// service.
final class SdkClients {
    private SdkClients() {}

    /// The client makes one attempt of each request.
    static <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> B configure(
            B builder, URI endpoint, String region, HttpTransport http) {
        return builder.region(Region.of(region))
                .endpointOverride(endpoint)
                .fipsEnabled(false)
                .dualstackEnabled(false)
                .defaultsMode(DefaultsMode.LEGACY)
                .httpClient(new SdkTransport(http))
                .overrideConfiguration(options ->
                        options.defaultProfileFile(ProfileFile.aggregator().build())
                                .retryStrategy(AwsRetryStrategy.doNotRetry())
                                .putAdvancedOption(
                                        SdkAdvancedClientOption.USER_AGENT_PREFIX, "moldau"));
    }
}
