package io.holdfast.node.message;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a queue has chosen for one consumer, until its gateway sends them. None of them overtakes a message that the consumer
 * returns meanwhile. Only on the thread that also handles the consumer's settlements.
 */
public final class UnsentMessages {
    private final Deque<HeldMessage> messages = new ArrayDeque<>(0);

    /** For a gateway that sends a batch at once. Returns the number of messages that it has got. */
    public static int send(List<HeldMessage> batch, Consumer<HeldMessage> gateway) {
        UnsentMessages unsent = new UnsentMessages();
        unsent.add(batch);
        int count = 0;
        for (HeldMessage next = unsent.next(); next != null; next = unsent.next()) {
            gateway.accept(next);
            count++;
        }
        return count;
    }

    public void add(List<HeldMessage> batch) {
        messages.addAll(batch);
    }

    public boolean isEmpty() {
        return messages.isEmpty();
    }

    /** The message to send now. Null if there is none, or if all had to go back to their queue. */
    public @Nullable HeldMessage next() {
        if (!messages.isEmpty() && messages.element().mayOvertake()) {
            giveBack();
        }
        return messages.poll();
    }

    public void giveBack() {
        while (!messages.isEmpty()) {
            messages.remove().settle(HeldMessage.Verdict.UNSEEN);
        }
    }
}
