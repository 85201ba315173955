package io.holdfast.node.subject.service;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.request.Bounds;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.SubjectNames;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.live.LiveReceiver;
import io.holdfast.node.subject.router.Router;
import io.holdfast.node.subject.router.RouterSession;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.MessageResult;
import io.holdfast.v1.Record;
import io.holdfast.v1.RequestReplyRequest;
import io.holdfast.v1.RequestReplyResponse;
import io.holdfast.v1.WriteOutcome;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One RequestReply call. It subscribes to a new subject that nobody can guess, and publishes the request when all nodes know that: the
 * reply can come through any of them. A request that a home has stored always waits, because a worker can still read it. Any thread.
 */
final class ReplyCall implements LiveReceiver {
    private static final long WAIT_MS_DEFAULT = 5_000;
    private static final long WAIT_MS_MAX = Duration.ofMinutes(10).toMillis();

    private final Subject subject;
    private final CompletableFuture<LiveMessage> reply = new CompletableFuture<>();

    /** Whether the request is published. Guarded by this object. */
    private WriteOutcome outcome = WriteOutcome.WRITE_OUTCOME_NOT_APPLIED;

    private boolean hasGivenUp;

    private ReplyCall(Subject subject) {
        this.subject = subject;
    }

    static CompletableFuture<RequestReplyResponse> run(
            NodeContext node, Router router, RequestContext context, RequestReplyRequest request) {
        Record record = request.getRecord();
        if (record.getSubject().isEmpty()) {
            throw Refusal.invalid("give the request a subject, such as prices.get");
        }
        if (!record.getReplyTo().isEmpty()) {
            throw Refusal.invalid("remove reply_to from the request: the node chooses the subject for the reply");
        }
        long waitMs = request.hasWait() ? Bounds.millis("a wait", request.getWait(), 1, WAIT_MS_MAX) : WAIT_MS_DEFAULT;
        ReplyCall call = new ReplyCall(SubjectNames.subject(record.getSubject()));
        RouterSession session = router.open(() -> context, RouterSession.Listener.NONE);
        ScheduledFuture<?> timeout = node.timer()
                .schedule(() -> node.executor().execute(() -> call.expire(waitMs)), waitMs, TimeUnit.MILLISECONDS);
        context.whenCancelledBefore(call.reply, () -> call.expire(waitMs));
        try {
            call.publish(session, record);
        } catch (Refusal refusal) {
            call.fail(refusal);
        }
        return call.reply
                .whenCompleteAsync(
                        (reply, failure) -> {
                            timeout.cancel(false);
                            session.close();
                        },
                        node.executor())
                .thenApply(reply -> RequestReplyResponse.newBuilder()
                        .setHeader(node.headers().header())
                        .setReply(RecordConversion.toApi(reply.record(), reply.subject(), reply.replyTo()))
                        .build());
    }

    private void publish(RouterSession session, Record record) {
        Subject inbox = Subject.parse(Subject.INBOX + "." + UUID.randomUUID());
        session.subscribe(SubjectFilter.of(inbox), null, false, this, this::revoke);
        Record asked = record.toBuilder().setReplyTo(inbox.toString()).build();
        session.synced()
                .thenCompose(ok -> !beginPublishing()
                        ? CompletableFuture.completedFuture(MessageResult.getDefaultInstance())
                        : session.publishAwaited(asked))
                .whenComplete((result, failure) -> {
                    if (failure != null) {
                        fail(Errors.refusal(failure));
                    } else if (result.hasError()) {
                        notConfirmed(Errors.refusal(result.getError()));
                    } else {
                        published();
                    }
                });
    }

    /** In an outage, a request can have reached a responder although it is not confirmed. */
    private void notConfirmed(Refusal why) {
        if (why.reason() != ErrorReason.ERROR_REASON_UNAVAILABLE
                || why.outcome() != WriteOutcome.WRITE_OUTCOME_UNKNOWN) {
            fail(why);
        }
    }

    @Override
    public boolean receive(LiveMessage message, @Nullable Object sender) {
        return reply.complete(message);
    }

    @Override
    public void noResponders(Subject replyTo) {
        fail(Refusal.of(
                ErrorReason.ERROR_REASON_NO_RESPONDERS,
                "start a subscriber, or correct the subject: nobody has subscribed to '" + subject + "'"));
    }

    private void expire(long waitMs) {
        WriteOutcome known = giveUp();
        String message = known == WriteOutcome.WRITE_OUTCOME_APPLIED
                ? "wait longer, or look at the subscribers of '" + subject
                        + "': the request was published, and none has replied"
                : "wait longer: the request to '" + subject + "' "
                        + (known == WriteOutcome.WRITE_OUTCOME_UNKNOWN ? "was not confirmed" : "was not published");
        fail(new Refusal(
                ErrorReason.ERROR_REASON_DEADLINE_EXPIRED,
                known,
                message + " within " + waitMs + " ms",
                null,
                Map.of()));
    }

    private void revoke(Refusal why) {
        fail(new Refusal(why.reason(), giveUp(), why.message(), why.retryAfter(), why.facts()));
    }

    /** Returns false if the caller has learned that nothing is published. */
    private synchronized boolean beginPublishing() {
        outcome = WriteOutcome.WRITE_OUTCOME_UNKNOWN;
        return !hasGivenUp;
    }

    private synchronized void published() {
        outcome = WriteOutcome.WRITE_OUTCOME_APPLIED;
    }

    private synchronized WriteOutcome giveUp() {
        hasGivenUp = true;
        return outcome;
    }

    private void fail(Refusal refusal) {
        reply.completeExceptionally(refusal);
    }
}
