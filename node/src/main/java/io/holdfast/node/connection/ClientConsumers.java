package io.holdfast.node.connection;

import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.record.WallClock;
import io.holdfast.v1.ConsumerKind;
import io.holdfast.v1.ConsumerStatus;
import io.holdfast.v1.SessionSubscription;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The consumers and subscriptions of one connection. Any thread. It calls their owners without its lock. */
public final class ClientConsumers {
    /** Further consumers of a connection that poll are served, but not listed. */
    static final int POLLING_MAX = 1_000;

    private static final int POLLING_BYTES = 600;

    private final ClientConnection connection;
    private final MemoryShare memory;
    private final Set<ClientConsumer> all = new LinkedHashSet<>(0);
    private final Map<ConsumerStatus, ClientConsumer> polling = new HashMap<>(0);
    private final Set<SubscriptionList> subscriptions = new LinkedHashSet<>(0);
    private long lastNumber;
    private volatile long incompleteUntilMs;
    private volatile boolean isClosed;

    /** @param memory for consumers that poll. The owners of the others count them */
    ClientConsumers(ClientConnection connection, MemoryShare memory) {
        this.connection = connection;
        this.memory = memory;
    }

    /** Lists a consumer until it is cancelled, or the connection closes. */
    public synchronized ClientConsumer add(ConsumerStatus identity, @Nullable HeldRecords held) {
        ClientConsumer consumer = new ClientConsumer(connection, ++lastNumber, identity, held);
        if (!isClosed) {
            all.add(consumer);
        }
        return consumer;
    }

    /** Lists a reader of a topic for a while. */
    public void read(String topic) {
        polled(
                ConsumerStatus.newBuilder()
                        .setKind(ConsumerKind.CONSUMER_KIND_READER)
                        .setTopic(topic),
                () -> null);
    }

    /** Lists a member of a consumer group for a while. See {@link ClientConsumer#onEviction}. */
    public void heartbeat(String group, String member, Runnable leave) {
        ClientConsumer consumer = polled(member(group, member), () -> null);
        if (consumer != null) {
            consumer.onEviction(leave);
        }
    }

    public void left(String group, String member) {
        ClientConsumer consumer;
        synchronized (this) {
            consumer = polling.get(member(group, member).setPolls(true).build());
        }
        if (consumer != null) {
            remove(consumer);
        }
    }

    private static ConsumerStatus.Builder member(String group, String member) {
        return ConsumerStatus.newBuilder()
                .setKind(ConsumerKind.CONSUMER_KIND_MEMBER)
                .setGroup(group)
                .setName(member);
    }

    /**
     * Lists the sender of a request for a while.
     *
     * @param held is asked if the consumer is new
     * @return null if there is no room for it
     */
    public @Nullable ClientConsumer polled(ConsumerStatus.Builder identity, Supplier<@Nullable HeldRecords> held) {
        return isClosed ? null : findOrAdd(identity.setPolls(true).build(), held);
    }

    private synchronized @Nullable ClientConsumer findOrAdd(
            ConsumerStatus identity, Supplier<@Nullable HeldRecords> held) {
        ClientConsumer consumer = polling.get(identity);
        if (consumer == null) {
            // Clients need this memory to connect, which matters more than the list.
            if (isClosed || polling.size() >= POLLING_MAX || memory.used() > memory.bytesMax() / 3) {
                incompleteUntilMs = WallClock.millis() + ClientConsumer.POLL_PAUSE_MS_MAX;
                return null;
            }
            memory.take(heapBytes(identity));
            consumer = add(identity, held.get());
            polling.put(identity, consumer);
        }
        consumer.polled();
        return consumer;
    }

    private static long heapBytes(ConsumerStatus identity) {
        return POLLING_BYTES + 2L * identity.getSerializedSize();
    }

    void remove(ClientConsumer consumer) {
        synchronized (this) {
            all.remove(consumer);
            if (polling.remove(consumer.identity(), consumer)) {
                memory.release(heapBytes(consumer.identity()));
            }
        }
        HeldRecords held = consumer.held();
        if (held != null) {
            held.unlisted();
        }
    }

    /** Oldest first. */
    public synchronized List<ClientConsumer> all() {
        return List.copyOf(all);
    }

    /** Those of one queue group. */
    public synchronized List<ClientConsumer> of(String topic, String group) {
        return all.stream()
                .filter(one -> one.identity().getGroup().equals(group)
                        && one.identity().getTopic().equals(topic))
                .toList();
    }

    boolean isIncomplete(long nowMs) {
        return nowMs < incompleteUntilMs;
    }

    public synchronized void addSubscriptions(SubscriptionList list) {
        if (!isClosed) {
            subscriptions.add(list);
        }
    }

    public synchronized void removeSubscriptions(SubscriptionList list) {
        subscriptions.remove(list);
    }

    private synchronized List<SubscriptionList> subscriptionLists() {
        return List.copyOf(subscriptions);
    }

    int subscriptionCount() {
        return subscriptionLists().stream().mapToInt(SubscriptionList::count).sum();
    }

    public List<SessionSubscription> subscriptions(int countMax) {
        return subscriptionLists().stream()
                .flatMap(list -> list.describe(countMax).stream())
                .limit(countMax)
                .sorted(Comparator.comparing(SessionSubscription::getName))
                .toList();
    }

    void close() {
        isClosed = true;
        all().forEach(this::remove);
    }
}
