package io.moldau.testing;

import java.util.Locale;
import java.util.regex.Pattern;

/// The libraries that [ImportRules] know by name. A package belongs to the first one that matches
/// it or one of its parents.
enum Library {
    /// Kafka's wire format and record format. They are not public API.
    KAFKA_PROTOCOL("org.apache.kafka.common.(message|protocol|requests|record|compress)"),
    /// Kafka's public API.
    KAFKA(
            "org.apache.kafka.(?!.*internal)(common$|clients.(admin|consumer|producer)",
            "common.(acl|config|errors|header|metrics|quota|resource|serialization)",
            "common.security.(auth|oauthbearer|plain|scram|token)",
            "server.(authorizer|policy|quota))"),
    /// The rest of Kafka, which any of its releases may change.
    KAFKA_INTERNAL("org.apache.kafka"),
    /// Ratis's implementation, and Moldau's additions to it.
    RATIS_INTERNAL("org.apache.ratis.server.impl"),
    RATIS("org.apache.ratis"),
    AWS("software.amazon.awssdk"),
    NETTY("io.netty"),
    GRPC("io.grpc"),
    PROTOBUF("com.google.protobuf", "com.google.type"),
    AVRO("org.apache.avro"),
    WIRE("com.squareup.wire", "kotlin.ranges"),
    JSON_SCHEMA("com.networknt.schema"),
    CEL("dev.cel"),
    COMMONS_IO("org.apache.commons.io"),
    FASTCSV("de.siegmar.fastcsv"),
    GUAVA("com.google.common"),
    RE2J("com.google.re2j"),
    CAFFEINE("com.github.benmanes.caffeine"),
    CODECS("com.github.luben.zstd", "net.jpountz", "org.xerial.snappy"),
    JACKSON("com.fasterxml.jackson"),
    MICROMETER("io.micrometer", "io.prometheus"),
    OPENTELEMETRY("io.opentelemetry"),
    PCOLLECTIONS("org.pcollections"),
    PICOCLI("picocli"),
    SLF4J("org.slf4j"),
    SNAKEYAML("org.snakeyaml"),
    /// Java SE and the nullness annotations, which need no rule.
    JAVA("java", "javax", "org.ietf.jgss", "org.jspecify");

    private final String packages;

    Library(String... alternatives) {
        this.packages = "(" + String.join("|", alternatives) + ")(\\..*)?";
    }

    /// Returns the entry that allows a package, such as `[netty]`, or `[com.example]` if the
    /// library has no name.
    static String entryOf(String packageName) {
        for (var library : values()) {
            if (Pattern.matches(library.packages, packageName)) {
                return library.entry();
            }
        }
        return "[" + packageName + "]";
    }

    String entry() {
        return "[" + name().toLowerCase(Locale.ROOT).replace('_', '-') + "]";
    }
}
