package io.moldau.broker.objectstore.s3;

import java.net.http.HttpHeaders;

/// A complete HTTP response.
///
/// @param text the body, unless it was written to a buffer
record Response(int status, HttpHeaders headers, String text) {
    static boolean isSuccess(int status) {
        return status / 100 == 2;
    }

    boolean isSuccess() {
        return isSuccess(status);
    }

    String header(String name) {
        return headers.firstValue(name).orElse("");
    }
}
