/// A client for the four S3 requests that tiered storage needs, on the JDK's HTTP client.
///
/// [S3Client] makes one attempt of a request, within a deadline. Its caller classifies failures and
/// retries. See `docs/decisions/0033-own-s3-client.md`.
@NullMarked
package io.moldau.broker.objectstore.s3;

import org.jspecify.annotations.NullMarked;
