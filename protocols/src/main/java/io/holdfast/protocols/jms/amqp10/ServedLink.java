package io.holdfast.protocols.jms.amqp10;

import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.request.Errors;
import io.holdfast.protocols.jms.JmsDestination;
import io.holdfast.protocols.jms.JmsSession;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.qpid.protonj2.engine.Link;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.transport.ConnectionError;
import org.jspecify.annotations.Nullable;

/** The node's end of a link. On the event loop. */
abstract class ServedLink {
    static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    final Amqp10Links context;
    final Link<?> link;
    private @Nullable JmsDestination dynamic;
    private @Nullable CompletableFuture<?> ended;

    ServedLink(Amqp10Links context, Link<?> link) {
        this.context = context;
        this.link = link;
    }

    /** Finds or creates the node of the link. */
    abstract CompletableFuture<?> prepare();

    /** Answers the attach, after {@link #prepare}. */
    abstract void open();

    /** Frees what the link has at the broker. */
    abstract CompletableFuture<?> release(Verdict unsettled);

    /** The client has detached or closed the link, or its session has ended. */
    abstract void detached();

    /** The client has closed the link, and not only detached it. */
    CompletableFuture<?> deleteTerminus() {
        return DONE;
    }

    /** A destination that ends with this link. */
    final CompletableFuture<JmsDestination> createDynamic(Symbol @Nullable [] capabilities) {
        JmsDestination destination = (Amqp10Addresses.has(capabilities, "temporary-topic")
                        ? JmsDestination.Kind.TEMPORARY_TOPIC
                        : JmsDestination.Kind.TEMPORARY_QUEUE)
                .named("ID:" + UUID.randomUUID() + ":1");
        dynamic = destination;
        return context.jms.declarations().create(destination).thenApply(ok -> destination);
    }

    final boolean hasEnded() {
        return ended != null;
    }

    /** It never fails: what is left ends with the connection. */
    final CompletableFuture<?> end(Verdict unsettled) {
        if (ended == null) {
            ended = DONE;
            ended = release(unsettled)
                    .thenCompose(ok -> dynamic == null
                            ? DONE
                            : CompletableFuture.allOf(context.jms.declarations().delete(dynamic)))
                    .exceptionally(failure -> null);
        }
        return ended;
    }

    /** A link that was never open is refused by an attach without a terminus. A node that cannot serve sends the client to another one. */
    final void fail(Throwable failure) {
        if (JmsSession.isOfThisNode(failure)) {
            context.fail.accept(Amqp10Errors.of(
                    ConnectionError.CONNECTION_FORCED, Errors.refusal(failure).message()));
        } else if (!hasEnded()) {
            end(Verdict.RELEASE);
            link.open();
            close(failure);
        }
    }

    final void close(@Nullable Throwable failure) {
        if (link.isLocallyOpen()) {
            link.setCondition(failure == null ? null : Amqp10Errors.of(failure));
            link.close();
        }
    }
}
