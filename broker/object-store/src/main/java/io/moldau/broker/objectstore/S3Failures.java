package io.moldau.broker.objectstore;

import io.moldau.broker.objectstore.StoreException.Kind;
import io.moldau.broker.objectstore.StoreStats.Operation;
import io.moldau.broker.objectstore.s3.CredentialsException;
import io.moldau.broker.objectstore.s3.ProxyException;
import io.moldau.broker.objectstore.s3.S3Config;
import io.moldau.broker.objectstore.s3.S3Exception;
import io.moldau.env.Clock;
import io.moldau.env.FailureCauses;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Classifies the failure of an S3 request, and explains it with the setting to change.
final class S3Failures {
    private static final Set<String> KEY_CODES =
            Set.of(
                    "InvalidAccessKeyId",
                    "SignatureDoesNotMatch",
                    "ExpiredToken",
                    "InvalidToken",
                    "InvalidTokenId",
                    "TokenRefreshRequired");

    private static final Set<String> PERMISSION_CODES = Set.of("AccessDenied", "Forbidden");

    private record Diagnosis(Kind kind, String cause, String remedy) {}

    private final S3Config config;
    private final Clock clock;

    S3Failures(S3Config config, Clock clock) {
        this.config = config;
        this.clock = clock;
    }

    /// Whether a newer access key may help.
    static boolean rejectsKey(IOException failure) {
        return failure instanceof S3Exception error
                && (error.status() == 401 || KEY_CODES.contains(error.code()));
    }

    StoreException explain(Operation operation, String key, IOException failure) {
        var request =
                "%s of %s/%s%s failed"
                        .formatted(operation, config.bucketUrl(), key, config.throughProxy());
        if (failure instanceof ProxyException proxy) {
            return new StoreException(
                    proxy.isTemporary() ? Kind.UNAVAILABLE : Kind.DENIED,
                    request + ": " + proxy.getMessage(),
                    failure);
        }
        if (failure instanceof CredentialsException noKey) {
            return new StoreException(
                    noKey.isTemporary() ? Kind.UNAVAILABLE : Kind.DENIED,
                    request + ": there is no access key. " + noKey.getMessage(),
                    failure);
        }
        var diagnosis =
                failure instanceof S3Exception error
                        ? ofResponse(operation, error)
                        : ofNetwork(failure);
        var detail = failure instanceof S3Exception ? " (" + failure.getMessage() + ")" : "";
        var remedy = diagnosis.remedy().isEmpty() ? "" : ". " + diagnosis.remedy();
        return new StoreException(
                diagnosis.kind(), request + ": " + diagnosis.cause() + detail + remedy, failure);
    }

    private Diagnosis ofResponse(Operation operation, S3Exception error) {
        return switch (error.code()) {
            case "NoSuchKey" -> new Diagnosis(Kind.NOT_FOUND, "the object does not exist", "");
            case "InvalidRange" ->
                    new Diagnosis(
                            Kind.OUT_OF_RANGE, "the object ends before the requested range", "");
            case "NoSuchBucket" ->
                    misconfigured(
                            "the bucket %s does not exist".formatted(config.bucket()),
                            "Create it, or correct " + config.settings().urlName());
            case "RequestTimeTooSkewed" ->
                    misconfigured(clockDifference(error), "Synchronize the clocks");
            case "InvalidAccessKeyId" ->
                    denied(
                            "the server does not know the access key from "
                                    + config.credentialsOrigin(),
                            "Correct the key's id");
            case "SignatureDoesNotMatch" ->
                    denied(
                            "the secret does not match the access key from "
                                    + config.credentialsOrigin(),
                            "Correct the secret, and check that no proxy changes the request");
            case "ExpiredToken", "InvalidToken", "InvalidTokenId", "TokenRefreshRequired" ->
                    denied(
                            "the session token from %s is expired or invalid"
                                    .formatted(config.credentialsOrigin()),
                            "Replace it");
            case "InvalidObjectState" ->
                    misconfigured(
                            "the object is archived",
                            "Restore it, and remove the bucket's lifecycle rule");
            case "PermanentRedirect",
                    "TemporaryRedirect",
                    "AuthorizationHeaderMalformed",
                    "IllegalLocationConstraintException",
                    "InvalidRegion" ->
                    wrongRegion(error);
            default -> ofStatus(operation, error);
        };
    }

