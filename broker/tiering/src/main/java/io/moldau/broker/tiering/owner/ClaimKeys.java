package io.moldau.broker.tiering.owner;

import io.moldau.broker.objectstore.ObjectContent;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.metadata.tier.KeyPrefixes;
import io.moldau.proto.tiering.Claim;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;

/// The keys of the objects that prove a cluster's ownership. Only their names matter to a node.
///
/// ```
/// <cluster id>/claims/<sequence>-<nonce>    a claim
/// <cluster id>/claims/inquiry-<node>-<id>   asks whether another cluster runs
/// <cluster id>/claims/move-<move id>        marks the target of a move
/// <cluster id>/claims/objection             a cluster has found the claim of another
/// ```
record ClaimKeys(String clusterId) {
    private static final Pattern CLAIM = Pattern.compile("[^/]*/claims/00(\\d{18})-([0-9a-f]{16})");
    private static final Pattern MANIFEST = Pattern.compile(".*/\\d{8}T\\d{6}Z-(\\d{1,18})");

    String cluster() {
        return KeyPrefixes.ofCluster(clusterId);
    }

    String prefix() {
        return KeyPrefixes.ofClaims(clusterId);
    }

    String of(Claim claim) {
        return prefix()
                + String.format(Locale.ROOT, "%020d-%016x", claim.getSequence(), claim.getNonce());
    }

    String ofMove(long id) {
        return prefix() + "move-" + HexFormat.of().toHexDigits(id);
    }

    String inquiries() {
        return prefix() + "inquiry-";
    }

    String inquiry(Uuid incarnation) {
        return inquiries() + incarnation;
    }

    String objection() {
        return prefix() + "objection";
    }

    /// Returns true for the cluster's segments and backups.
    boolean isData(String key) {
        return key.startsWith(cluster())
                && !key.startsWith(prefix())
                && !key.startsWith(cluster() + "probes/");
    }

    static Optional<Claim> parse(String key) {
        var parts = CLAIM.matcher(key);
        return parts.matches()
                ? Optional.of(
                        Claim.newBuilder()
                                .setSequence(Long.parseLong(parts.group(1)))
                                .setNonce(Long.parseUnsignedLong(parts.group(2), 16))
                                .build())
                : Optional.empty();
    }

    /// Returns the numbers of the backups whose manifests the store has.
    NavigableSet<Long> listBackups(ObjectStore store) throws IOException {
        var numbers = new TreeSet<Long>();
        store.forEach(
                cluster() + KeyPrefixes.MANIFESTS,
                object -> {
                    var parts = MANIFEST.matcher(object.key());
                    if (parts.matches()) {
                        numbers.add(Long.parseLong(parts.group(1)));
                    }
                });
        return numbers;
    }

    void write(ObjectStore store, String key) throws IOException {
        write(store, key, "");
    }

    void write(ObjectStore store, String key, String details) throws IOException {
        var text =
                "The Moldau cluster %s keeps records here. Do not delete this object.\n"
                        .formatted(clusterId);
        store.put(key, ObjectContent.of((text + details).getBytes(StandardCharsets.UTF_8)));
    }

    static boolean exists(ObjectStore store, String key) throws IOException {
        return store.list(key, "", 1).objects().stream().anyMatch(each -> each.key().equals(key));
    }
}
