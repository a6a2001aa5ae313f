package io.moldau.broker.objectstore.s3;

import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.Set;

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
                    "ServiceUnavailable",
                    "SlowDown",
                    "ThrottlingException",
                    "KMS.ThrottlingException");

    private final int status;
    private final String code;
    private final String region;
    private final String date;

    private S3Exception(Response response, String code, String message, String region) {
        super(message);
        this.status = response.status();
        this.code = code;
        this.region = printable(region);
        this.date = response.header("date");
    }

    static S3Exception of(Response response) {
        var root = XmlElement.parse(response.text());
        var error = root.name().equals("Error") ? root : root.child("Error");
        var code = printable(error.textOf("Code"));
        var text = printable(error.textOf("Message")).replaceFirst("\\.$", "");
        var message =
                (response.status() + " " + code).strip() + (text.isEmpty() ? "" : ": " + text);
        var region = response.header("x-amz-bucket-region");
        return new S3Exception(
                response,
                code,
                code.isEmpty() ? "status " + message : message,
                region.isEmpty() ? error.textOf("Region") : region);
    }

    /// For a response with the status of a success.
    static S3Exception of(Response response, String code, String problem) {
        return new S3Exception(response, code, problem, "");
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
        return status == 408
                || status == 429
                || (status >= 500 && status != 501)
                || TEMPORARY_CODES.contains(code);
    }

    private static String printable(String text) {
        return text.substring(0, Math.min(text.length(), TEXT_LENGTH_MAX))
                .replaceAll("\\p{C}", " ")
                .strip();
    }
}
