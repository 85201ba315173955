package io.holdfast.protocols.nats.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.math.LongMath;
import com.google.common.primitives.Longs;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.node.gateway.ClientSocket;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.record.RecordHeader;
import io.holdfast.subject.Subject;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The pulls of one connection that wait for a consumer. They take turns. */
final class PullDemand implements Demand {
    private static final int PULL_BYTES = 768;
    private static final String TIMEOUT = "408 Request Timeout";
    private static final long NEVER = Long.MAX_VALUE / 4;

    /** A pull expires with its take, so that a short one gets messages too. It expires so much later if the take hangs. */
    private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** How long a pull that does not wait for messages waits for a leader. */
    private static final long NO_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ClientInboxes inboxes;
    private final ClientSocket socket;
    private final Deque<Pull> pulls = new ArrayDeque<>();

    /** When the wait of the last take ends. */
    private long takeEndNanos;

    private static final class Pull {
        private final Subject inbox;
        private final boolean isNoWait;
        private final long expiresNanos;
        private final long heartbeatNanos;
        private final long endNanos;
        private long messages;

        /** 0 for no limit. */
        private long bytes;

        private long activeNanos;
        private boolean hasMessages;
        private boolean isInTake;

        Pull(Subject inbox, JsonNode request, long nowNanos) {
            ApiJson.refuseIfSet(request, "group", "min_pending", "min_ack_pending", "priority");
            this.inbox = inbox;
            isNoWait = ApiJson.flag(request, "no_wait");
            expiresNanos = Math.min(NEVER, ApiJson.unsigned(request, "expires"));
            heartbeatNanos = Math.min(NEVER, ApiJson.unsigned(request, "idle_heartbeat"));
            ApiError.badIf(2 * heartbeatNanos > expiresNanos, 0, "heartbeat value too large");
            messages = Math.max(1, ApiJson.number(request, "batch"));
            bytes = Math.max(0, ApiJson.number(request, "max_bytes"));
            endNanos = nowNanos + (expiresNanos > 0 ? expiresNanos : isNoWait ? NO_WAIT_NANOS : NEVER);
            activeNanos = nowNanos;
        }

        boolean endsWhenDrained() {
            return isNoWait && (expiresNanos == 0 || hasMessages);
        }

        long waitNanos(long nowNanos) {
            return endsWhenDrained() ? 0 : Math.max(0, endNanos - nowNanos);
        }
    }

    PullDemand(ClientInboxes inboxes, ClientSocket socket) {
        this.inboxes = inboxes;
        this.socket = socket;
    }

    /**
     * @param body JSON, a number of messages, or empty for one message
     * @return whether the pull cannot wait as long as the last take does
     */
    boolean add(ConsumerDeclaration consumer, Subject inbox, String body, long nowNanos) {
        String refusal;
        try {
            Pull pull = new Pull(
                    inbox,
                    body.startsWith("{")
                            ? ApiJson.parse(body.getBytes(UTF_8))
                            : ApiJson.object().put("batch", Longs.tryParse(body)),
                    nowNanos);
            refusal = exceeded(consumer, pull);
            if (refusal == null) {
                socket.takeMemory(PULL_BYTES);
                pulls.add(pull);
                expireAfterReconnect(pull);
                return pull.waitNanos(nowNanos) < takeEndNanos - nowNanos;
            }
        } catch (ApiError e) {
            refusal = "400 Bad Request - " + e.getMessage();
        } catch (Refusal noMemory) {
            refusal = "409 Exceeded MaxWaiting";
        }
        inboxes.answer(Replies.status(inbox, refusal));
        return false;
    }

    /**
     * Pulls end with their connection. A client that relies on heartbeats would notice that only after it has missed several. It counts
     * what is pending over all its pulls, so one status ends them all.
     */
    private void expireAfterReconnect(Pull pull) {
        if (pull.heartbeatNanos > 0) {
            inboxes.answerAfterReconnect(
                    ending(pull.inbox, TIMEOUT, pending(one -> one.messages), pending(one -> one.bytes)));
        }
    }

    private long pending(ToLongFunction<Pull> amount) {
        return pulls.stream().mapToLong(amount).reduce(0, LongMath::saturatedAdd);
    }

