package io.moldau.chaos.differential;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Finds the response of Kafka's transaction coordinator, which every node of Moldau must return.
final class TransactionRouting {
    private static final Set<ApiKeys> APIS =
            Set.of(
                    ApiKeys.ADD_OFFSETS_TO_TXN,
                    ApiKeys.ADD_PARTITIONS_TO_TXN,
                    ApiKeys.DESCRIBE_TRANSACTIONS,
                    ApiKeys.END_TXN,
                    ApiKeys.INIT_PRODUCER_ID);
    private static final String NOT_COORDINATOR = Errors.NOT_COORDINATOR.name();

    private TransactionRouting() {}

    /// Repeats a request on each node in turn, for as long as it gets NOT_COORDINATOR.
    ///
    /// @param send sends the request to the node with an index
    static Map<String, String> coordinatorResponse(
            ApiKeys key,
            Map<String, String> first,
            int nodeCount,
            IntFunction<Map<String, String>> send) {
        var response = first;
        for (int node = 0;
                node < nodeCount && APIS.contains(key) && response.containsValue(NOT_COORDINATOR);
                node++) {
            var next = send.apply(node);
            response = key == ApiKeys.DESCRIBE_TRANSACTIONS ? merge(response, next) : next;
        }
        return response;
    }

    /// The transactional ids of one request may have different coordinators.
    private static Map<String, String> merge(
            Map<String, String> earlier, Map<String, String> later) {
        var merged = new LinkedHashMap<>(earlier);
        Predicate<String> isMissing =
                path ->
                        NOT_COORDINATOR.equals(
                                earlier.get(
                                        path.substring(0, path.indexOf('.') + 1) + "error_code"));
        merged.keySet().removeIf(isMissing);
        later.keySet().stream()
                .filter(isMissing)
                .forEach(path -> merged.put(path, later.get(path)));
        return merged;
    }
}
