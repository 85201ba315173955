package io.holdfast.protocols.jms.amqp10;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.protocols.jms.JmsSession;
import io.holdfast.protocols.jms.JmsTransaction;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.qpid.protonj2.engine.Connection;
import org.apache.qpid.protonj2.engine.Link;
import org.apache.qpid.protonj2.engine.Session;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.jspecify.annotations.Nullable;

/** The sessions and links of one open connection, and what they share. On the event loop. */
final class Amqp10Links {
    private static final int LINKS_PER_SESSION_MAX = 4_096;
    private static final int ENDPOINT_BYTES = 4 << 10;

    /** The engine keeps what it has decoded of a begin or an attach. */
    private static final int BYTES_PER_FRAME_BYTE = 16;

    final CommandConnection connection;
    final JmsSession jms;
    final int messageBytesMax;

    /** Closes the connection. */
    final Consumer<ErrorCondition> fail;

    final Map<Binary, JmsTransaction> transactions = new HashMap<>();

    /** Whether the engine's output is a message for the client, and not an answer. */
    boolean isDelivering;

    /** Of the frame that the engine handles. */
    int frameBytes;

    /** With the memory that each has taken. */
    private final Map<ServedLink, Long> links = new LinkedHashMap<>();

    Amqp10Links(
            CommandConnection connection,
            JmsSession jms,
            Connection amqp,
            int messageBytesMax,
            Consumer<ErrorCondition> fail) {
        this.connection = connection;
        this.jms = jms;
        this.messageBytesMax = messageBytesMax;
        this.fail = fail;
        amqp.sessionOpenHandler(this::begin)
                .senderOpenHandler(sender -> attach(sender, new ConsumerLink(this, sender)))
                .receiverOpenHandler(receiver -> attach(
                        receiver,
                        receiver.getRemoteTarget() instanceof Coordinator
                                ? new CoordinatorLink(this, receiver)
                                : new ProducerLink(this, receiver)));
    }

    private long takeMemory() {
        long bytes = ENDPOINT_BYTES + (long) BYTES_PER_FRAME_BYTE * frameBytes;
        connection.socket().takeMemory(bytes);
        return bytes;
    }

    private void begin(Session session) {
        long bytes = takeMemory();
        UnsettledDeliveries.install(session);
        session.setHandleMax(LINKS_PER_SESSION_MAX - 1)
                .closeHandler(ended -> {
                    connection.socket().releaseMemory(bytes);
                    answer(
                            end(served -> served.link.getSession() == session, Verdict.UNSEEN),
                            failure -> session.close());
                })
                .open();
    }

    private void attach(Link<?> link, ServedLink served) {
        if (link.getLinkedResource() != null) {
            throw Refusal.invalid("give each link of a session its own name");
        }
        links.put(served, takeMemory());
        link.setLinkedResource(served);
        link.detachHandler(detached -> answer(end(served, Verdict.UNSEEN), failure -> link.detach()));
        link.closeHandler(closed -> answer(
                end(served, Verdict.UNSEEN).thenComposeAsync(ok -> served.deleteTerminus(), connection.loop()),
                served::close));
        answer(FutureFailures.caught(served::prepare), failure -> {
            if (failure == null) {
                served.open();
            } else {
                served.fail(failure);
            }
        });
    }

    /** Reads no further frame until the work is done, and the client has its outcome. */
    private void answer(CompletableFuture<?> work, Consumer<@Nullable Throwable> tell) {
        connection.pauseUntil(afterwards(work, tell));
    }

    /** Goes on with the engine after the work, unless the connection has ended. */
    CompletableFuture<?> afterwards(CompletableFuture<?> work, Consumer<@Nullable Throwable> tell) {
        return work.whenCompleteAsync(
                (ok, failure) -> {
                    try {
                        if (!connection.output().hasEnded()) {
                            tell.accept(failure);
                        }
                    } catch (RuntimeException e) {
                        fail.accept(Amqp10Errors.of(e));
                    }
                },
                connection.loop());
    }

    private CompletableFuture<?> end(ServedLink served, Verdict unsettled) {
        Optional.ofNullable(links.remove(served)).ifPresent(connection.socket()::releaseMemory);
        served.detached();
        return served.end(unsettled);
    }

    private CompletableFuture<?> end(Predicate<ServedLink> which, Verdict unsettled) {
        return CompletableFuture.allOf(List.copyOf(links.keySet()).stream()
                .filter(which)
                .map(served -> end(served, unsettled))
                .toArray(CompletableFuture[]::new));
    }

    CompletableFuture<?> endAll(Verdict unsettled) {
        end(served -> true, unsettled);
        return jms.close();
    }

    /** @throws Refusal if it is not open */
    JmsTransaction transaction(Binary id) {
        JmsTransaction transaction = transactions.get(id);
        if (transaction == null) {
            throw Refusal.invalid("declare the transaction first: this connection does not have it");
        }
        return transaction;
    }
}
