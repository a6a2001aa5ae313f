package io.moldau.broker.link.state;

import com.google.protobuf.ByteString;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.JoinRequest;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.PeerLogin;
import io.moldau.proto.link.ReadStateRequest;
import io.moldau.proto.link.ReadStateResponse;
import io.moldau.proto.link.StateRecord;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Sends this cluster's state to the other cluster of its pair. It remembers the digests, so that
/// unchanged state is not encoded again. Thread-safe; the methods block.
@NullMarked
public final class StateService {
    static final String NOT_CONFIDENTIAL =
            "SCRAM keys are sent only over TLS, and the link's connection has none";

    /// The references are weak, so that no old image stays in memory.
    private record Remembered<T>(List<WeakReference<Object>> inputs, T value) {
        static <T> Remembered<T> of(List<Object> inputs, T value) {
            return new Remembered<>(inputs.stream().map(WeakReference::new).toList(), value);
        }

        boolean isFor(List<Object> current) {
            return IntStream.range(0, inputs.size())
                    .allMatch(i -> inputs.get(i).refersTo(current.get(i)));
        }
    }

    private final Map<StatePart, Remembered<ByteString>> digests = new ConcurrentHashMap<>();
    private volatile @Nullable Remembered<PeerLogin> login;

    public ReadStateResponse read(
            LinkContext link, ReadStateRequest request, PeerConnection connection)
            throws LinkException {
        var current = link.requireLink();
        var image = link.image();
        var response = responseFor(image, connection, request.getWithKeys());
        var known = Set.copyOf(request.getKnownDigestsList());
        boolean withKeys = request.getWithKeys() && connection.isConfidential();
        for (var part : StatePart.all(withKeys)) {
            response.addParts(encode(part, image, link.settings().get(), known));
        }
        long serial = Pairs.serialOf(current.getPair());
        // After a loss, the serial must stay below the standby's.
        if (request.hasSerial()
                && serial >= request.getSerial()
                && response.getPartsList().stream().anyMatch(ReadStateResponse.Part::hasState)) {
            serial++;
            link.apply(
                    current,
                    PairChange.newBuilder()
                            .setRecordState(StateRecord.newBuilder().setSerial(serial)));
        }
        return response.setSerial(serial).setLogin(loginOf(current, image, connection)).build();
    }

    /// Returns the state without keys to a cluster that is about to become the standby.
    public ReadStateResponse inspect(
            LinkContext link, JoinRequest request, PeerConnection connection) {
        var image = link.image();
        var response = responseFor(image, connection, true);
        for (var part : StatePart.all(false)) {
            response.addParts(encode(part, image, link.settings().get(), Set.of()));
        }
        var current = link.link();
        return response.setSerial(current == null ? 0 : Pairs.serialOf(current.getPair()))
                .setLogin(LinkLogin.of(request.getClientConfigMap(), image, connection.principal()))
                .build();
    }

    private static ReadStateResponse.Builder responseFor(
            ClusterImage image, PeerConnection connection, boolean wantsKeys) {
        boolean withholds = wantsKeys && !connection.isConfidential() && !image.users().isEmpty();
        return ReadStateResponse.newBuilder().setKeysProblem(withholds ? NOT_CONFIDENTIAL : "");
    }

    private ReadStateResponse.Part encode(
            StatePart part, ClusterImage image, BrokerConfig config, Set<ByteString> known) {
        var inputs = part.inputs(image, config);
        var remembered = digests.get(part);
        if (remembered != null && remembered.isFor(inputs) && known.contains(remembered.value())) {
            return ReadStateResponse.Part.newBuilder().setDigest(remembered.value()).build();
        }
        var state = part.encode(image, config);
        var digest = StatePart.digestOf(state);
        digests.put(part, Remembered.of(inputs, digest));
        var encoded = ReadStateResponse.Part.newBuilder().setDigest(digest);
        if (!known.contains(digest)) {
            encoded.setState(state).setHasKeys(part == StatePart.USERS && !state.isEmpty());
        }
        return encoded.build();
    }

    /// The check of a password takes several milliseconds.
    private PeerLogin loginOf(Link current, ClusterImage image, PeerConnection connection) {
        var inputs = List.<Object>of(current.getSettings(), image.users());
        var remembered = login;
        if (remembered == null || !remembered.isFor(inputs)) {
            remembered =
                    Remembered.of(
                            inputs,
                            LinkLogin.of(
                                    current.getSettings().getClientConfigMap(),
                                    image,
                                    connection.principal()));
            login = remembered;
        }
        return remembered.value();
    }
}
