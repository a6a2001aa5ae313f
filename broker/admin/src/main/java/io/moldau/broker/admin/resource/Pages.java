package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.model.Page;
import io.moldau.broker.admin.model.PageQuery;
import io.moldau.broker.admin.model.TopicModel.TopicSummary;
import io.moldau.broker.admin.model.UnavailableNode;
import io.moldau.broker.admin.route.ApiException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Filters, sorts and pages a list of records by their JSON fields.
final class Pages {
    private static final int LIMIT_DEFAULT = 100;

    private static final ClassValue<JsonType.Struct> TYPES =
            new ClassValue<>() {
                @Override
                protected JsonType.Struct computeValue(Class<?> record) {
                    return JsonType.of(record);
                }
            };

    private Pages() {}

    /// @param order the default order, which also breaks ties
    static <T> Page<T> of(
            Class<T> itemClass,
            Collection<T> all,
            PageQuery query,
            Comparator<T> order,
            List<UnavailableNode> unavailable) {
        var type = TYPES.get(itemClass);
        int skip = ApiException.inRange(query.skip(), "skip", 0, 0, Integer.MAX_VALUE);
        int limit =
                ApiException.inRange(query.limit(), "limit", LIMIT_DEFAULT, 0, PageQuery.LIMIT_MAX);
        var search = Objects.requireNonNullElse(query.search(), "").toLowerCase(Locale.ROOT);
        var items = new ArrayList<>(all);
        if (!search.isEmpty()) {
            // A topic's id is random, so it would match most short texts.
            var fields =
                    type.fields().stream()
                            .filter(field ->
                                    field.type() == JsonType.Scalar.STRING
                                            && !(itemClass == TopicSummary.class
                                                    && field.name().equals("id")))
                            .toList();
            items.removeIf(item ->
                    fields.stream()
                            .noneMatch(field ->
                                    field.get(item) instanceof String text
                                            && text.toLowerCase(Locale.ROOT).contains(search)));
        }
        boolean isSorted = query.sort() != null && !query.sort().isEmpty();
        items.sort(query.descending() && !isSorted ? order.reversed() : order);
        var sorted =
                isSorted
                        ? sortedBy(items, sortField(type, query.sort()), query.descending())
                        : items.stream();
        return new Page<>(sorted.skip(skip).limit(limit).toList(), items.size(), unavailable);
    }

    static <T> Page<T> of(
            Class<T> itemClass, Collection<T> all, PageQuery query, Comparator<T> order) {
        return of(itemClass, all, query, order, List.of());
    }

    private static JsonType.Field sortField(JsonType.Struct type, String name) {
        var sortable = new ArrayList<String>();
        for (var field : type.fields()) {
            if (field.type() instanceof JsonType.Scalar
                    || field.type() instanceof JsonType.Enumeration) {
                if (field.name().equals(name)) {
                    return field;
                }
                sortable.add(field.name());
            }
        }
        throw ApiException.invalid(
                "'sort' must be one of %s.".formatted(String.join(", ", sortable)));
    }

    /// The sort is stable, and reads each item's field once.
    @SuppressWarnings("unchecked") // The values of one scalar field are mutually comparable.
    private static <T> Stream<T> sortedBy(
            List<T> items, JsonType.Field field, boolean isDescending) {
        record Keyed<I>(@Nullable Comparable<Object> key, I item) {}
        Comparator<Comparable<Object>> direction =
                isDescending ? Comparator.reverseOrder() : Comparator.naturalOrder();
        return items.stream()
                .map(item -> new Keyed<>((Comparable<Object>) field.get(item), item))
                .sorted(Comparator.comparing(Keyed::key, Comparator.nullsLast(direction)))
                .map(Keyed::item);
    }
}
