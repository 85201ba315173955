package io.holdfast.node.gateway.kafka.group;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Classic groups whose members have all left without committing an offset. Nothing of them is stored, but Kafka's clients expect that they
 * can still describe and delete them. Kept in memory only. Not thread-safe.
 */
final class EmptyGroups {
    /** Kafka removes such groups at this interval. */
    static final long KEEP_NANOS = TimeUnit.MINUTES.toNanos(10);

    static final int GROUPS_MAX = 200;

    private record Emptied(String protocolType, long atNanos) {}

    private final Map<String, Emptied> oldestFirst = new LinkedHashMap<>();

    void add(String name, String protocolType, long nowNanos) {
        remove(name);
        oldestFirst.put(name, new Emptied(protocolType, nowNanos));
        if (oldestFirst.size() > GROUPS_MAX) {
            remove(oldestFirst.keySet().iterator().next());
        }
    }

    /** False if there is no such group. */
    boolean remove(String name) {
        return oldestFirst.remove(name) != null;
    }

    /** The groups by name. First forgets those that are too old or obsolete. */
    Map<String, ClassicGroup.View> views(long nowNanos, Predicate<String> isObsolete) {
        oldestFirst
                .entrySet()
                .removeIf(one -> nowNanos - one.getValue().atNanos() > KEEP_NANOS || isObsolete.test(one.getKey()));
        Map<String, ClassicGroup.View> views = new LinkedHashMap<>();
        oldestFirst.forEach((name, group) ->
                views.put(name, new ClassicGroup.View(KafkaGroupAdmin.EMPTY, group.protocolType(), "", List.of())));
        return views;
    }
}
