package io.moldau.peer;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.moldau.env.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Resolves host names that are valid in DNS but not in a `java.net.URI`, such as `kafka_1`. gRPC's
/// own resolver rejects them.
final class AnyHostResolver extends NameResolver {
    private static final String SCHEME = "moldau-peer";
    private static final Executor LOOKUPS = PeerTransport.handlers("peer-resolver");

    static {
        NameResolverRegistry.getDefaultRegistry().register(new Provider());
    }

    private final HostPort address;
    private final Args args;

    // Accessed in the channel's synchronization context only.
    private @Nullable Listener2 listener;
    private boolean resolving;

    private AnyHostResolver(HostPort address, Args args) {
        this.address = address;
        this.args = args;
    }

    static boolean isNeededFor(HostPort address) {
        try {
            var _ = new URI(null, null, address.host(), address.port(), null, null, null);
            return false;
        } catch (URISyntaxException _) {
            return true;
        }
    }

    /// The gRPC target that selects this resolver.
    static String target(HostPort address) {
        try {
            return new URI(SCHEME, "", "/" + address, null).toString();
        } catch (URISyntaxException impossible) {
            throw new IllegalStateException("the URI constructor quotes any path", impossible);
        }
    }

    /// The server does not read the authority.
    @Override
    public String getServiceAuthority() {
        return "peer";
    }

    @Override
    public void start(Listener2 listener) {
        this.listener = listener;
        refresh();
    }

    @Override
    public void refresh() {
        if (listener == null || resolving) {
            return;
        }
        resolving = true;
        LOOKUPS.execute(() -> {
            var result = ResolutionResult.newBuilder().setAddressesOrError(lookUp()).build();
            args.getSynchronizationContext().execute(() -> deliver(result));
        });
    }

    private StatusOr<List<EquivalentAddressGroup>> lookUp() {
        try {
            return StatusOr.fromValue(
                    Stream.of(InetAddress.getAllByName(address.host()))
                            .map(found -> new InetSocketAddress(found, address.port()))
                            .map(EquivalentAddressGroup::new)
                            .toList());
        } catch (UnknownHostException unknown) {
            return StatusOr.fromStatus(
                    Status.UNAVAILABLE
                            .withDescription("Unable to resolve host " + address.host())
                            .withCause(unknown));
        }
    }

    private void deliver(ResolutionResult result) {
        resolving = false;
        if (listener != null) {
            var _ = listener.onResult2(result);
        }
    }

    @Override
    public void shutdown() {
        listener = null;
    }

    private static final class Provider extends NameResolverProvider {
        @Override
        public @Nullable NameResolver newNameResolver(URI target, Args args) {
            return SCHEME.equals(target.getScheme())
                    ? new AnyHostResolver(
                            HostPort.parse(target.getPath().substring(1), 0).requireConnectable(),
                            args)
                    : null;
        }

        @Override
        public String getDefaultScheme() {
            return SCHEME;
        }

        @Override
        protected boolean isAvailable() {
            return true;
        }

        /// The lowest, so that DNS remains the default.
        @Override
        protected int priority() {
            return 0;
        }
    }
}
