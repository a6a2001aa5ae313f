package io.moldau.broker.admin;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.util.stream.Stream;

/// The JVM's name resolver. It is the built-in one, except that it finds no name for an address on
/// a thread of [#start].
///
/// The JDK's HTTPS server looks up the name of each client, and has no option to skip this. If the
/// name server does not respond, every probe would time out.
public final class NoReverseLookups extends InetAddressResolverProvider {
    private static final ScopedValue<Boolean> ACTIVE = ScopedValue.newInstance();

    /// Runs `task` on a new thread, on which `InetAddress.getHostName` returns the address at once.
    static void start(Runnable task) {
        Thread.ofVirtual().name("admin").start(() -> ScopedValue.where(ACTIVE, true).run(task));
    }

    @Override
    public InetAddressResolver get(Configuration configuration) {
        return new Resolver(configuration.builtinResolver());
    }

    @Override
    public String name() {
        return "moldau";
    }

    private record Resolver(InetAddressResolver builtIn) implements InetAddressResolver {
        @Override
        public Stream<InetAddress> lookupByName(String host, LookupPolicy policy)
                throws UnknownHostException {
            return builtIn.lookupByName(host, policy);
        }

        @Override
        public String lookupByAddress(byte[] address) throws UnknownHostException {
            if (ACTIVE.isBound()) {
                throw new UnknownHostException("reverse look-ups are disabled on this thread");
            }
            return builtIn.lookupByAddress(address);
        }
    }
}
