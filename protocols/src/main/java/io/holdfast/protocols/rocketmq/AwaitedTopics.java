package io.holdfast.protocols.rocketmq;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.holdfast.node.gateway.Catalog;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The topics that the consumers of one connection subscribe to, and that do not exist yet. Without a call, a consumer would find a new topic
 * only after 20 seconds. On the event loop.
 */
final class AwaitedTopics {
    private static final Duration PERIOD = Duration.ofMillis(500);

    private final RocketMqSession session;
    private final Catalog catalog;
    private final Consumer<String> rebalance;
    private final SetMultimap<String, String> byGroup = HashMultimap.create();
    private @Nullable Future<?> nextCheck;

    /** @param rebalance tells the member of a group to divide the queues again */
    AwaitedTopics(RocketMqSession session, Catalog catalog, Consumer<String> rebalance) {
        this.session = session;
        this.catalog = catalog;
        this.rebalance = rebalance;
    }

    /** @param topics by their names in Holdfast; none if the member has left */
    void subscribed(String group, Set<String> topics) {
        byGroup.get(group).retainAll(topics);
        topics.stream().filter(topic -> !exists(topic)).forEach(topic -> byGroup.put(group, topic));
        checkLater();
    }

    private void checkLater() {
        if (nextCheck == null && !byGroup.isEmpty()) {
            nextCheck = session.connection().schedule(PERIOD, this::check);
        }
    }

    /** The first rebalance only fetches the route. */
    private void check() {
        nextCheck = null;
        for (String group : Set.copyOf(byGroup.keySet())) {
            if (byGroup.get(group).removeIf(this::exists)) {
                rebalance.accept(group);
                session.connection().after(PERIOD, () -> rebalance.accept(group));
            }
        }
        checkLater();
    }

    private boolean exists(String topic) {
        return catalog.find(session.context(), topic) != null;
    }
}
