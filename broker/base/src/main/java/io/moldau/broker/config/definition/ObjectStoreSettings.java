package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofBoolean;
import static io.moldau.broker.config.definition.Setting.ofInt;
import static io.moldau.broker.config.definition.Setting.ofString;
import static io.moldau.broker.config.definition.Setting.optionalString;
import static io.moldau.broker.config.definition.Setting.password;
import static io.moldau.broker.config.definition.Setting.withoutDefault;

import io.moldau.broker.objectstore.location.StoreRole;
import io.moldau.broker.objectstore.location.StoreUrl;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/// Defines the object store of tiered storage. None of the settings is dynamic, so no client can
/// make a node call an address or read a file.
public final class ObjectStoreSettings {
    public static final Setting URL =
            optionalString(
                            "remote.storage.url",
                            "The object store for tiered storage and backups: s3://BUCKET/PREFIX, or file:///DIRECTORY on a file system that all nodes share. It must be the same store on every node.")
                    .withValidator(
                            LambdaValidator.with(
                                    (_, value) -> validateUrl(value, false),
                                    () -> "s3://BUCKET/PREFIX or file:///DIRECTORY"));

    public static final Setting NEXT_URL =
            optionalString(
                            "remote.storage.next.url",
                            "The store to which `moldau remote move` moves the cluster's objects. It must be the same store on every node.")
                    .withValidator(
                            LambdaValidator.with(
                                    (_, value) -> validateUrl(value, true),
                                    () -> "s3://BUCKET/PREFIX or file:///DIRECTORY"));

    /// A removed setting. With `true`, an operator accepts that a node now follows all of AWS's
    /// variables. Every other use stops the start.
    public static final String AWS_CONVENTIONS = "remote.storage.s3.aws.conventions.enable";

    private static final Setting FILE_TIMEOUT_MS =
            ofInt(
                            "remote.storage.file.timeout.ms",
                            30_000,
                            "How long a call to the file system of a file:// store may make no progress before it fails. A sync may take this long, plus the same time for each 4 MiB of the object.")
                    .withValidator(Range.between(100, 3_600_000));

    private static final String S3_PREFIX = "remote.storage.s3.";

    private static final List<Setting> S3 =
            List.of(
                    optionalString(
                            "remote.storage.s3.endpoint",
                            "The URL of the S3 server, such as https://minio.example:9000. If not set, it is that of AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL or the profile, or else that of Amazon S3 in the region."),
                    optionalString(
                            "remote.storage.s3.region",
                            "The region of the bucket. If not set, it is AWS_REGION, AWS_DEFAULT_REGION, the profile's region or us-east-1."),
                    withoutDefault(
                            "remote.storage.s3.path.style.access",
                            ConfigDef.Type.BOOLEAN,
                            "Whether requests name the bucket in the path instead of the host name. If not set, they do if the endpoint is set or the bucket's name has a dot or an underscore."),
                    optionalString(
                            "remote.storage.s3.ssl.ca.location",
                            "A PEM file with the certificates that sign the server's. They are trusted in addition to the JVM's. If not set, it is AWS_CA_BUNDLE."),
                    password("remote.storage.s3.access.key.id", "The id of a static access key."),
                    password("remote.storage.s3.secret.access.key", "The secret of that key."),
                    password(
                            "remote.storage.s3.session.token",
                            "The session token of that key, if it is temporary."),
                    optionalString(
                            "remote.storage.s3.credentials.file",
                            "A file with profiles, in the format of ~/.aws/credentials. Changes take effect without a restart."),
                    ofString(
                            "remote.storage.s3.credentials.profile",
                            "default",
                            "The profile in that file. If it is set without a file, it is a profile in ~/.aws."),
                    optionalString(
                            "remote.storage.s3.web.identity.token.file",
                            "A file with an OpenID Connect token, which the node exchanges for temporary keys."),
                    optionalString(
                            "remote.storage.s3.role.arn",
                            "The role that the node assumes with that token."),
                    optionalString(
                            "remote.storage.s3.sts.endpoint",
                            "The URL of the service that issues the keys of roles. If not set, it is AWS_ENDPOINT_URL_STS, or the S3 endpoint if that is not Amazon's, or else Amazon's STS in the region."),
                    ofBoolean(
                            "remote.storage.s3.instance.metadata.enable",
                            false,
                            "Whether the node gets the keys of its EC2 instance's role from the instance metadata service (IMDSv2)."),
                    optionalString(
                            "remote.storage.s3.instance.metadata.endpoint",
                            "The URL of that service, if it is not at EC2's IPv4 address."),
                    optionalString(
                            "remote.storage.s3.sse.type",
                            "The server-side encryption to request for each object: AES256, aws:kms or aws:kms:dsse. If not set, the bucket's default applies."),
                    optionalString(
                            "remote.storage.s3.sse.kms.key.id",
                            "The KMS key for that encryption, if it is not the account's default key."),
                    ofInt(
                                    "remote.storage.s3.request.timeout.ms",
                                    30_000,
                                    "How long a request may transfer nothing before it fails. The whole request may take this long, plus the same time for each 4 MiB of its size.")
                            .withValidator(Range.between(100, 3_600_000)),
                    ofInt(
                                    "remote.storage.s3.retries",
                                    3,
                                    "How often a request is repeated after a timeout, a network error or a temporary error of the server. If not set, AWS_MAX_ATTEMPTS can change it. Unless it is 0, a throttled request is repeated for as long as the request timeout.")
                            .withValidator(Range.between(0, 100)));

    /// The settings that `docs/reference/settings.md` lists.
    public static final List<Setting> DOCUMENTED =
            Stream.concat(Stream.of(URL, NEXT_URL, FILE_TIMEOUT_MS), S3.stream()).toList();

    /// The same settings for the target of a move, and for the source of a restore.
    public static final List<Setting> OTHER_STORES =
            Stream.of("remote.storage.next.s3.", "backup.source.s3.")
                    .flatMap(prefix ->
                            S3.stream()
                                    .map(setting ->
                                            setting.withName(
                                                    setting.name().replace(S3_PREFIX, prefix))))
                    .toList();

    public static final List<Setting> ALL =
            Stream.concat(DOCUMENTED.stream(), OTHER_STORES.stream()).toList();

    private ObjectStoreSettings() {}

    private static void validateUrl(@Nullable Object value, boolean isNext) {
        if (value == null || value.toString().isEmpty()) {
            return;
        }
        try {
            StoreUrl.parse(value.toString(), isNext ? StoreRole.NEXT : StoreRole.OWN);
        } catch (IllegalArgumentException invalid) {
            throw new ConfigException(invalid.getMessage());
        }
    }
}
