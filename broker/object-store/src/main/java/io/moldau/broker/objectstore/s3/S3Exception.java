package io.moldau.broker.objectstore.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/// An error response, or a response that S3 would not send. The message has the status, the code
/// and the server's text, and not the other fields, which can contain keys and tokens.
public final class S3Exception extends IOException {
    /// The code of a response that does not follow S3's protocol.
    public static final String NOT_S3 = "NotS3";

    private static final long serialVersionUID = 1;
    private static final int TEXT_LENGTH_MAX = 300;
    private static final Set<String> TEMPORARY_CODES =
            Set.of(
                    "RequestTimeout",
                    "IncompleteBody",
                    "BadDigest",
                    "XAmzContentSHA256Mismatch",
                    "OperationAborted",
                    "InternalError",
                    "ServiceUnavailable");
    private static final int ERROR_BYTES_MAX = 4_096;
    private static final Pattern ERROR =
            Pattern.compile("(?s)\\s*(?:<\\?[^>]*>\\s*)?<Error[ >].*?<Code>([^<]*)<");
    private static final Pattern REGION = Pattern.compile("<Region>([^<]*)</Region>");

    private final int status;
    private final String code;
    private final String region;
    private final String date;
    private final boolean isThrottling;

    private S3Exception(String code, String problem) {
        super(problem);
        this.status = 200;
        this.code = code;
        this.region = "";
        this.date = "";
        this.isThrottling = code.equals("SlowDown");
    }

    private S3Exception(AwsServiceException error, AwsErrorDetails details, String code) {
        super(messageOf(error.statusCode(), code, printable(details.errorMessage())));
        this.status = error.statusCode();
        this.code = code;
        var response = Optional.ofNullable(details.sdkHttpResponse());
        this.region =
                printable(
                        response.flatMap(head -> head.firstMatchingHeader("x-amz-bucket-region"))
                                .orElseGet(() -> regionIn(details)));
        this.date = response.flatMap(head -> head.firstMatchingHeader("date")).orElse("");
        this.isThrottling = error.isThrottlingException() || code.equals("KMS.ThrottlingException");
    }

    static S3Exception of(AwsServiceException error) {
        var details =
                Objects.requireNonNullElseGet(
                        error.awsErrorDetails(), () -> AwsErrorDetails.builder().build());
        return new S3Exception(error, details, printable(details.errorCode()));
    }

    /// For a response with the status of a success.
    static S3Exception notS3(String problem) {
        return new S3Exception(NOT_S3, problem);
    }

    /// S3 reports an error in the body if it has already sent the status 200. The SDK looks for one
    /// only after some requests.
    static void checkBodyOfSuccess(byte[] body) throws S3Exception {
        var error =
                ERROR.matcher(new String(body, 0, Math.min(body.length, ERROR_BYTES_MAX), UTF_8));
        if (error.lookingAt()) {
            throw new S3Exception(printable(error.group(1)), "200 " + printable(error.group(1)));
        }
    }

    static S3Exception shortObject(long sizeBytes) {
        return new S3Exception("InvalidRange", "it has %s bytes".formatted(sizeBytes));
    }

    private static String messageOf(int status, String code, String text) {
        return code.isEmpty()
                ? "status " + status
                : status
                        + " "
                        + code
                        + (text.isEmpty() ? "" : ": " + text.replaceFirst("\\.$", ""));
    }

    private static String regionIn(AwsErrorDetails details) {
        var body =
                details.rawResponse() == null
                        ? ""
                        : new String(details.rawResponse().asByteArrayUnsafe(), UTF_8);
        var region = REGION.matcher(body);
        return region.find() ? region.group(1) : "";
    }

    public int status() {
        return status;
    }

    /// Returns S3's error code, or "".
    public String code() {
        return code;
    }

    /// Returns the bucket's region if the response names it, or "".
    public String region() {
        return region;
    }

    public Optional<Instant> serverTime() {
        try {
            return Optional.of(
                    ZonedDateTime.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant());
        } catch (DateTimeException missing) {
            return Optional.empty();
        }
    }

    /// Whether the same request may succeed later.
    public boolean isTemporary() {
        return isTemporary(status) || isThrottling || TEMPORARY_CODES.contains(code);
    }

    static boolean isTemporary(int status) {
        return status == 408 || status == 429 || (status >= 500 && status != 501);
    }

    boolean isThrottling() {
        return isThrottling;
    }

    private static String printable(@Nullable String text) {
        return text == null
                ? ""
                : text.substring(0, Math.min(text.length(), TEXT_LENGTH_MAX))
                        .replaceAll("\\p{C}", " ")
                        .strip();
    }
}
