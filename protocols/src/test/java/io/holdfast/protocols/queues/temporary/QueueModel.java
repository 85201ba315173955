package io.holdfast.protocols.queues.temporary;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.message.DeadLetterRoute.Cause;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.message.QueueSettings;
import io.holdfast.node.message.QueueSettings.Overflow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rules of one queue on plain lists. It checks each delivery that the real queue has made, where it would make one itself. */
final class QueueModel {
    static final long NEVER = Long.MAX_VALUE / 2;

    final List<Item> ready = new ArrayList<>();
    final List<Hold> holds = new ArrayList<>();
    final List<Consumer> consumers = new ArrayList<>();
    final List<String> deadLetters = new ArrayList<>();
    long now;

    private final QueueSettings settings;
    private final List<Item> delayed = new ArrayList<>();
    private final boolean isRemote;
    private int arrivals;
    private @Nullable Consumer active;

    static final class Item {
        final String body;
        final int priority;
        final long ttl;
        long deadline;
        int arrival;
        int deliveries;

        Item(String body, int priority, long ttl) {
            this.body = body;
            this.priority = priority;
            this.ttl = ttl;
        }
    }

    static final class Consumer {
        final Receiver receiver;
        final int priority;
        final boolean isExclusive;
        int limit;
        int held;
        boolean wasLowered;

        Consumer(Receiver receiver, int priority, boolean isExclusive, int limit) {
            this.receiver = receiver;
            this.priority = priority;
            this.isExclusive = isExclusive;
            this.limit = limit;
        }
    }

    record Hold(Item item, HeldMessage real, @Nullable Consumer consumer) {}

    QueueModel(QueueSettings settings, boolean isRemote) {
        this.settings = settings;
        this.isRemote = isRemote;
    }

    boolean add(Item item, long delay) {
        if (delay > 0) {
            item.deadline = now + delay;
            return delayed.add(item);
        }
        if (settings.overflow() != Overflow.DROP_HEAD && isTooLong(1, item.body.length())) {
            if (settings.overflow() == Overflow.REJECT_PUBLISH_DLX) {
                die(item, Cause.MAXLEN);
            }
            return false;
        }
        Duration ttl = settings.messageTtl();
        item.deadline = now + Math.min(item.ttl, ttl == null ? NEVER : ttl.toNanos());
        item.arrival = arrivals++;
        ready.add(item);
        deliver();
        return true;
    }

    private boolean isTooLong(int messages, int bytes) {
        Long lengthMax = settings.lengthMax();
        Long bytesMax = settings.bytesMax();
        int readyBytes = ready.stream().mapToInt(item -> item.body.length()).sum();
        return (lengthMax != null && ready.size() + messages > lengthMax)
                || (bytesMax != null && readyBytes + bytes > bytesMax);
    }

    private void die(Item item, Cause cause) {
        if (settings.deadLetterExchange() != null) {
            deadLetters.add(item.body + " " + cause);
        }
    }

    boolean admits(boolean isExclusive) {
        return consumers.stream().noneMatch(consumer -> consumer.isExclusive)
                && !(isExclusive && (!consumers.isEmpty() || settings.isSingleActiveConsumer()));
    }

    void subscribe(Consumer consumer) {
        consumers.add(consumer);
        active = active == null ? consumer : active;
        deliver();
    }

    void cancel(Consumer consumer) {
        consumers.remove(consumer);
        if (consumer == active) {
            active = consumers.stream()
                    .sorted(Comparator.comparingInt(other -> -other.priority))
                    .findFirst()
                    .orElse(null);
        }
        deliver();
    }

    void deliver() {
        ready.sort(Comparator.<Item>comparingInt(item -> -Math.min(item.priority, settings.priorityMax()))
                .thenComparingInt(item -> item.arrival));
        for (List<Consumer> chosen = eligible(); !ready.isEmpty() && !chosen.isEmpty(); chosen = eligible()) {
            Consumer consumer = chosen.stream()
                    .filter(candidate -> !candidate.receiver.messages.isEmpty())
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("no eligible consumer has got " + ready.get(0).body));
            consumer.held++;
            hold(consumer.receiver.messages.remove(0), consumer);
        }
        for (Item item : List.copyOf(ready)) {
            if (item.deadline <= now) {
                ready.remove(item);
                die(item, Cause.EXPIRED);
            }
        }
        while (settings.overflow() == Overflow.DROP_HEAD && isTooLong(0, 0)) {
            die(ready.remove(0), Cause.MAXLEN);
        }
    }

    private List<Consumer> eligible() {
        List<Consumer> withRoom = consumers.stream()
                .filter(consumer -> consumer == active || !settings.isSingleActiveConsumer())
                .filter(consumer -> consumer.held < consumer.limit)
                .toList();
        int best =
                withRoom.stream().mapToInt(consumer -> consumer.priority).max().orElse(0);
        return withRoom.stream().filter(consumer -> consumer.priority == best).toList();
    }

    void hold(HeldMessage real, @Nullable Consumer consumer) {
        Item item = ready.remove(0);
        assertThat(Receiver.body(real)).isEqualTo(item.body);
        assertThat(real.deliveryCount()).isEqualTo(++item.deliveries);
        holds.add(new Hold(item, real, consumer));
    }

    void settle(Hold hold, Verdict verdict) {
        holds.remove(hold);
        Long limit = settings.deliveryLimit();
        boolean returns = verdict == Verdict.REQUEUE || verdict == Verdict.RELEASE || verdict == Verdict.UNSEEN;
        if (verdict == Verdict.UNSEEN) {
            hold.item.deliveries--;
        }
        if (verdict == Verdict.REJECT) {
            die(hold.item, Cause.REJECTED);
        } else if (returns && limit != null && hold.item.deliveries > limit) {
            die(hold.item, Cause.DELIVERY_LIMIT);
        } else if (returns && hold.item.deadline <= now) {
            die(hold.item, Cause.EXPIRED);
        } else if (returns) {
            ready.add(hold.item);
        }
        if (!isOvertakenByItsCredit(hold)) {
            deliver();
        }
        if (hold.consumer != null) {
            hold.consumer.held--;
            deliver();
        }
    }

    /**
     * A message comes back before its credit does. But a queue learns of a lower limit only when it offers too much. While that offer travels
     * over a link, the credit returns, and the consumer can get its message again. Both orders keep all limits.
     */
    private boolean isOvertakenByItsCredit(Hold hold) {
        return isRemote
                && ready.equals(List.of(hold.item))
                && consumers.stream().anyMatch(consumer -> consumer.wasLowered)
                && hold.consumer != null
                && hold.consumer.receiver.bodies().contains(hold.item.body);
    }

    long nextEvent() {
        return Stream.concat(ready.stream(), delayed.stream())
                .mapToLong(item -> item.deadline)
                .min()
                .orElse(NEVER);
    }

    /** The time must not lie beyond the next event. */
    void moveTo(long time) {
        now = time;
        deliver();
        for (Item item : List.copyOf(delayed)) {
            if (item.deadline <= now) {
                delayed.remove(item);
                add(item, 0);
            }
        }
    }
}
