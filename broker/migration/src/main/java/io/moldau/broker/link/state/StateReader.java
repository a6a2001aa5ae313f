package io.moldau.broker.link.state;

import com.google.protobuf.ByteString;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.peer.PeerClient;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.PeerRequest;
import io.moldau.proto.link.ReadStateRequest;
import io.moldau.proto.link.ReadStateResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Reads the state of the other cluster with one request. The response omits the parts that are
/// unchanged since the last one, or, at first, that are equal to this cluster's. Not thread-safe.
@NullMarked
final class StateReader {
    private static final String NO_PERMISSION =
            "the link's user needs the operation Alter on the other cluster to read SCRAM keys";

    private final LinkContext link;

    /// The encoded parts by their digests.
    private Map<ByteString, ByteString> parts = Map.of();

    private @Nullable ClusterState state;

    StateReader(LinkContext link) {
        this.link = link;
    }

    ReceivedState read(PeerClient peer) throws LinkException {
        return read(peer, ReadStateRequest.newBuilder());
    }

    /// Like [#read(PeerClient)], for a standby that will copy the state.
    ReceivedState readToCopy(PeerClient peer, Link current) throws LinkException {
        return read(
                peer, ReadStateRequest.newBuilder().setSerial(Pairs.serialOf(current.getPair())));
    }

    private ReceivedState read(PeerClient peer, ReadStateRequest.Builder request)
            throws LinkException {
        var known = state == null ? ownParts(peer) : parts;
        request.addAllKnownDigests(known.keySet());
        try {
            var response = call(peer, request.setWithKeys(true));
            return new ReceivedState(
                    decode(response, known),
                    response.getKeysProblem(),
                    response.getSerial(),
                    response.getLogin());
        } catch (LinkException e) {
            if (!e.is(LinkException.Kind.DENIED)) {
                throw e;
            }
        }
        // A revoked ACL must still arrive.
        var response = call(peer, request.setWithKeys(false));
        var decoded = decode(response, known);
        return new ReceivedState(
                decoded,
                decoded.users().isEmpty() ? "" : NO_PERMISSION,
                response.getSerial(),
                response.getLogin());
    }

    private ReadStateResponse call(PeerClient peer, ReadStateRequest.Builder request)
            throws LinkException {
        var response = peer.call(link, PeerRequest.newBuilder().setReadState(request));
        if (!response.hasCopiedState()) {
            throw new LinkException("the other cluster has not sent its state; upgrade it");
        }
        return response.getCopiedState();
    }

    /// The digest of the keys would allow guesses of the passwords, so it too needs TLS.
    private Map<ByteString, ByteString> ownParts(PeerClient peer) {
        var own = new HashMap<ByteString, ByteString>();
        var image = link.image();
        for (var part : StatePart.all(LinkLogin.isConfidential(peer.config().settings()))) {
            var encoded = part.encode(image, link.settings().get());
            own.put(StatePart.digestOf(encoded), encoded);
        }
        return own;
    }

    private ClusterState decode(ReadStateResponse response, Map<ByteString, ByteString> known)
            throws LinkException {
        var received = new HashMap<ByteString, ByteString>();
        for (var part : response.getPartsList()) {
            var encoded = part.hasState() ? part.getState() : known.get(part.getDigest());
            if (encoded == null) {
                throw new LinkException("the other cluster has omitted a part of its state");
            }
            received.put(part.getDigest(), encoded);
        }
        var decoded = state;
        if (decoded == null || !received.keySet().equals(parts.keySet())) {
            decoded = ClusterState.decode(List.copyOf(received.values()));
            state = decoded;
            parts = received;
        }
        return decoded;
    }
}
