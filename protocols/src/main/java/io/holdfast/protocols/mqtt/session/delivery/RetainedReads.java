package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.node.log.follow.ConcurrencyLimit;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.protocols.mqtt.retained.RetainedMessages;
import io.holdfast.protocols.mqtt.retained.RetainedMessages.Page;
import io.holdfast.protocols.mqtt.retained.RetainedMessages.Retained;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/** Reads retained messages for the MQTT sessions of a node, within their memory. */
final class RetainedReads {
    /** A page counts for no session while it is being read. */
    private static final int READS_MAX = 16;

    private final RetainedMessages retained;
    private final ConcurrencyLimit turns;

    RetainedReads(RetainedMessages retained, Executor executor) {
        this.retained = retained;
        turns = new ConcurrencyLimit(READS_MAX, executor);
    }

    RetainedScans.Source of(SessionReadAhead session) {
        return (filters, after, messagesMax) -> session.read(
                        () -> turns.run(() -> retained.read(filters, after, messagesMax)),
                        RetainedReads::contents,
                        RetainedReads::shortened)
                .thenCompose(page -> retained.delivered(page.content()).thenApply(ok -> page));
    }

    static List<LiveMessage> contents(Page page) {
        return page.messages().stream()
                .map(one -> new LiveMessage(one.subject(), null, one.record()))
                .toList();
    }

    static Page shortened(Page page, List<LiveMessage> contents) {
        List<Retained> first = new ArrayList<>(contents.size());
        for (LiveMessage content : contents) {
            first.add(new Retained(
                    content.subject(),
                    content.record(),
                    page.messages().get(first.size()).retainedMs()));
        }
        return new Page(
                first,
                first.size() == page.messages().size()
                        ? page.next()
                        : first.get(first.size() - 1).subject());
    }
}
