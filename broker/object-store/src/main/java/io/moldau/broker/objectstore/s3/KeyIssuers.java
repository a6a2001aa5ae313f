package io.moldau.broker.objectstore.s3;

import io.moldau.broker.objectstore.deadline.BlockingCalls;
import io.moldau.env.FailureCauses;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.model.Credentials;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/// Obtains temporary keys with the SDK, within the store's deadline. A failure has no cause and
/// does not quote the SDK's message, which can contain a part of the response. Thread-safe.
final class KeyIssuers implements AutoCloseable {
    private static final Set<String> TEMPORARY_CODES =
            Set.of("IDPCommunicationError", "Throttling");

    /// The Security Token Service that issues the keys of roles.
    ///
    /// @param setting the name of the setting for `endpoint`
    record Sts(URI endpoint, String region, String setting) {}

    private final Sts service;
    private final int timeoutMs;
    private final HttpTransport http;
    private final BlockingCalls calls;

    KeyIssuers(Sts service, int timeoutMs, HttpTransport http) {
        this.service = service;
        this.timeoutMs = timeoutMs;
        this.http = http;
        this.calls = new BlockingCalls("store-credentials", timeoutMs);
    }

    AwsCredentials exchangeToken(Role role, String token, Path file) throws CredentialsException {
        return callSts(
                AnonymousCredentialsProvider.create(),
                "the token in " + file,
                "Check that the role %s trusts the token's issuer, subject and audience"
                        .formatted(role.arn()),
                sts ->
                        sts.assumeRoleWithWebIdentity(request ->
                                        request.roleArn(role.arn())
                                                .roleSessionName(role.sessionName())
                                                .durationSeconds(role.durationSeconds())
                                                .webIdentityToken(token))
                                .credentials());
    }

    AwsCredentials assume(Role role, AwsCredentials caller, String callerOrigin)
            throws CredentialsException {
        return callSts(
                StaticCredentialsProvider.create(caller),
                "the access key from " + callerOrigin,
                "Check that key, and that the role %s trusts it".formatted(role.arn()),
                sts ->
                        sts.assumeRole(request ->
                                        request.roleArn(role.arn())
                                                .roleSessionName(role.sessionName())
                                                .durationSeconds(role.durationSeconds())
                                                .externalId(role.externalId()))
                                .credentials());
    }

    AwsCredentials run(String command, String origin) throws CredentialsException {
        return CredentialProcess.run(command, origin, calls);
    }

    AwsCredentials askContainer(String origin) throws CredentialsException {
        return resolve(
                () -> ContainerCredentialsProvider.builder().build(),
                origin,
                "Check the role of the task or pod, and the AWS_CONTAINER_… variables");
    }

    AwsCredentials askInstance(URI endpoint, String origin) throws CredentialsException {
        var disabled = SdkSystemSetting.AWS_EC2_METADATA_DISABLED;
        if (disabled.getStringValue().filter("true"::equalsIgnoreCase).isPresent()) {
            // The setting takes precedence over the variable.
            System.setProperty(disabled.property(), "false");
        }
        var onlyVersion2 =
                ProfileFile.builder()
                        .type(ProfileFile.Type.CONFIGURATION)
                        .content(
                                "[default]\nec2_metadata_v1_disabled=true\nmetadata_service_timeout=%s\n"
                                        .formatted(Math.ceilDiv(timeoutMs, 1_000)))
                        .build();
        return resolve(
                () ->
                        InstanceProfileCredentialsProvider.builder()
                                .profileFile(onlyVersion2)
                                .profileName("default")
                                .endpoint(endpoint.toString())
                                .build(),
                origin,
                "Attach a role to the instance, and enable IMDSv2. In a container, the instance needs a hop limit of 2 for metadata responses");
    }

    private <P extends AwsCredentialsProvider & SdkAutoCloseable> AwsCredentials resolve(
            Supplier<P> providers, String origin, String remedy) throws CredentialsException {
        try {
            var key =
                    calls.run(call -> {
                        call.allowInterrupt();
                        try (var provider = providers.get()) {
                            return provider.resolveCredentials();
                        }
                    });
            if (AccessKeys.isWellFormed(key)) {
                return key;
            }
        } catch (IOException | RuntimeException e) {
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof SdkServiceException error) {
                    throw new CredentialsException(
                            "The request to %s failed with status %s. %s"
                                    .formatted(origin, error.statusCode(), remedy),
                            S3Exception.isTemporary(error.statusCode()));
                }
                if (SdkFailures.isOfNetwork(cause)) {
                    throw new CredentialsException(
                            "The request to %s failed: %s. %s"
                                    .formatted(origin, FailureCauses.describe(cause), remedy),
                            true);
                }
            }
        }
        throw new CredentialsException(
                "The response of %s has no access key. %s".formatted(origin, remedy), false);
    }

    private AwsCredentials callSts(
            AwsCredentialsProvider caller,
            String subject,
            String remedy,
            Function<StsClient, @Nullable Credentials> request)
            throws CredentialsException {
        var endpoint = service.endpoint();
        try (var sts =
                SdkClients.configure(
                                StsClient.builder(), http.resolve(endpoint), service.region(), http)
                        .credentialsProvider(caller)
                        .build()) {
            var issued = request.apply(sts);
            if (issued != null
                    && issued.accessKeyId() != null
                    && issued.secretAccessKey() != null
                    && issued.sessionToken() != null
                    && issued.expiration() != null) {
                var key =
                        AwsSessionCredentials.builder()
                                .accessKeyId(issued.accessKeyId())
                                .secretAccessKey(issued.secretAccessKey())
                                .sessionToken(issued.sessionToken())
                                .expirationTime(issued.expiration())
                                .build();
                if (AccessKeys.isWellFormed(key)) {
                    return key;
                }
            }
        } catch (AwsServiceException e) {
            var error = S3Exception.of(e);
            throw new CredentialsException(
                    "STS at %s issued no key for %s (%s). %s"
                            .formatted(endpoint, subject, error.getMessage(), remedy),
                    error.isTemporary() || TEMPORARY_CODES.contains(error.code()));
        } catch (SdkException | UnderscoreHosts.UnknownException e) {
            var failure = SdkFailures.translate(e);
            if (failure instanceof ProxyException proxy) {
                throw new CredentialsException(
                        "The request to STS at %s failed: %s"
                                .formatted(endpoint, proxy.getMessage()),
                        proxy.isTemporary());
            }
            if (!(failure instanceof S3Exception)) {
                throw new CredentialsException(
                        "The request to STS at %s failed: %s. Check the network and %s"
                                .formatted(
                                        endpoint,
                                        FailureCauses.describe(failure),
                                        service.setting()),
                        true);
            }
        }
        throw new CredentialsException(
                "The response of STS at %s has no access key. Check that address"
                        .formatted(endpoint),
                false);
    }

    @Override
    public void close() {
        calls.close();
    }
}
