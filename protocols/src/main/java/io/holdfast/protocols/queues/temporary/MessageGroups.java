package io.holdfast.protocols.queues.temporary;

import io.holdfast.consensus.queue.MessageGroupOwners;
import io.holdfast.consensus.queue.MessageGroupOwners.Group;
import io.holdfast.node.message.MessageSelector;
import io.holdfast.record.HeaderNames;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Keeps each message group of a temporary queue with one consumer at a time. The queue's lock guards it. */
final class MessageGroups<C> {
    private record Holding<C>(C consumer, int messages) {}

    private final MessageGroupOwners<C> owners = new MessageGroupOwners<>(this::freed);
    private final Map<Integer, Holding<C>> held = new HashMap<>(0);
    private final Set<Group> awaitedFromOwner = new HashSet<>(0);
    private final Set<Integer> awaitedFromHolder = new HashSet<>(0);
    private final Runnable keysMoved;

    /** @param keysMoved runs when a consumer may get messages that it had to pass over */
    MessageGroups(Runnable keysMoved) {
        this.keysMoved = keysMoved;
    }

    void leave(C consumer) {
        owners.left(consumer);
    }

    boolean mayGet(C consumer, MessageSelector selector, int key) {
        if (key == MessageGroupOwners.NO_GROUP) {
            return true;
        }
        Group group = new Group(selector.text(), key);
        C owner = owners.of(group);
        if (owner != null && !owner.equals(consumer)) {
            awaitedFromOwner.add(group);
            return false;
        }
        Holding<C> holding = held.get(key);
        if (holding != null && !holding.consumer.equals(consumer)) {
            awaitedFromHolder.add(key);
            return false;
        }
        return true;
    }

    void given(C consumer, MessageSelector selector, QueuedMessage entry) {
        int key = entry.key;
        if (key != MessageGroupOwners.NO_GROUP) {
            owners.given(
                    new Group(selector.text(), key),
                    consumer,
                    entry.number,
                    QueuedMessage.header(entry.message, HeaderNames.GROUP_SEQUENCE));
            held.merge(key, new Holding<>(consumer, 1), (before, one) -> new Holding<>(consumer, before.messages + 1));
        }
    }

    void ended(QueuedMessage entry, boolean isUnseen) {
        int key = entry.key;
        if (isUnseen) {
            owners.returnedUnseen(entry.number);
        }
        held.computeIfPresent(
                key,
                (any, before) -> before.messages == 1 ? null : new Holding<>(before.consumer, before.messages - 1));
        if (!held.containsKey(key) && awaitedFromHolder.remove(key)) {
            keysMoved.run();
        }
    }

    private void freed(Group group) {
        if (awaitedFromOwner.remove(group)) {
            keysMoved.run();
        }
    }
}