    private @Nullable String exceeded(ConsumerDeclaration consumer, Pull pull) {
        long messages = consumer.number("max_batch");
        long expires = consumer.number("max_expires");
        long bytes = consumer.number("max_bytes");
        if (messages > 0 && pull.messages > messages) {
            return "409 Exceeded MaxRequestBatch of " + messages;
        }
        if (expires > 0 && pull.expiresNanos > expires) {
            return "409 Exceeded MaxRequestExpires of " + GoDurations.format(expires);
        }
        if (bytes > 0 && pull.bytes > bytes) {
            return "409 Exceeded MaxRequestMaxBytes of " + bytes;
        }
        return pulls.size() >= consumer.number("max_waiting") ? "409 Exceeded MaxWaiting" : null;
    }

    @Override
    public @Nullable Limits begin(ConsumerDeclaration consumer, long nowNanos) {
        long messages = 0;
        long bytes = 0;
        long waitNanos = WAIT_NANOS_MAX;
        for (Pull pull : pulls) {
            pull.isInTake = true;
            messages += Math.min(pull.messages, MESSAGES_MAX);
            bytes += pull.bytes == 0 ? BYTES_MAX : Math.min(pull.bytes, BYTES_MAX);
            waitNanos = Math.min(waitNanos, pull.waitNanos(nowNanos));
        }
        takeEndNanos = nowNanos + waitNanos;
        return pulls.isEmpty()
                ? null
                : new Limits((int) Math.min(messages, MESSAGES_MAX), Math.min(bytes, BYTES_MAX), waitNanos);
    }

    @Override
    public boolean offer(LiveMessage message, long nowNanos) {
        for (Pull pull = pulls.peek(); pull != null; pull = pulls.peek()) {
            int size = pull.bytes == 0 ? 0 : Replies.size(message);
            if (size > pull.bytes) {
                finish(pulls.remove(), "409 Message Size Exceeds MaxBytes");
            } else if (!inboxes.deliver(pull.inbox, message)) {
                finish(pulls.remove(), null);
            } else {
                pull.hasMessages = true;
                pull.activeNanos = nowNanos;
                pull.bytes -= size;
                if (--pull.messages == 0 || (size > 0 && pull.bytes == 0)) {
                    finish(pulls.remove(), pull.bytes > 0 ? "409 Batch Completed" : null);
                } else {
                    pulls.add(pulls.remove());
                }
                return true;
            }
        }
        return false;
    }

    @Override
    public void end(boolean isDrained, long nowNanos) {
        long soon = nowNanos + TimeUnit.MILLISECONDS.toNanos(1); // waits have whole milliseconds
        finishIf(pull -> isDrained && pull.isInTake && pull.endsWhenDrained() && !pull.hasMessages, "404 No Messages");
        finishIf(
                pull -> pull.isInTake && (pull.endNanos - soon <= 0 || (isDrained && pull.endsWhenDrained())), TIMEOUT);
    }

    @Override
    public long tick(ConsumerDeclaration consumer, RecordHeader @Nullable [] heartbeat, long nowNanos) {
        finishIf(pull -> !inboxes.listens(pull.inbox), null);
        finishIf(pull -> nowNanos - pull.endNanos > GRACE_NANOS, TIMEOUT);
        long next = NEVER;
        for (Pull pull : pulls) {
            if (pull.heartbeatNanos > 0 && heartbeat != null) {
                if (nowNanos - pull.activeNanos >= pull.heartbeatNanos) {
                    pull.activeNanos = nowNanos;
                    inboxes.answer(Replies.status(pull.inbox, PushDemand.HEARTBEAT, heartbeat));
                    expireAfterReconnect(pull);
                }
                next = Math.min(next, pull.activeNanos + pull.heartbeatNanos - nowNanos);
            }
        }
        return next;
    }

    private void finishIf(Predicate<Pull> isOver, @Nullable String status) {
        for (Iterator<Pull> all = pulls.iterator(); all.hasNext(); ) {
            Pull pull = all.next();
            if (isOver.test(pull)) {
                all.remove();
                finish(pull, status);
            }
        }
    }

    private void finish(Pull pull, @Nullable String status) {
        socket.releaseMemory(PULL_BYTES);
        if (status != null) {
            inboxes.answer(ending(pull.inbox, status, pull.messages, pull.bytes));
        }
    }

    private static LiveMessage ending(Subject inbox, String status, long messages, long bytes) {
        return Replies.status(
                inbox,
                status,
                Replies.header("Nats-Pending-Messages", messages),
                Replies.header("Nats-Pending-Bytes", bytes));
    }

    int waiting() {
        return pulls.size();
    }

    @Override
    public boolean isOver() {
        return pulls.isEmpty();
    }

    @Override
    public void close(@Nullable String status) {
        finishIf(pull -> true, status);
    }
}
