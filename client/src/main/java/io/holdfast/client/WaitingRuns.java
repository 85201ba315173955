package io.holdfast.client;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The records of a consumer that wait until the previous record of their key is accepted. Thread-safe. */
final class WaitingRuns {
    /** The waiting records of each run, by its first record. */
    private final Map<QueueDelivery, Deque<QueueDelivery>> runs = new HashMap<>();

    private record Key(int partition, ByteBuffer bytes) {}

    /** Takes the records of one response, and returns those that need not wait. */
    synchronized List<QueueDelivery> add(List<QueueDelivery> response) {
        if (response.stream().noneMatch(QueueDelivery::follows)) {
            return response;
        }
        List<QueueDelivery> free = new ArrayList<>();
        Map<Key, QueueDelivery> firsts = new HashMap<>();
        for (QueueDelivery delivery : response) {
            byte[] key = delivery.record().key();
            QueueDelivery first = key == null
                    ? null
                    : firsts.putIfAbsent(new Key(delivery.record().partition(), ByteBuffer.wrap(key)), delivery);
            if (first == null) {
                free.add(delivery);
            } else {
                delivery.joinRunOf(first);
                runs.computeIfAbsent(first, any -> new ArrayDeque<>()).add(delivery);
            }
        }
        return free;
    }

    /** Removes the record whose turn comes after this one; null if there is none. */
    synchronized @Nullable QueueDelivery removeNext(QueueDelivery accepted) {
        Deque<QueueDelivery> run = runs.get(accepted.firstOfRun());
        if (run == null) {
            return null;
        }
        QueueDelivery next = run.remove();
        if (run.isEmpty()) {
            runs.remove(accepted.firstOfRun());
        }
        return next;
    }

    /** Removes the waiting records of the run that has this record. */
    synchronized Collection<QueueDelivery> removeRunOf(QueueDelivery delivery) {
        Deque<QueueDelivery> run = runs.remove(delivery.firstOfRun());
        return run == null ? List.of() : run;
    }

    /** Removes the waiting records of each run in which one of them meets the condition. */
    synchronized List<QueueDelivery> removeRuns(Predicate<QueueDelivery> condition) {
        List<QueueDelivery> removed = new ArrayList<>();
        runs.values().removeIf(run -> run.stream().anyMatch(condition) && removed.addAll(run));
        return removed;
    }

    synchronized List<QueueDelivery> all() {
        return runs.values().stream().flatMap(Deque::stream).toList();
    }
}
