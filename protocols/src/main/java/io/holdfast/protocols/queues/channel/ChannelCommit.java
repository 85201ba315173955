package io.holdfast.protocols.queues.channel;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.log.producer.TransactionSender;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.Errors;
import io.holdfast.node.task.FutureSequencer;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.TransactionRef;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Commits one transaction of an AMQP or STOMP channel. Logged queues take part in a transaction. Destinations in memory get their copies
 * after the decision.  One step follows the other.
 */
final class ChannelCommit {
    /** About the heap that the objects of a copy take. */
    private static final int COPY_BYTES = 256;

    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final BrokerContext parts;
    private final CopySender copySender;
    private final List<HeldMessage> accepted;
    private final List<List<MessageCopy>> messages = new ArrayList<>();
    private final List<PublishOutcome> outcomes = new ArrayList<>();
    private long bytes;
    private int records;

    ChannelCommit(BrokerContext parts, CopySender copySender, List<HeldMessage> accepted) {
        this.parts = parts;
        this.copySender = copySender;
        this.accepted = accepted;
    }

    /**
     * Adds the next message.
     *
     * @throws Refusal as soon as the copies exceed their limit, because each message can have thousands
     */
    void add(List<MessageCopy> copies) {
        for (MessageCopy copy : copies) {
            bytes += COPY_BYTES;
            if (copy instanceof MessageCopy.Logged logged) {
                bytes += logged.record().sizeInBytes();
                records++;
            }
        }
        long bytesMax = parts.node().config().limits().nodeBytesInFlightMax();
        if (bytes > bytesMax) {
            throw Refusal.invalid("commit more often, or raise limits.node-in-flight: the copies of the transaction"
                    + " for all its queues have more than " + bytesMax + " bytes");
        }
        messages.add(copies);
        outcomes.add(PublishOutcome.GONE);
    }

    /** Returns the outcome of each message. The caller settles the accepted messages afterwards. */
    CompletableFuture<List<PublishOutcome>> run() {
        // A single record is stored or not, without a transaction.
        boolean needsTransaction = records > 1 || ChannelConsumers.hasLogged(accepted);
        CompletableFuture<Void> decided =
                needsTransaction ? parts.transactions().run(this::write) : storeOutside();
        return decided.thenCompose(ok -> send(copy -> !(copy instanceof MessageCopy.Logged)))
                .thenApply(ok -> List.copyOf(outcomes));
    }

    private CompletableFuture<Void> write(TransactionRef transaction) {
        TransactionSender sender = new TransactionSender(parts.router().producer(), transaction);
        // Delayed copies come last, because a batch has only one kind.
        return CompletableFuture.allOf(
                storeInside(sender, copy -> !isDelayed(copy)),
                storeInside(sender, ChannelCommit::isDelayed),
                ChannelConsumers.acceptIn(transaction, accepted));
    }

    private CompletableFuture<?> storeInside(TransactionSender sender, Predicate<MessageCopy> which) {
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (int i = 0; i < messages.size(); i++) {
            int message = i;
            for (MessageCopy copy : messages.get(i)) {
                if (copy instanceof MessageCopy.Logged logged && which.test(copy)) {
                    writes.add(sender.store(logged.topic(), logged.subject(), logged.record(), logged.scheduled())
                            .thenAccept(result -> written(message, logged, result)));
                }
            }
        }
        return CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new));
    }

    private static boolean isDelayed(MessageCopy copy) {
        return copy instanceof MessageCopy.Logged logged && logged.scheduled() != null;
    }

    private void written(int message, MessageCopy.Logged copy, PublishResult result) {
        PublishOutcome outcome = copy.outcome(result);
        if (outcome != PublishOutcome.STORED && outcome != PublishOutcome.GONE) {
            throw Errors.refusal(result.getError());
        }
        note(message, outcome);
    }

    private CompletableFuture<Void> storeOutside() {
        return send(MessageCopy.Logged.class::isInstance)
                .thenAccept(all -> all.stream()
                        .reduce(PublishOutcome.GONE, PublishOutcome::and)
                        .checkNotLost());
    }

    private CompletableFuture<List<PublishOutcome>> send(Predicate<MessageCopy> which) {
        FutureSequencer sequencer = new FutureSequencer(parts.node().executor());
        List<CompletableFuture<PublishOutcome>> sent = new ArrayList<>();
        for (int i = 0; i < messages.size(); i++) {
            int message = i;
            List<MessageCopy> copies = messages.get(i).stream().filter(which).toList();
            sent.add(copySender.send(sequencer, copies).thenApply(known -> note(message, known)));
            // After the decision nobody can repeat a copy, so a large transaction must not overrun a temporary queue.
            sequencer.add(() -> Objects.requireNonNullElse(copySender.pause(), DONE));
        }
        return GrpcFutures.all(sent);
    }

    private synchronized PublishOutcome note(int message, PublishOutcome ofCopies) {
        outcomes.set(message, outcomes.get(message).and(ofCopies));
        return ofCopies;
    }
}
