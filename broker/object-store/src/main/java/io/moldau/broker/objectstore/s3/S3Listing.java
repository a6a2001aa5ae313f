package io.moldau.broker.objectstore.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;

/// A response of `ListObjectsV2`.
///
/// @param continuationToken empty on the last page
public record S3Listing(List<Entry> entries, String continuationToken) {
    public record Entry(String key, long sizeBytes, long modifiedMs) {}

    static S3Listing of(Response response) throws S3Exception {
        var root = XmlElement.parse(response.text());
        boolean isTruncated = root.textOf("IsTruncated").equals("true");
        var token = isTruncated ? root.textOf("NextContinuationToken") : "";
        if (!root.name().equals("ListBucketResult") || (isTruncated && token.isEmpty())) {
            throw S3Exception.of(
                    response, S3Exception.NOT_S3, "the response is not a listing of version 2");
        }
        boolean isEncoded = root.textOf("EncodingType").equals("url");
        try {
            return new S3Listing(
                    root.all("Contents").stream().map(object -> entry(object, isEncoded)).toList(),
                    token);
        } catch (IllegalArgumentException | DateTimeException malformed) {
            throw S3Exception.of(
                    response, S3Exception.NOT_S3, "the listing has a malformed key, size or time");
        }
    }

    private static Entry entry(XmlElement object, boolean isEncoded) {
        var key = object.textOf("Key");
        return new Entry(
                isEncoded ? URLDecoder.decode(key, UTF_8) : key,
                Long.parseLong(object.textOf("Size")),
                Instant.parse(object.textOf("LastModified")).toEpochMilli());
    }
}
