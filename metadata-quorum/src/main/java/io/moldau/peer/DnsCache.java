package io.moldau.peer;

import java.security.Security;

/// Configures the JVM's DNS cache.
///
/// A node that restarts with the same host name and a new IP address must be found quickly. By
/// default the JVM caches successful lookups for 30 s and failed ones for 10 s.
public final class DnsCache {
    private static final String TTL_S = "1";

    private DnsCache() {}

    /// Sets a short TTL. Must run before the first lookup of a host name, at which the JVM reads
    /// the properties once.
    public static void configure() {
        System.setProperty("networkaddress.cache.ttl", TTL_S); // gRPC reads this one.
        Security.setProperty("networkaddress.cache.ttl", TTL_S);
        Security.setProperty("networkaddress.cache.negative.ttl", TTL_S);
    }
}
