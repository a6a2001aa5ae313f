package io.moldau.broker.registry.format;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The library of Confluent that sent a request. The libraries treat Protobuf schemas differently.
@NullMarked
public enum ClientLibrary {
    JAVA,
    JAVASCRIPT,
    OTHER;

    /// @param version the header `Confluent-Client-Version`, such as `java/8.3.1`
    /// @param userAgent identifies an older library, which lacks that header, by its HTTP client
    public static ClientLibrary of(@Nullable String version, @Nullable String userAgent) {
        var product = version != null ? version : userAgent != null ? userAgent : "";
        return switch (product.substring(0, Math.max(0, product.indexOf('/')))) {
            case "java", "Java", "Apache-HttpClient" -> JAVA;
            case "javascript", "axios" -> JAVASCRIPT;
            default -> OTHER;
        };
    }
}
