package io.holdfast.protocols.nats;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.protocols.nats.headers.HeaderSupport;
import io.holdfast.protocols.nats.jetstream.ClientInboxes;
import io.holdfast.subject.FilterMap;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Finds the subscriptions of one client by subject, once it uses JetStream. On the event loop. */
final class SubscribedInboxes implements ClientInboxes {
    private final FilterMap<Set<Inbox>> byFilter = new FilterMap<>();
    private final HeaderSupport headers;
    private final BiConsumer<Refusal, String> refusals;
    private int turn;

    /** Many messages in a row go to one inbox. */
    private @Nullable Subject lastSubject;

    private List<Inbox> lastMatches = List.of();

    interface Inbox {
        SubjectFilter filter();

        /** Empty for none. */
        String group();

        /** Returns false if the subscription has ended. */
        boolean send(MessageFrame frame, boolean isAnswer);

        void sendAfterReconnect(MessageFrame frame);
    }

    SubscribedInboxes(HeaderSupport headers, BiConsumer<Refusal, String> refusals) {
        this.headers = headers;
        this.refusals = refusals;
    }

    void add(Inbox inbox) {
        Set<Inbox> same = Objects.requireNonNullElseGet(byFilter.get(inbox.filter()), () -> new LinkedHashSet<>(2));
        same.add(inbox);
        byFilter.put(inbox.filter(), same);
        lastSubject = null;
    }

    void remove(Inbox inbox) {
        Set<Inbox> same = byFilter.get(inbox.filter());
        if (same != null && same.remove(inbox) && same.isEmpty()) {
            byFilter.remove(inbox.filter());
        }
        lastSubject = null;
    }

    private List<Inbox> matches(Subject subject) {
        if (!subject.equals(lastSubject)) {
            List<Inbox> found = new ArrayList<>(1);
            byFilter.forEachMatch(subject, (filter, same) -> found.addAll(same));
            lastSubject = subject;
            lastMatches = found;
        }
        return lastMatches;
    }

    @Override
    public boolean listens(Subject subject) {
        return !matches(subject).isEmpty();
    }

    @Override
    public boolean isSubscribed(Subject subject, String group) {
        Set<Inbox> same = byFilter.get(SubjectFilter.of(subject));
        return same != null && same.stream().anyMatch(inbox -> inbox.group().equals(group));
    }

    @Override
    public boolean answer(LiveMessage message) {
        return send(message.subject(), message, true);
    }

    @Override
    public boolean deliver(Subject inbox, LiveMessage message) {
        return send(inbox, message, false);
    }

    @Override
    public void answerAfterReconnect(LiveMessage message) {
        matches(message.subject()).forEach(inbox -> inbox.sendAfterReconnect(MessageFrame.of(message, headers)));
    }

    /** Subscriptions in queue groups take turns. */
    private boolean send(Subject to, LiveMessage message, boolean isAnswer) {
        List<Inbox> found = matches(to);
        MessageFrame frame = MessageFrame.of(message, headers);
        boolean isSent = false;
        boolean hasGroupGotIt = false;
        int first = found.size() > 1 ? turn++ : 0;
        for (int i = 0; i < found.size(); i++) {
            Inbox inbox = found.get(Math.floorMod(first + i, found.size()));
            if ((inbox.group().isEmpty() || !hasGroupGotIt) && inbox.send(frame, isAnswer)) {
                isSent = true;
                hasGroupGotIt |= !inbox.group().isEmpty();
            }
        }
        return isSent;
    }

    @Override
    public void refuse(String subject, Refusal why) {
        refusals.accept(why, NatsErrors.ofPublish(subject, why));
    }
}
