package io.moldau.chaos.differential;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;

/// Maps the ids that one cluster assigned during a sequence to symbolic names, because two clusters
/// assign different ids to the same resources.
///
/// On the wire, topic and group names have the sequence's prefix, which isolates sequences from
/// each other. Reports omit the prefix.
final class SequenceNames {
    private static final Pattern PREFIXED = Pattern.compile("(User:)?s\\d+-.*", Pattern.DOTALL);

    private final String prefix;
    private final List<Integer> ports;
    private final Map<Object, String> namesById = new HashMap<>();
    private final Set<String> usedNames = new HashSet<>();

    /// @param ports the ports of the cluster's nodes
    SequenceNames(long sequence, List<Integer> ports) {
        this.prefix = "s" + sequence + "-";
        this.ports = ports;
    }

    /// Returns the name with this sequence's prefix.
    String onWire(String name) {
        return prefix + name;
    }

    /// Returns true if the name belongs to another sequence.
    boolean belongsToOtherSequence(String onWire) {
        return PREFIXED.matcher(onWire).matches() && !onWire.contains(prefix);
    }

    String withoutPrefix(String onWire) {
        return onWire.replace(prefix, "");
    }

    /// Registers the symbolic name of an id. A further id with the same name gets a numeric suffix.
    void register(Object id, String name) {
        if (namesById.containsKey(id)) {
            return;
        }
        var uniqueName = name;
        for (int i = 2; !usedNames.add(uniqueName); i++) {
            uniqueName = name + " (" + i + ")";
        }
        namesById.put(id, uniqueName);
    }

    String ofTopic(Uuid id) {
        return id.equals(Uuid.ZERO_UUID) ? "none" : namesById.getOrDefault(id, "(some id)");
    }

    String ofProducer(long id) {
        return id < 0 ? Long.toString(id) : namesById.getOrDefault(id, "(some id)");
    }

    String ofMember(String id) {
        return namesById.getOrDefault(
                id, id.length() > Uuid.ZERO_UUID.toString().length() ? "(some id)" : id);
    }

    /// Returns the name of a delegation token, by its id or its HMAC in hexadecimal.
    String ofToken(String idOrHmac) {
        return namesById.getOrDefault(idOrHmac, idOrHmac.isEmpty() ? "" : "(an unknown token)");
    }

    String ofPort(int port) {
        int node = ports.indexOf(port) + 1;
        return node > 0
                ? "(of node " + node + ")"
                : namesById.getOrDefault(port, Integer.toString(port));
    }

    boolean isNode(int id) {
        return id >= 1 && id <= ports.size();
    }
}
