package io.holdfast.protocols.rabbitmq.stomp;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.protocols.rabbitmq.channel.BrokerSession;
import io.holdfast.protocols.rabbitmq.channel.ContentMemory;
import io.holdfast.protocols.rabbitmq.stomp.StompTransactions.Transaction;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Handles the frames of a STOMP client that has connected, one after the other. While the broker declares, subscribes or commits, the
 * connection reads nothing. It does not wait for messages to be stored. On the event loop.
 */
final class StompSession {
    private final StompContext peer;
    private final BrokerSession broker;
    private final StompReplyQueue answers;
    private final StompSubscriptions subscriptions;
    private final SendHandler sends;
    private final StompTransactions transactions;

    /** @param clientId of CONNECT */
    StompSession(StompContext peer, BrokerSession broker, ContentMemory.Share memory, @Nullable String clientId) {
        NamedQueues queues = new NamedQueues(peer);
        this.peer = peer;
        this.broker = broker;
        this.answers = peer.answers();
        this.subscriptions = new StompSubscriptions(peer, queues, clientId);
        this.sends = new SendHandler(peer, queues, subscriptions);
        this.transactions = new StompTransactions(peer, memory, sends::check);
    }

    void handle(StompFrame frame) {
        ByteString receipt = frame.headers().get("receipt");
        if (frame.command().equals("DISCONNECT")) {
            // When the client has the receipt, its ACKs have taken effect, and others can get its messages and the
            // names of its queues.
            answers.addLast(peer.channel().synced().thenComposeAsync(synced -> broker.close(), peer), receipt);
            return;
        }
        CompletableFuture<?> outcome;
        try {
            outcome = run(frame);
        } catch (StompError | Refusal e) {
            outcome = CompletableFuture.failedFuture(e);
        }
        answers.add(outcome, receipt);
    }

    private CompletableFuture<?> run(StompFrame frame) {
        return switch (frame.command()) {
            case "SEND" -> sends.send(frame, transactions.join(frame));
            case "ACK", "NACK" -> settle(frame, transactions.join(frame));
            case "SUBSCRIBE" -> answers.pauseFor(subscriptions.subscribe(frame));
            case "UNSUBSCRIBE" -> answers.pauseFor(subscriptions.unsubscribe(frame));
            case "COMMIT" -> answers.pauseFor(transactions.commit(frame));
            case "BEGIN" -> {
                transactions.begin(frame);
                yield StompReplyQueue.DONE;
            }
            case "ABORT" -> {
                transactions.abort(frame);
                yield StompReplyQueue.DONE;
            }
            case "CONNECT", "STOMP" -> throw StompError.fatal("Illegal command", "The client has connected already");
            default -> throw StompError.of("Bad command", "Could not interpret command \"" + frame.command() + "\"");
        };
    }

    private CompletableFuture<?> settle(StompFrame frame, @Nullable Transaction transaction) {
        long number = peer.unsettled().numberIn(frame, answers.version());
        Verdict verdict = frame.command().equals("ACK")
                ? Verdict.ACCEPT
                : frame.flag("requeue", true) ? Verdict.REQUEUE : Verdict.REJECT;
        if (transaction != null) {
            transaction.settle(number, verdict);
            return StompReplyQueue.DONE;
        }
        peer.unsettled().take(number).forEach(held -> held.settle(verdict));
        return frame.has("receipt") ? peer.channel().synced() : StompReplyQueue.DONE;
    }

    /** Delivers no further messages. */
    void stop() {
        subscriptions.stop();
    }
}
