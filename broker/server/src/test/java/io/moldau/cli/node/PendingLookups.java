package io.moldau.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import jdk.management.VirtualThreadSchedulerMXBean;

/// A resolver that never responds, and a program that runs the watchdog while its lookups are
/// pending. It needs its own process, because a JVM has one resolver.
public final class PendingLookups extends InetAddressResolverProvider
        implements InetAddressResolver {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Semaphore PENDING = new Semaphore(0);

    /// @param args the number of lookups, and whether the scheduler can still add a carrier
    public static void main(String[] args) throws InterruptedException {
        var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
        for (int i = 0; i < Integer.parseInt(args[0]); i++) {
            var host = "node" + i + ".invalid";
            Thread.startVirtualThread(() -> lookUp(host));
            PENDING.acquire();
        }
        for (int i = 0; i < scheduler.getParallelism(); i++) {
            Thread.startVirtualThread(PendingLookups::blockCarrier);
        }
        var waiting = Thread.startVirtualThread(() -> {});

        var watchdog = VirtualThreadWatchdog.start();

        if (Boolean.parseBoolean(args[1])) {
            assertThat(waiting.join(TIMEOUT)).isTrue();
        } else {
            await().atMost(TIMEOUT)
                    .until(() ->
                            scheduler.getQueuedVirtualThreadCount() > 1_000
                                    && watchdog.getState() == Thread.State.TIMED_WAITING);
            long queued = scheduler.getQueuedVirtualThreadCount();
            assertThat(queued).isLessThan(70_000);
            await().during(Duration.ofMillis(1_200))
                    .until(() -> scheduler.getQueuedVirtualThreadCount() == queued);
        }
    }

    private static void lookUp(String host) {
        try {
            var _ = InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Waits in native code: the test writes nothing to standard input.
    private static void blockCarrier() {
        try {
            var _ = new FileInputStream(FileDescriptor.in).read();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Lets the scheduler replace the carrier first, as the JDK's resolver does.
    @Override
    public Stream<InetAddress> lookupByName(String host, LookupPolicy policy)
            throws UnknownHostException {
        try {
            Class.forName("jdk.internal.misc.Blocker").getMethod("begin").invoke(null);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the JDK's resolver has changed", e);
        }
        PENDING.release();
        blockCarrier();
        throw new UnknownHostException(host);
    }

    @Override
    public String lookupByAddress(byte[] address) throws UnknownHostException {
        throw new UnknownHostException();
    }

    @Override
    public InetAddressResolver get(Configuration configuration) {
        return this;
    }

    @Override
    public String name() {
        return "pending";
    }
}
