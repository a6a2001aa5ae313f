/// Single S3 requests with the AWS SDK, and the choice of their endpoint and credentials.
///
/// [BucketClient] makes one attempt of a request, within a deadline. Its caller classifies failures
/// and retries. No class of the SDK is loaded without a bucket. See
/// `docs/internals/decisions/0033-aws-sdk.md`.
@NullMarked
package io.moldau.broker.objectstore.s3;

import org.jspecify.annotations.NullMarked;
