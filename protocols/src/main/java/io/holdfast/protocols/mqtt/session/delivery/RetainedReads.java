package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.node.log.follow.ConcurrencyLimit;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.protocols.mqtt.retained.RetainedMessages;
import io.holdfast.protocols.mqtt.retained.RetainedMessages.Page;
import io.holdfast.protocols.mqtt.retained.RetainedMessages.Retained;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Reads retained messages for the MQTT sessions of a node, within their memory. */
final class RetainedReads {
    /** A page counts for no session while it is being read. */
    private static final int READS_MAX = 16;

    /** While a topic refuses one message after the other, each read can find one of them. The last read leaves it out. */
    private static final int ATTEMPTS = 3;

    private final RetainedMessages retained;
    private final ConcurrencyLimit turns;

    RetainedReads(RetainedMessages retained, Executor executor) {
        this.retained = retained;
        turns = new ConcurrencyLimit(READS_MAX, executor);
    }

    RetainedScans.Source of(SessionReadAhead session) {
        return (filters, after, messagesMax) -> delivered(
                () -> session.read(
                        () -> turns.run(() -> retained.read(filters, after, messagesMax)),
                        RetainedReads::contents,
                        RetainedReads::shortened),
                session.thread(),
                ATTEMPTS);
    }

    /** Reads again after a withdrawal, which has put the earlier message of the subject back. */
    private CompletableFuture<SessionReadAhead.Page<Page>> delivered(
            Supplier<CompletableFuture<SessionReadAhead.Page<Page>>> read, Executor thread, int attempts) {
        return read.get()
                .thenCompose(page -> retained.delivered(page.content()).thenCompose(valid -> {
                    if (attempts == 1
                            || valid.messages().size()
                                    == page.content().messages().size()) {
                        return CompletableFuture.completedFuture(new SessionReadAhead.Page<>(valid, page.memory()));
                    }
                    return CompletableFuture.runAsync(page.memory()::close, thread)
                            .thenComposeAsync(ok -> delivered(read, thread, attempts - 1), thread);
                }));
    }

    static List<LiveMessage> contents(Page page) {
        return page.messages().stream()
                .map(one -> new LiveMessage(one.subject(), null, one.record()))
                .toList();
    }

    static Page shortened(Page page, List<LiveMessage> contents) {
        List<Retained> first = new ArrayList<>(contents.size());
        for (LiveMessage content : contents) {
            first.add(page.messages().get(first.size()).with(content.record()));
        }
        return new Page(
                first,
                first.size() == page.messages().size()
                        ? page.next()
                        : first.get(first.size() - 1).subject());
    }
}
