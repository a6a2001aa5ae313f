package io.moldau.chaos.differential;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Checks a ShareFetch response that delivers records again.
final class Redeliveries {
    private static final Pattern DELIVERY = Pattern.compile("(\\d+):(\\d+)");

    private record Delivery(long offset, int count) {}

    private Redeliveries() {}

    /// Returns true if one response continues the other, and Moldau's ends where its limits
    /// require.
    static boolean differOnlyInLength(ResponseDifference difference) {
        var field = difference.sibling("acquired_records");
        var kafka = parse(difference.expectedResponse().getOrDefault(field, ""));
        var moldau = parse(difference.actualResponse().getOrDefault(field, ""));
        int common = Math.min(kafka.size(), moldau.size());
        return common > 0
                && kafka.size() != moldau.size()
                && kafka.getFirst().count() > 1
                && kafka.subList(0, common).equals(moldau.subList(0, common))
                && followsLimits(moldau, kafka, difference.actualRequest());
    }

    /// Returns true if only Kafka has delivered a record more often than the current limit allows.
    static boolean exceedLimitOnlyInKafka(ResponseDifference difference) {
        int limit = Integer.parseInt(difference.actualRequest().get("(delivery limit)"));
        return highestCount(difference.expectedResponse()) > limit
                && highestCount(difference.actualResponse()) <= limit;
    }

    private static int highestCount(Map<String, String> response) {
        return response.entrySet().stream()
                .filter(field -> field.getKey().endsWith(".acquired_records"))
                .flatMap(field -> parse(field.getValue()).stream())
                .mapToInt(Delivery::count)
                .max()
                .orElse(0);
    }

    private static boolean followsLimits(
            List<Delivery> moldau, List<Delivery> kafka, Map<String, String> request) {
        int maxRecords = Integer.parseInt(request.get("max_records"));
        int deliveryLimit = Integer.parseInt(request.get("(delivery limit)"));
        int half = Math.max(2, Math.ceilDiv(deliveryLimit, 2));
        int count = moldau.getFirst().count();
        if (count > half) {
            return moldau.size() <= (count >= deliveryLimit ? 1 : maxRecords)
                    && moldau.stream().allMatch(each -> each.count() == count);
        }
        // Without an exact limit, the last batch is completed.
        int excessMax =
                "1".equals(request.get("share_acquire_mode"))
                        ? 0
                        : RecordSteps.BATCH_RECORDS_MAX - 1;
        boolean endsEarly =
                moldau.size() < Math.min(maxRecords, kafka.size())
                        && kafka.get(moldau.size()).count() <= half;
        return !endsEarly
                && moldau.size() <= maxRecords + excessMax
                && moldau.stream().allMatch(each -> each.count() <= half);
    }

    private static List<Delivery> parse(String acquired) {
        return DELIVERY.matcher(acquired)
                .results()
                .map(each ->
                        new Delivery(
                                Long.parseLong(each.group(1)), Integer.parseInt(each.group(2))))
                .toList();
    }
}
