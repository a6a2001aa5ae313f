package io.moldau.broker.group.consumer;

import java.util.Collection;
import java.util.List;
import java.util.Map;

/// The server-side assignors that groups may use, in the order of `group.consumer.assignors`. The
/// first one is the default if no member requests an assignor.
///
/// @param names such as `uniform`
public record Assignors(List<String> names) {
    private static final Map<String, Assignor> KNOWN =
            Map.of("uniform", new UniformAssignor(), "range", new RangeAssignor());

    public static final Assignors ALL = new Assignors(List.of("uniform", "range"));

    /// @param configured names of built-in assignors, or Kafka's class names for them
    /// @throws IllegalArgumentException for any other name
    public static Assignors of(List<String> configured) {
        var resolved =
                configured.stream()
                        .map(name ->
                                switch (name.strip()) {
                                    case "org.apache.kafka.coordinator.group.assignor.UniformAssignor" ->
                                            "uniform";
                                    case "org.apache.kafka.coordinator.group.assignor.RangeAssignor" ->
                                            "range";
                                    default -> name.strip();
                                })
                        .distinct()
                        .toList();
        if (!KNOWN.keySet().containsAll(resolved)) {
            throw new IllegalArgumentException("unknown assignor in " + configured);
        }
        return resolved.isEmpty() ? ALL : new Assignors(resolved);
    }

    public boolean contains(String name) {
        return names.contains(name);
    }

    /// Returns the assignor that most members request.
    String chosenBy(Collection<ConsumerMember> members) {
        var chosen = names.getFirst();
        long mostVotes = 0;
        for (var name : names) {
            long votes =
                    members.stream()
                            .filter(member -> member.assignor.filter(name::equals).isPresent())
                            .count();
            if (votes > mostVotes) {
                chosen = name;
                mostVotes = votes;
            }
        }
        return chosen;
    }

    static Assignor get(String name) {
        return KNOWN.get(name);
    }
}
