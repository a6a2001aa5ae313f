package io.moldau.broker.objectstore.s3;

import io.moldau.env.FailureCauses;
import io.moldau.env.HttpUrl;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.endpoints.Endpoint;
import software.amazon.awssdk.profiles.ProfileProperty;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.endpoints.S3EndpointProvider;
import software.amazon.awssdk.services.sts.endpoints.StsEndpointProvider;

/// Determines the region of a bucket, and the addresses of its server and of STS.
final class Endpoints {
    private final S3Settings settings;
    private final AwsEnvironment environment;
    private final boolean takesEnvironment;
    private final Optional<URI> configured;
    private final String region;

    /// @param takesEnvironment whether the environment's endpoints are meant for this store
    Endpoints(S3Settings settings, AwsEnvironment environment, boolean takesEnvironment) {
        this.settings = settings;
        this.environment = environment;
        this.takesEnvironment = takesEnvironment;
        configured =
                settings.value("endpoint")
                        .or(() -> ofService("s3"))
                        .or(this::common)
                        .map(NamedValue::endpoint);
        var named =
                settings.value("region")
                        .or(() -> environment.variable("AWS_REGION"))
                        .or(() -> environment.value("AWS_DEFAULT_REGION", ProfileProperty.REGION))
                        .orElse(new NamedValue(settings.name("region"), "us-east-1"));
        region = named.text();
        if (!region.matches("\\p{Alnum}+([-_]\\p{Alnum}+)*")
                || (region.contains("_") && configured.isEmpty())) {
            throw named.invalid("must be a name such as eu-central-1, not " + region);
        }
    }

    String region() {
        return region;
    }

    /// Returns the endpoint, or empty if it is Amazon's.
    Optional<URI> otherVendor() {
        return configured.filter(
                url -> !HttpUrl.of(url).host().matches(".*\\.amazonaws\\.com(\\.cn)?"));
    }

    URI s3() {
        return configured.orElseGet(() ->
                amazon(() ->
                        S3EndpointProvider.defaultProvider()
                                .resolveEndpoint(options ->
                                        options.region(Region.of(region))
                                                .useFips(usesFips())
                                                .useDualStack(usesDualStack()))));
    }

    URI bucketUrl(String bucket) {
        var endpoint = s3();
        // A wildcard certificate does not match a name with a dot.
        boolean isHostLabel = bucket.matches("[a-z0-9-]+");
        if (settings.flag("path.style.access").orElse(configured.isPresent() || !isHostLabel)) {
            return URI.create(endpoint + "/" + bucket);
        }
        var host = HttpUrl.of(endpoint).host();
        if (host.matches("[\\d.]+|\\[.*|.*_.*")
                || !bucket.matches("[a-z0-9]+((-+|\\.)[a-z0-9]+)*")) {
            throw settings.invalid(
                    "path.style.access",
                    "must be true, because %s.%s is not a host name".formatted(bucket, host));
        }
        return URI.create(endpoint.getScheme() + "://" + bucket + "." + endpoint.getRawAuthority());
    }

    /// A token for another vendor's server is not sent to Amazon.
    URI sts() {
        boolean hasOwnServer = settings.value("endpoint").isPresent() && otherVendor().isPresent();
        return settings.value("sts.endpoint")
                .or(() -> ofService("sts"))
                .or(() -> hasOwnServer ? Optional.empty() : common())
                .map(NamedValue::endpoint)
                .or(this::otherVendor)
                .orElseGet(() ->
                        amazon(() ->
                                StsEndpointProvider.defaultProvider()
                                        .resolveEndpoint(options ->
                                                options.region(Region.of(region))
                                                        .useFips(usesFips())
                                                        .useDualStack(usesDualStack()))));
    }

    private Optional<NamedValue> ofService(String service) {
        return takesEnvironment ? environment.serviceEndpoint(service) : Optional.empty();
    }

    private Optional<NamedValue> common() {
        return takesEnvironment ? environment.commonEndpoint() : Optional.empty();
    }

    private boolean usesFips() {
        return environment.isTrue("AWS_USE_FIPS_ENDPOINT", ProfileProperty.USE_FIPS_ENDPOINT);
    }

    private boolean usesDualStack() {
        return environment.isTrue(
                "AWS_USE_DUALSTACK_ENDPOINT", ProfileProperty.USE_DUALSTACK_ENDPOINT);
    }

    private URI amazon(Supplier<CompletableFuture<Endpoint>> rules) {
        try {
            return rules.get().join().endpointUrl().toUri();
        } catch (SdkException | CompletionException e) {
            throw settings.invalid(
                    "endpoint",
                    "must be set, because Amazon has no such endpoint in %s: %s"
                            .formatted(region, FailureCauses.rootCause(e).getMessage()));
        }
    }
}
