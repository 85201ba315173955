package io.holdfast.protocols.mqtt.session.store;

import io.holdfast.internal.v1.ReadSessionsResponse;
import io.holdfast.node.request.Page;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Merges the pages of MQTT sessions from all shards, in the order of their client ids. */
final class SessionPageMerge {
    private SessionPageMerge() {}

    /** The page ends where the first shard has stopped, since that one may have further ids before those of the others. */
    static <T> Page<T> join(
            List<ReadSessionsResponse> shards,
            Function<ReadSessionsResponse, List<T>> items,
            Function<T, String> clientId,
            int most) {
        Optional<String> end = shards.stream()
                .filter(ReadSessionsResponse::hasMoreAfter)
                .map(ReadSessionsResponse::getMoreAfter)
                .min(Comparator.naturalOrder());
        List<T> all = shards.stream()
                .flatMap(shard -> items.apply(shard).stream())
                .filter(item -> end.isEmpty() || clientId.apply(item).compareTo(end.get()) <= 0)
                .sorted(Comparator.comparing(clientId))
                .toList();
        return all.size() > most
                ? new Page<>(all.subList(0, most), clientId.apply(all.get(most - 1)))
                : new Page<>(all, end.orElse(""));
    }
}
