package io.moldau.broker.objectstore.s3;

import java.io.IOException;
import java.io.InterruptedIOException;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.AbortedException;

/// Translates the unchecked exceptions of the SDK.
final class SdkFailures {
    private SdkFailures() {}

    /// Returns an [S3Exception] for a response, and otherwise the failure of the transport.
    static IOException translate(RuntimeException failure) {
        if (failure instanceof AwsServiceException response) {
            return S3Exception.of(response);
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (isOfNetwork(cause)) {
                return (IOException) cause;
            }
        }
        return failure instanceof AbortedException
                ? new InterruptedIOException("the thread was interrupted")
                : S3Exception.notS3("the response is malformed");
    }

    /// The SDK's JSON parser also throws an `IOException`, which quotes its input.
    static boolean isOfNetwork(Throwable failure) {
        return failure instanceof IOException
                && !failure.getClass().getName().contains(".jackson.");
    }
}
