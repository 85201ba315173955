package io.holdfast.protocols.mqtt.session.store;

import io.holdfast.internal.v1.ReadSessionsResponse;
import io.holdfast.node.request.Page;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/** Merges the pages of MQTT sessions from all shards, in the order of their client ids. */
final class SessionPageMerge {
    private SessionPageMerge() {}

    static <T> Page<T> join(
            List<ReadSessionsResponse> shards,
            Function<ReadSessionsResponse, List<T>> items,
            Function<T, String> clientId,
            int most) {
        List<Page<T>> pages = shards.stream()
                .map(shard -> new Page<>(items.apply(shard), shard.getMoreAfter()))
                .toList();
        return Page.merge(pages, clientId, Comparator.naturalOrder(), most);
    }
}
