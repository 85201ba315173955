package io.holdfast.protocols.rabbitmq.stomp;

import com.google.common.primitives.Longs;
import io.holdfast.node.message.HeldMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Numbers the messages that one STOMP connection delivers, and keeps those that wait for ACK or NACK. They outlive their subscription. */
final class UnackedMessages {
    private final String idPrefix;
    private final Map<Long, Entry> entries = new HashMap<>();
    private long lastNumber;

    /** The messages of a subscription whose client settles all earlier ones with each. */
    static final class Line {
        private final Deque<Long> numbers = new ArrayDeque<>();
    }

    private record Entry(HeldMessage message, @Nullable Line line) {}

    /** @param session makes the ids differ from those of the client's earlier connections */
    UnackedMessages(String session) {
        this.idPrefix = session + "@@";
    }

    /** The id for a message that needs no ACK. */
    String nextId() {
        return idPrefix + ++lastNumber;
    }

    /**
     * Returns the id of the message.
     *
     * @param line null if the client settles each message by itself
     */
    String add(HeldMessage message, @Nullable Line line) {
        String id = nextId();
        entries.put(lastNumber, new Entry(message, line));
        if (line != null) {
            line.numbers.add(lastNumber);
        }
        return id;
    }

    /**
     * The number of the message that an ACK or NACK names.
     *
     * @throws StompError if no such message waits
     */
    long numberIn(StompFrame frame, StompVersion version) {
        String own = version == StompVersion.V1_2 ? "id" : "message-id";
        String other = version == StompVersion.V1_2 ? "message-id" : "id";
        String header = !frame.has(own) && frame.has(other) ? other : own;
        String id = frame.required(header, "Missing header");
        Long number = id.startsWith(idPrefix) ? Longs.tryParse(id.substring(idPrefix.length())) : null;
        if (number == null) {
            throw StompError.invalidHeader(header, "name a message that this connection has delivered");
        }
        if (!has(number)) {
            throw StompError.of(
                    "Message not found", "Message '" + id + "' is settled already, or its subscription has ack:auto");
        }
        return number;
    }

    boolean has(long number) {
        return entries.containsKey(number);
    }

    /** Removes a message and those that are settled with it, in their order. Empty if it does not wait. */
    List<HeldMessage> take(long number) {
        Entry named = entries.get(number);
        if (named == null) {
            return List.of();
        }
        Line line = named.line;
        if (line == null) {
            entries.remove(number);
            return List.of(named.message);
        }
        List<HeldMessage> taken = new ArrayList<>();
        while (!line.numbers.isEmpty() && line.numbers.element() <= number) {
            Entry earlier = entries.remove(line.numbers.remove());
            if (earlier != null) {
                taken.add(earlier.message);
            }
        }
        return taken;
    }
}
