package io.holdfast.node.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.consensus.ProducerIdSpace;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.dedup.MessageId;
import io.holdfast.consensus.metadata.NamedProducers;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Action;
import io.holdfast.v1.Sequence;
import org.jspecify.annotations.Nullable;

/**
 * Decides who may send batches of a producer. Otherwise, a user that may write to the same topic could use the sequences of another user's
 * producer, and the partition would take the next records of that producer for duplicates. Any thread.
 *
 * <p>Whoever has the permission for its name may use a named producer. A request proves the name by the id, which is a hash of it, so this
 * needs no metadata. A producer without a name belongs to the user who sends its first batch to a partition. The partition remembers that user.
 */
final class ProducerAccess {
    /** Stands for all nodes. A node stores the messages of many users as one producer, which no user may continue. */
    private static final long NODES = 1;

    private final AccessControl access;

    ProducerAccess(AccessControl access) {
        this.access = access;
    }

    /**
     * Checks the permission for a named producer.
     *
     * @return what stands for the sender in the partition; 0 if the partition must not check it
     * @throws Refusal PERMISSION_DENIED
     */
    long check(RequestContext context, @Nullable Sequence sequence) {
        Principal principal = context.principal();
        long id = sequence == null ? 0 : sequence.getProducerId();
        boolean isOutbox = id >= ProducerIdSpace.OUTBOXES_FROM && principal.isNode();
        if (id >= ProducerIdSpace.DEAD_LETTERS_FROM && !isOutbox) {
            throw Refusal.invalid(
                    "open a producer: ids from " + ProducerIdSpace.DEAD_LETTERS_FROM + " on are reserved");
        }
        if (sequence == null || !access.isEnforced()) {
            return 0;
        }
        if (id < ProducerIdSpace.NAMED_FROM) {
            return principal.isNode()
                    ? NODES
                    : MessageId.of(principal.name().getBytes(UTF_8)).high();
        }
        if (principal.isNode()) {
            return 0;
        }
        String name = sequence.getProducerName();
        boolean isProved = NamedProducers.id(name) == id;
        access.check(
                context, "Publish", Need.producer(Action.ACTION_PUBLISH, isProved ? name : id + " without its name"));
        return 0;
    }
}
