package io.moldau.broker.backup.format;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeImage;
import io.moldau.proto.backup.BackupState;
import io.moldau.proto.backup.NodeKeys;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Compares the backup keys that the brokers have reported.
public final class BrokerKeys {
    private BrokerKeys() {}

    /// Returns no keys if the node has not reported any.
    public static NodeKeys of(int nodeId, BackupState state) {
        return state.getKeysList().stream()
                .filter(each -> each.getNodeId() == nodeId)
                .findFirst()
                .orElse(NodeKeys.getDefaultInstance());
    }

    /// Returns the running brokers, by ID.
    public static List<NodeImage> brokers(ClusterImage image) {
        return image.nodes().values().stream()
                .filter(node -> node.isBroker() && !node.fenced())
                .sorted(Comparator.comparingInt(NodeImage::id))
                .toList();
    }

    /// Returns a message for each running broker that lacks a key with which another encrypts, or
    /// one that a backup needs; by node ID.
    public static SortedMap<Integer, String> differences(ClusterImage image) {
        var state = image.backups().state();
        var needed = new LinkedHashMap<Long, String>();
        for (var broker : brokers(image)) {
            of(broker.id(), state).getKeyIdsList().stream()
                    .limit(1)
                    .forEach(id -> needed.putIfAbsent(id, encryptor(broker.id())));
        }
        for (var backup : image.backups().published().reversed()) {
            needed.computeIfAbsent(
                    backup.getKeyId(),
                    _ -> "the backup %s was encrypted".formatted(BackupKeys.idOf(backup)));
        }
        var messages = new TreeMap<Integer, String>();
        for (var broker : brokers(image)) {
            var keys = of(broker.id(), state).getKeyIdsList();
            needed.forEach((id, use) -> {
                if (!keys.contains(id)) {
                    messages.putIfAbsent(broker.id(), lacks(broker.id(), id, use));
                }
            });
        }
        return messages;
    }

    /// Returns the message for a node that could not open a backup that `writerId` encrypts.
    public static String cannotOpen(int nodeId, long keyId, int writerId) {
        return lacks(nodeId, keyId, encryptor(writerId));
    }

    private static String encryptor(int nodeId) {
        return "node %s encrypts backups".formatted(nodeId);
    }

    private static String lacks(int nodeId, long keyId, String use) {
        return "Node %s lacks the key with the fingerprint %s, with which %s: add it to that node's backup.key.file."
                .formatted(nodeId, HexFormat.of().toHexDigits(keyId), use);
    }
}
