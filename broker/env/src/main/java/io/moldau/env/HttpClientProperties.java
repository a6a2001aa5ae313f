package io.moldau.env;

import org.jspecify.annotations.NullMarked;

/// The system properties that the object store needs in `java.net.http`. The JDK reads them once,
/// at the first use of that package by any code, such as a plug-in.
@NullMarked
public final class HttpClientProperties {
    private HttpClientProperties() {}

    /// Keeps the values that the user has set.
    public static void install() {
        // Each buffer passes from the client's selector thread to a worker, and the default is 16
        // KiB. A small heap keeps the default, because a TLS connection can hold four buffers.
        if (Runtime.getRuntime().maxMemory() >= 256 << 20) {
            System.getProperties().putIfAbsent("jdk.httpclient.bufsize", "262144");
        }
        // Otherwise the JDK drops the login of a proxy from its CONNECT request.
        System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
    }
}
