package io.holdfast.consensus.queue;

import com.google.common.collect.Maps;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Which consumer has each message group of a logged or temporary queue. As in ActiveMQ, a group stays with the consumer that gets its first
 * message, until that consumer leaves or a message closes the group. Each selector has its own owners. Not stored, and not thread-safe.
 */
public final class MessageGroupOwners<C> {
    /** As in ActiveMQ. The group that has had no delivery for longest loses its owner first. */
    static final int GROUPS_MAX = 1_024;

    /** The key of a message without a group. */
    public static final int NO_GROUP = StickyKeys.NONE;

    /** @param key see {@link #keyOf} */
    public record Group(String selector, int key) {}

    private record Owner<C>(C consumer, long firstMessage) {}

    private final Map<Group, Owner<C>> owners = new LinkedHashMap<>(0);
    private final Map<Long, Group> byFirstMessage = new HashMap<>(0);
    private final Consumer<Group> freed;

    /** @param freed learns of each group that loses its owner */
    public MessageGroupOwners(Consumer<Group> freed) {
        this.freed = freed;
    }

    /** @param name the value of the header JMSXGroupID */
    public static int keyOf(byte @Nullable [] name) {
        return StickyKeys.hash(name);
    }

    public @Nullable C of(Group group) {
        Owner<C> owner = owners.get(group);
        return owner == null ? null : owner.consumer;
    }

    /**
     * @param message differs from that of the other messages of the queue
     * @param sequence the text of the header JMSXGroupSeq. A negative number closes the group
     */
    public void given(Group group, C consumer, long message, byte @Nullable [] sequence) {
        boolean closes = sequence != null && sequence.length > 0 && sequence[0] == '-';
        if (closes || !consumer.equals(of(group))) {
            free(group);
        }
        if (closes) {
            return;
        }
        Owner<C> owner = Objects.requireNonNullElse(owners.remove(group), new Owner<>(consumer, message));
        owners.put(group, owner);
        byFirstMessage.put(owner.firstMessage, group);
        if (owners.size() > GROUPS_MAX) {
            free(owners.keySet().iterator().next());
        }
    }

    /** A consumer that had no room for the first message after all does not keep its group. */
    public void returnedUnseen(long message) {
        Group group = byFirstMessage.get(message);
        if (group != null) {
            free(group);
        }
    }

    public void left(C consumer) {
        List.copyOf(Maps.filterValues(owners, owner -> owner.consumer.equals(consumer))
                        .keySet())
                .forEach(this::free);
    }

    private void free(Group group) {
        Owner<C> owner = owners.remove(group);
        if (owner != null) {
            byFirstMessage.remove(owner.firstMessage, group);
            freed.accept(group);
        }
    }
}
