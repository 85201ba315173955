package io.holdfast.node.request;

import com.google.protobuf.MessageLite;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A page of a list. The token of the next page is the key of the last item on this one. Items that are added or removed between two pages
 * therefore do not repeat or hide others.
 *
 * @param nextToken empty if this is the last page
 */
public record Page<T>(List<T> items, String nextToken) {
    private static final int SIZE_MAX = 1_000;

    /**
     * Selects a page of a list.
     *
     * @param all in the order of their keys
     * @param size from the request; 0 for the default
     * @param token from the request; empty for the first page
     */
    public static <T extends MessageLite> Page<T> of(List<T> all, Function<T, String> key, int size, String token) {
        int most = size(size);
        List<T> rest = token.isEmpty()
                ? all
                : all.stream()
                        .filter(item -> key.apply(item).compareTo(token) > 0)
                        .toList();
        List<T> items = ResponseSize.fitting(rest.subList(0, Math.min(most, rest.size())));
        return new Page<>(items, items.size() == rest.size() ? "" : key.apply(items.get(items.size() - 1)));
    }

    /** Merges the pages of several shards. The result ends where the first has stopped, since that one may have further keys before the others. */
    public static <T> Page<T> merge(List<Page<T>> shards, Function<T, String> key, Comparator<String> order, int most) {
        Optional<String> end = shards.stream()
                .map(Page::nextToken)
                .filter(token -> !token.isEmpty())
                .min(order);
        List<T> all = shards.stream()
                .flatMap(shard -> shard.items.stream())
                .filter(item -> end.isEmpty() || order.compare(key.apply(item), end.get()) <= 0)
                .sorted(Comparator.comparing(key, order))
                .toList();
        return all.size() > most
                ? new Page<>(all.subList(0, most), key.apply(all.get(most - 1)))
                : new Page<>(all, end.orElse(""));
    }

    /** The most items of a page, for the size that a request names. */
    public static int size(int requested) {
        return requested == 0 ? SIZE_MAX : Math.min(requested, SIZE_MAX);
    }
}
