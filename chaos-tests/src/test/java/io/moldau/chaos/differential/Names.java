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
final class Names {
    private static final Pattern NUMBERED = Pattern.compile("(User:)?s\\d+-.*", Pattern.DOTALL);

    private final String prefix;
    private final List<Integer> ports;
    private final Map<Object, String> known = new HashMap<>();
    private final Set<String> taken = new HashSet<>();

    /// @param ports the ports of the cluster's nodes
    Names(long sequence, List<Integer> ports) {
        this.prefix = "s" + sequence + "-";
        this.ports = ports;
    }

    /// Returns the name with this sequence's prefix.
    String onWire(String name) {
        return prefix + name;
    }

    /// Returns true if the name belongs to another sequence.
    boolean isForeign(String onWire) {
        return NUMBERED.matcher(onWire).matches() && !onWire.contains(prefix);
    }

    String plain(String onWire) {
        return onWire.replace(prefix, "");
    }

    /// Registers the symbolic name of an id. A further id with the same name gets a numeric suffix.
    void learn(Object id, String name) {
        if (known.containsKey(id)) {
            return;
        }
        var free = name;
        for (int i = 2; !taken.add(free); i++) {
            free = name + " (" + i + ")";
        }
        known.put(id, free);
    }

    String ofTopic(Uuid id) {
        return id.equals(Uuid.ZERO_UUID) ? "none" : known.getOrDefault(id, "(some id)");
    }

    String ofProducer(long id) {
        return id < 0 ? Long.toString(id) : known.getOrDefault(id, "(some id)");
    }

    String ofMember(String id) {
        return known.getOrDefault(
                id, id.length() > Uuid.ZERO_UUID.toString().length() ? "(some id)" : id);
    }

    /// Returns the name of a delegation token, by its id or its HMAC in hexadecimal.
    String ofToken(String idOrHmac) {
        return known.getOrDefault(idOrHmac, idOrHmac.isEmpty() ? "" : "(an unknown token)");
    }

    String ofPort(int port) {
        int node = ports.indexOf(port) + 1;
        return node > 0
                ? "(of node " + node + ")"
                : known.getOrDefault(port, Integer.toString(port));
    }
}
