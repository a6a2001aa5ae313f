package io.moldau.metadata.link;

import io.moldau.proto.link.Link;
import org.jspecify.annotations.NullMarked;

/// Why a cluster of a pair does not accept a write.
///
/// @param isBrief true if this cluster may accept writes again within seconds
@NullMarked
public record WriteRefusal(String message, boolean isBrief) {
    /// Explains the role that the link stores.
    public static WriteRefusal of(Link link) {
        return switch (link.getPair().getOwn().getRole()) {
            case PRIMARY ->
                    brief(
                            link,
                            "Writes wait while the pair %s prepares a switchover to the cluster at %s. Try again.");
            case PROMOTING ->
                    brief(
                            link,
                            "This cluster is becoming the primary of the pair %s instead of the cluster at %s, and accepts no writes yet. Try again.");
            case STANDBY, UNRECOGNIZED ->
                    lasting(
                            link,
                            "This cluster is the standby of the pair %s and accepts no writes. Use the primary at %s.");
            case FENCED -> fenced(link);
            case REJOINING ->
                    lasting(
                            link,
                            "This cluster is becoming the standby of the pair %s and accepts no writes. Use the primary at %s.");
        };
    }

    public static WriteRefusal fenced(Link link) {
        return lasting(
                link,
                "This cluster is fenced and accepts no writes, because the other cluster of the pair %s was promoted. Use the primary at %s.");
    }

    public static WriteRefusal askingPeer(Link link) {
        return brief(
                link,
                "This node has started or was paused, and first checks that the other cluster of the pair %s, at %s, was not promoted. Try again.");
    }

    private static WriteRefusal brief(Link link, String format) {
        return new WriteRefusal(describe(link, format), true);
    }

    private static WriteRefusal lasting(Link link, String format) {
        return new WriteRefusal(describe(link, format), false);
    }

    private static String describe(Link link, String format) {
        return format.formatted(link.getName(), link.getSettings().getBootstrapServers());
    }
}