    private Diagnosis ofStatus(Operation operation, S3Exception error) {
        if (isOutOfSpace(error)) {
            return new Diagnosis(
                    error.isTemporary() ? Kind.UNAVAILABLE : Kind.DENIED,
                    "the store is full, or a quota of the bucket or its account is used up",
                    "Raise the quota, or free space in the store");
        }
        if (error.isTemporary()) {
            return new Diagnosis(
                    Kind.UNAVAILABLE,
                    "the server did not complete it",
                    "If this persists, check the server");
        }
        if (error.status() == 416) {
            return new Diagnosis(
                    Kind.OUT_OF_RANGE, "the object ends before the requested range", "");
        }
        if (error.status() == 401) {
            return denied(
                    "the server does not accept the access key from " + config.credentialsOrigin(),
                    "Check the key's id and secret, that it has not expired, and that %s is its store"
                            .formatted(setting("endpoint")));
        }
        if (error.code().isEmpty() || error.code().equals(S3Exception.NOT_S3)) {
            return namesOtherRegion(error)
                    ? wrongRegion(error)
                    : misconfigured(
                            "the server does not respond as S3 does",
                            "Check the scheme, host and port of %s".formatted(setting("endpoint")));
        }
        if (error.code().startsWith("KMS.")) {
            return misconfigured(
                    "the server cannot use the KMS key",
                    "Check that the key exists in the bucket's region and is enabled, its policy, and %s"
                            .formatted(setting("sse.kms.key.id")));
        }
        if (error.status() == 403 && PERMISSION_CODES.contains(error.code())) {
            return denied(
                    "the access key from %s lacks a permission"
                            .formatted(config.credentialsOrigin()),
                    "Allow %s in its policy and the bucket's, and the use of the bucket's KMS key if it has one"
                            .formatted(permission(operation)));
        }
        if (error.status() == 403) {
            return denied(
                    "the server refuses the request",
                    "Look up this error in the store's documentation, and check the state of the account and the bucket, and that the key from %s is allowed %s"
                            .formatted(config.credentialsOrigin(), permission(operation)));
        }
        return misconfigured(
                "the server rejected the request",
                operation == Operation.PUT
                        ? "Check %s and %s".formatted(setting("endpoint"), setting("sse.type"))
                        : "Check %s".formatted(setting("endpoint")));
    }

    /// S3 has no such code. Other stores use several, such as MinIO's
    /// `XMinioAdminBucketQuotaExceeded`, and with the status 429 or 503 they mean a request rate.
    private static boolean isOutOfSpace(S3Exception error) {
        return error.status() == 507
                || (!error.isTemporary() && error.code().endsWith("QuotaExceeded"));
    }

    private boolean namesOtherRegion(S3Exception error) {
        return !error.region().isEmpty() && !error.region().equals(config.region());
    }

    private Diagnosis wrongRegion(S3Exception error) {
        return namesOtherRegion(error)
                ? misconfigured(
                        "the bucket is in the region %s, not in %s"
                                .formatted(error.region(), config.region()),
                        "Set %s=%s".formatted(setting("region"), error.region()))
                : misconfigured(
                        "the server does not serve the bucket for the region " + config.region(),
                        "Check %s and %s".formatted(setting("region"), setting("endpoint")));
    }

    private String clockDifference(S3Exception error) {
        return error.serverTime()
                .map(time -> Math.round((clock.wallMs() - time.toEpochMilli()) / 60_000.0))
                .map(minutes ->
                        "this machine's clock is %s minutes %s the server's"
                                .formatted(Math.abs(minutes), minutes > 0 ? "ahead of" : "behind"))
                .orElse("this machine's clock differs from the server's");
    }

    private Diagnosis ofNetwork(IOException failure) {
        if (isCausedBy(failure, CertificateException.class)) {
            return misconfigured(
                    "the server's certificate is not accepted (%s)"
                            .formatted(FailureCauses.rootCause(failure).getMessage()),
                    "Set %s to its CA, and use a host name that the certificate has"
                            .formatted(setting("ssl.ca.location")));
        }
        if (isCausedBy(failure, UnresolvedAddressException.class)
                || failure instanceof UnknownHostException) {
            return unavailable(
                    "the host name is not known",
                    "Check %s, %s and %s"
                            .formatted(
                                    setting("endpoint"),
                                    setting("region"),
                                    setting("path.style.access")));
        }
        return switch (failure) {
            case HttpTimeoutException timeout ->
                    unavailable(
                            timeout.getMessage(),
                            "Check the server and the network, or raise %s"
                                    .formatted(setting("request.timeout.ms")));
            case ConnectException _ ->
                    unavailable(
                            "no connection could be opened",
                            "Check that the server runs, and %s".formatted(setting("endpoint")));
            case InterruptedIOException interrupted -> unavailable(interrupted.getMessage(), "");
            // A server that rejects a large upload may close the connection before its response is
            // read.
            default ->
                    unavailable(
                            FailureCauses.describe(failure),
                            "If this persists, check the scheme of the endpoint, and run `moldau check`");
        };
    }

    private String setting(String name) {
        return config.settings().name(name);
    }

    private static boolean isCausedBy(@Nullable Throwable failure, Class<?> type) {
        return failure != null
                && (type.isInstance(failure) || isCausedBy(failure.getCause(), type));
    }

    private static String permission(Operation operation) {
        return switch (operation) {
            case PUT -> "s3:PutObject";
            case GET -> "s3:GetObject";
            case DELETE -> "s3:DeleteObject";
            case LIST -> "s3:ListBucket";
        };
    }

    private static Diagnosis misconfigured(String cause, String remedy) {
        return new Diagnosis(Kind.MISCONFIGURED, cause, remedy);
    }

    private static Diagnosis denied(String cause, String remedy) {
        return new Diagnosis(Kind.DENIED, cause, remedy);
    }

    private static Diagnosis unavailable(String cause, String remedy) {
        return new Diagnosis(Kind.UNAVAILABLE, cause, remedy);
    }
}
