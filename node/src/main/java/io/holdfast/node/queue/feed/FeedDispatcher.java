package io.holdfast.node.queue.feed;

import com.google.common.collect.Iterables;
import io.holdfast.internal.v1.TakenRecord;
import io.holdfast.node.message.ConsumerSelector;
import io.holdfast.node.message.Credit;
import io.holdfast.node.response.Reservation;
import io.holdfast.node.response.ResponseRecipient;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** Counts and spends the credit of the admitted consumers of a feed, in the order of their selector. Only the tasks of the feed use it. */
final class FeedDispatcher {
    /** Limits one take. */
    static final int RECORDS_MAX = 2_000;

    private final ConsumerSelector<FeedConsumer> consumers;
    private final Runnable whenFree;

    /**
     * What the consumers could take now.
     *
     * @param priority the highest of the consumers with credit
     * @param credits how much of each credit the records need
     */
    record Demand(int records, int priority, Map<Credit, Integer> credits) {}

    /** @param whenFree runs on any thread when credit that was missing is there */
    FeedDispatcher(ConsumerSelector<FeedConsumer> consumers, Runnable whenFree) {
        this.consumers = consumers;
        this.whenFree = whenFree;
    }

    /** Takes no credit. */
    Demand demand() {
        Map<Credit, Integer> credits = new IdentityHashMap<>(4);
        int records = 0;
        int priority = 0;
        for (FeedConsumer consumer : consumers.ready()) {
            if (records == RECORDS_MAX) {
                break;
            }
            int wanted = consumer.hasRoom() && !consumers.isStandby(consumer) ? RECORDS_MAX - records : 0;
            for (Credit credit : consumer.credits) {
                wanted = Math.min(wanted, credit.available(whenFree) - credits.getOrDefault(credit, 0));
            }
            if (wanted > 0) {
                for (Credit credit : consumer.credits) {
                    credits.merge(credit, wanted, Integer::sum);
                }
                priority = records == 0 ? consumer.options.priority() : priority;
                records += wanted;
            }
        }
        return new Demand(records, priority, credits);
    }

    /** In whose name the next take reserves memory. One slow consumer must not make the others wait. The feed must have a consumer. */
    ResponseRecipient recipient() {
        for (FeedConsumer consumer : consumers.ready()) {
            if (!consumer.connection.recipient().isSlow()) {
                return consumer.connection.recipient();
            }
        }
        return consumers.ready().iterator().next().connection.recipient();
    }

    /** While memory is short, a client that has just read must not wait for its turn behind many that may never read. */
    void preferRecentReaders(long nowNanos) {
        consumers.sortReady(Comparator.comparingLong(consumer -> consumer.idleNanos(nowNanos)));
    }

    /** Takes the credit of a demand, as far as it is still there. {@link #dispatch} gives back what is left of it. */
    Map<Credit, Integer> reserve(Demand demand) {
        Map<Credit, Integer> reserved = new IdentityHashMap<>(4);
        demand.credits.forEach((credit, wanted) -> reserved.put(credit, credit.take(wanted, whenFree)));
        return reserved;
    }

    /**
     * Gives the first records to consumers, as long as these have credit.
     *
     * @param takesPart whether a consumer may get records
     * @param give adds a record to the outbox of a consumer
     * @return the number of records given
     */
    int dispatch(
            List<TakenRecord> records,
            Reservation memory,
            Map<Credit, Integer> reserved,
            Predicate<FeedConsumer> takesPart,
            BiConsumer<FeedConsumer, TakenRecord> give) {
        Map<Credit, Integer> pool = new IdentityHashMap<>(reserved);
        Set<FeedConsumer> served = new LinkedHashSet<>();
        // Takes of several partitions can arrive one after the other. If all outboxes are in use, they grow.
        boolean needsRoom = Iterables.any(consumers.ready(), FeedConsumer::hasRoom);
        Iterator<TakenRecord> next = records.iterator();
        int given = consumers.distribute(records.size(), consumer -> {
            boolean hadRoom = !needsRoom || consumer.hasRoom() || served.contains(consumer);
            boolean takes = hadRoom && takesPart.test(consumer) && takeCredit(consumer, pool);
            if (takes) {
                give.accept(consumer, next.next());
                served.add(consumer);
            }
            return takes;
        });
        unreserve(pool);
        served.forEach(consumer -> consumer.send(memory));
        return given;
    }

    static void unreserve(Map<Credit, Integer> reserved) {
        reserved.forEach((credit, left) -> {
            if (left > 0) {
                credit.giveBack(left);
            }
        });
    }

    /** Takes one from each credit of the consumer, or nothing. */
    private boolean takeCredit(FeedConsumer consumer, Map<Credit, Integer> pool) {
        List<Credit> credits = consumer.credits;
        for (Credit credit : credits) {
            if (pool.getOrDefault(credit, 0) == 0) {
                if (credit.take(1, whenFree) == 0) {
                    return false;
                }
                pool.put(credit, 1);
            }
        }
        credits.forEach(credit -> pool.merge(credit, -1, Integer::sum));
        return true;
    }
}
