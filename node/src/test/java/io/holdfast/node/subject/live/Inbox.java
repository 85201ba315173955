package io.holdfast.node.subject.live;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.holdfast.record.LogRecord;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** A subscriber that keeps what it gets, and declines the messages whose sender it is. */
final class Inbox implements LiveReceiver {
    final Queue<LiveMessage> messages = new ConcurrentLinkedQueue<>();
    final Queue<Subject> unanswered = new ConcurrentLinkedQueue<>();
    final LiveSubscription subscription;
    volatile boolean declines;
    volatile @Nullable SubscriberBacklog backlog;

    Inbox(LiveBus bus, String filter) {
        this(bus, filter, null, false);
    }

    Inbox(LiveBus bus, String filter, String group) {
        this(bus, filter, group, false);
    }

    Inbox(LiveBus bus, String filter, @Nullable String group, boolean wantsLogs) {
        subscription = bus.subscribe(SubjectFilter.parse(filter), group, wantsLogs, this);
    }

    static LiveMessage message(String subject, String text) {
        return new LiveMessage(Subject.parse(subject), null, new LogRecord(0, null, text.getBytes(UTF_8), List.of()));
    }

    static LiveMessage message(String subject, int bytes) {
        return new LiveMessage(Subject.parse(subject), null, new LogRecord(0, null, new byte[bytes], List.of()));
    }

    static LiveMessage request(String subject, String replyTo) {
        return new LiveMessage(
                Subject.parse(subject), Subject.parse(replyTo), new LogRecord(0, null, new byte[0], List.of()));
    }

    static LiveMessage fromLog(String subject, LiveMessage.Origin origin) {
        LogRecord record = new LogRecord(0, null, origin.name().getBytes(UTF_8), List.of());
        return new LiveMessage(Subject.parse(subject), null, record, "topic", origin);
    }

    List<String> texts() {
        return messages.stream()
                .map(message -> new String(requireNonNull(message.record().value()), UTF_8))
                .toList();
    }

    @Override
    public boolean receive(LiveMessage message, @Nullable Object sender) {
        if (declines || equals(sender)) {
            return false;
        }
        SubscriberBacklog pending = backlog;
        if (pending == null || pending.offer(message.record().sizeInBytes())) {
            messages.add(message);
        }
        return true;
    }

    @Override
    public void noResponders(Subject replyTo) {
        unanswered.add(replyTo);
    }

    @Override
    public @Nullable SubscriberBacklog backlog() {
        return backlog;
    }
}
