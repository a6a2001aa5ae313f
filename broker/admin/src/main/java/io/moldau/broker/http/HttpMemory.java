package io.moldau.broker.http;

import io.moldau.env.FairMemory;
import io.moldau.env.MemoryAccount;
import org.jspecify.annotations.NullMarked;

/// The memory of a node's requests over HTTP, and to the admin API on all ports. Small requests
/// have a part of their own, so that they never wait behind large ones. Thread-safe.
///
/// @param heads for large headers, whose buffer a connection keeps
@NullMarked
public record HttpMemory(FairMemory heads, FairMemory small, FairMemory large) {
    /// What a request, and a connection, may use without being counted. The number of connections
    /// bounds the sum.
    static final int UNCOUNTED_BYTES = 16 << 10;

    public static final int SMALL_BYTES_MAX = 256 << 10;

    public static HttpMemory of(MemoryAccount account) {
        long eighth = account.limitBytes() / 8;
        return new HttpMemory(
                new FairMemory(account, eighth, Integer.MAX_VALUE),
                new FairMemory(account, 2 * eighth, Integer.MAX_VALUE),
                new FairMemory(account, 5 * eighth, Integer.MAX_VALUE));
    }

    public static HttpMemory unlimited() {
        return of(MemoryAccount.unlimited());
    }

    /// @param client its address, until [ExchangeMemory#setClient]
    public ExchangeMemory forRequest(String client) {
        return new ExchangeMemory(this, client);
    }
}
