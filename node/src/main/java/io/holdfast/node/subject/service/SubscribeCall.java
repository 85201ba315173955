package io.holdfast.node.subject.service;

import com.google.common.util.concurrent.MoreExecutors;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.OpenCall;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.ResponseStream;
import io.holdfast.node.request.SubjectNames;
import io.holdfast.node.subject.router.RouterSession;
import io.holdfast.record.WallClock;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.Start;
import io.holdfast.v1.SubscribeRequest;
import io.holdfast.v1.SubscribeResponse;
import io.holdfast.v1.Subscribed;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One Subscribe call. It subscribes at the router, finds where the homes begin, confirms the subscription, and then sends live and stored
 * messages while the client reads. Any thread may call it; the steps run one at a time.
 */
final class SubscribeCall implements OpenCall {
    /** While at most this much waits for the socket, the next response is prepared. */
    private static final int READY_BYTES = 256 << 10;

    private final SubscribeCalls.Shared shared;
    private final NodeContext node;
    private final RequestContext context;
    private final ResponseStream<SubscribeResponse> to;
    private final SubscribeRequest request;
    private final Consumer<SubscribeCall> onEnd;
    private final Executor steps;
    private final SubscribeResponses responses;
    private final LiveMessages live;
    private final RouterSession session;

    private @Nullable SubscriberPosition position;
    private @Nullable StoredSubscriptionReader following;
    private boolean isConfirmed;
    private boolean hasEnded;

    SubscribeCall(
            SubscribeCalls.Shared shared,
            RequestContext context,
            SubscribeRequest request,
            ResponseStream<SubscribeResponse> to,
            Consumer<SubscribeCall> onEnd) {
        this.shared = shared;
        this.node = shared.node();
        this.context = context;
        this.request = request;
        this.to = to;
        this.onEnd = onEnd;
        this.steps = MoreExecutors.newSequentialExecutor(node.executor());
        this.responses = new SubscribeResponses(
                context, to, request.getMessagePositions(), () -> position == null ? "" : position.text());
        this.live = new LiveMessages(shared.router(), responses, this::inOrder);
        this.session = shared.router()
                .open(() -> context.withDeadline(RequestContext.DEADLINE_DEFAULT), RouterSession.Listener.NONE);
    }

    void start() {
        to.bufferUpTo(READY_BYTES);
        to.onReady(() -> inOrder(this::resume));
        to.onCancel(() -> inOrder(this::close));
        inOrder(() -> {
            if (to.isCancelled()) {
                close();
            } else {
                subscribe();
            }
        });
    }

    private void inOrder(Runnable step) {
        steps.execute(() -> {
            try {
                if (!hasEnded) {
                    step.run();
                }
            } catch (RuntimeException e) {
                fail(Errors.ofRead(e));
            }
        });
    }

    private void subscribe() {
        List<SubjectFilter> filters = SubjectNames.filters(request.getSubjectsList()).stream()
                .distinct()
                .toList();
        String group = request.getGroup().isEmpty() ? null : request.getGroup();
        boolean isLive = request.getLive() || group != null;
        check(filters, isLive);
        int scope = SubscriberPosition.scope(node.state().publicClusterId(), filters);
        SubscriberPosition resumed =
                request.getAfter().isEmpty() ? null : SubscriberPosition.parse(request.getAfter(), scope);
        HomeAccess access = new HomeAccess(node, context, filters, resumed == null);
        for (int i = 0; i < filters.size(); i++) {
            session.subscribe(
                    filters.get(i),
                    group,
                    isLive,
                    live.receiver(filters.subList(0, i), isLive ? message -> false : access::follows),
                    this::end);
        }
        if (isLive) {
            session.synced().thenRun(() -> inOrder(this::confirm));
            return;
        }
        SubscriberPosition from = resumed == null ? firstPosition(scope) : resumed;
        // A node that cannot refresh its metadata still delivers live messages, and finds the other homes later.
        CompletableFuture.allOf(session.synced(), shared.refresh().refreshed())
                .whenComplete((ok, failure) -> inOrder(() -> follow(access, from)));
    }

    private void check(List<SubjectFilter> filters, boolean isLive) {
        if (filters.isEmpty()) {
            throw Refusal.invalid("name the subjects to subscribe to, such as orders.>");
        }
        if (isLive
                && (request.hasStart()
                        || request.getLastValues()
                        || !request.getAfter().isEmpty())) {
            throw Refusal.invalid("remove the start, the last values or the position: a live subscription, also one"
                    + " with a group, gets only new messages");
        }
        if (request.getStart().hasOffset()) {
            throw Refusal.invalid("start at earliest, latest or a time: each partition has offsets of its own");
        }
    }

    private SubscriberPosition firstPosition(int scope) {
        Start start = request.getStart();
        long sinceMs = WallClock.millis() - HomeSubjects.CLOCK_MARGIN_MS;
        if (start.hasTime() || start.hasEarliest()) {
            sinceMs = Math.max(0, Math.min(sinceMs, Headers.millis(start.getTime())));
        }
        SubscriberPosition first = new SubscriberPosition(scope, sinceMs);
        first.continueLastValues(request.getLastValues() ? 1 : 0, null);
        return first;
    }

    private void follow(HomeAccess access, SubscriberPosition from) {
        MetadataImage image = node.state().image();
        position = from;
        following = new StoredSubscriptionReader(shared, access, from, responses, this::inOrder, this::fail);
        following.update(image);
        if (!request.getAfter().isEmpty()) {
            confirm();
            return;
        }
        from.knowTopicsBefore(image.nextTopicId());
        Start start = request.getStart().getAtCase() == Start.AtCase.AT_NOT_SET
                ? Start.newBuilder().setLatest(true).build()
                : request.getStart();
        following.lookUp(start).thenRun(() -> inOrder(this::confirm));
    }

    private void confirm() {
        Subscribed.Builder subscribed =
                Subscribed.newBuilder().setHeader(node.headers().header());
        if (following != null) {
            subscribed.addAllTopics(following.topics());
        }
        responses.next().setSubscribed(subscribed);
        responses.send();
        isConfirmed = true;
        live.start();
        if (following != null) {
            following.start();
        }
    }

    private void resume() {
        live.send();
        if (following != null) {
            following.resume();
        }
    }

    /** The guard of its stream ends the call when the credentials expire. */
    @Override
    public void checkCredentials() {}

    /** Topics or permissions have changed. */
    @Override
    public void checkAgain() {
        inOrder(() -> {
            if (following != null) {
                following.update(node.state().image());
                following.retry();
            }
        });
    }

    /** Sends a sign of life if it is due, and repeats what has failed. */
    void tick() {
        inOrder(() -> {
            if (isConfirmed) {
                live.send();
                responses.keepAlive();
            }
            if (following != null) {
                following.retry();
            }
        });
    }

    void end(Refusal refusal) {
        inOrder(() -> fail(refusal));
    }

    private void fail(Refusal refusal) {
        if (!hasEnded) {
            close();
            to.fail(refusal);
        }
    }

    private void close() {
        hasEnded = true;
        session.close();
        live.stop();
        if (following != null) {
            following.stop();
        }
        onEnd.accept(this);
    }
}
