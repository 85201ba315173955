package io.holdfast.protocols.rabbitmq.management;

import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import com.google.common.primitives.Ints;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.JsonBodies;
import io.holdfast.node.gateway.JsonGateway.Response;
import io.holdfast.node.gateway.NamePattern;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The parameters that filter, sort and page a list, and choose its columns. */
final class ListQuery {
    private static final int PAGE_SIZE_DEFAULT = 100;
    private static final int PAGE_SIZE_MAX = 500;
    private static final Comparator<JsonNode> BY_VALUE = Comparator.comparing(JsonNode::getNodeType)
            .thenComparingDouble(value -> value.doubleValue(0))
            .thenComparing(value -> value.asString(""));

    private final ManagementCall call;
    /** 0 without pages. */
    private final int page;

    private final int pageSize;
    private final Predicate<String> names;
    private final List<List<String>> columns;

    ListQuery(ManagementCall call) {
        this.call = call;
        page = number("page", 0, Integer.MAX_VALUE);
        pageSize = number("page_size", PAGE_SIZE_DEFAULT, PAGE_SIZE_MAX);
        String name = hasFilter() ? call.parameter("name") : "";
        names = call.flag("use_regex")
                ? new NamePattern("(?i)" + name)::isFoundIn
                : one -> one.toLowerCase(Locale.ROOT).contains(name.toLowerCase(Locale.ROOT));
        columns = Splitter.on(',')
                .omitEmptyStrings()
                .splitToStream(call.parameter("columns"))
                .map(Splitter.on('.')::splitToList)
                .toList();
    }

    private int number(String name, int otherwise, int max) {
        if (call.parameter(name).isEmpty()) {
            return otherwise;
        }
        Integer number = Ints.tryParse(call.parameter(name));
        if (number == null || number < 1 || number > max) {
            throw Refusal.invalid("invalid_page_parameters: set " + name + " to a number from 1 to " + max);
        }
        return number;
    }

    /** As in RabbitMQ, a name filters only a list with pages. */
    boolean hasFilter() {
        return page > 0 && !call.parameter("name").isEmpty();
    }

    boolean wants(String name) {
        return names.test(name);
    }

    <T> Response list(List<T> all, Function<T, ObjectNode> json) {
        return filtered(
                hasFilter()
                        ? all.stream()
                                .filter(one ->
                                        wants(json.apply(one).path("name").asString("")))
                                .toList()
                        : all,
                all.size(),
                json);
    }

    /** @param total with the items that the filter has removed */
    <T> Response filtered(List<T> wanted, int total, Function<T, ObjectNode> json) {
        List<T> items = sorted(wanted, json);
        if (page == 0) {
            return JsonBodies.response(200, Json.lazily(items, json.andThen(this::select)));
        }
        List<List<T>> pages = Lists.partition(items, pageSize);
        if (page > Math.max(1, pages.size())) {
            return Json.error(400, "page_out_of_range", "the list has " + pages.size() + " pages");
        }
        List<T> shown = pages.isEmpty() ? List.of() : pages.get(page - 1);
        return JsonBodies.response(
                200,
                Json.object()
                        .put("total_count", total)
                        .put("filtered_count", items.size())
                        .put("item_count", shown.size())
                        .put("page", page)
                        .put("page_count", pages.size())
                        .put("page_size", pageSize)
                        .putPOJO("items", Json.lazily(shown, json.andThen(this::select))));
    }

    private <T> List<T> sorted(List<T> items, Function<T, ObjectNode> json) {
        String field = "/" + call.parameter("sort").replace('.', '/');
        List<T> rising = field.equals("/")
                ? items
                : items.stream()
                        .map(one -> Map.entry(json.apply(one).at(field), one))
                        .sorted(Map.Entry.comparingByKey(BY_VALUE))
                        .map(Map.Entry::getValue)
                        .toList();
        return call.flag("sort_reverse") ? Lists.reverse(rising) : rising;
    }

    Response one(ObjectNode object) {
        return JsonBodies.response(200, select(object));
    }

    private ObjectNode select(ObjectNode whole) {
        if (columns.isEmpty()) {
            return whole;
        }
        ObjectNode selected = Json.object();
        columns.forEach(column -> copy(whole, selected, column));
        return selected;
    }

    private static void copy(JsonNode from, ObjectNode to, List<String> path) {
        String name = path.get(0);
        if (path.size() > 1 && from.path(name).isObject()) {
            copy(from.path(name), to.withObjectProperty(name), path.subList(1, path.size()));
        } else if (from.has(name)) {
            to.set(name, from.path(name));
        }
    }
}
