package io.holdfast.node.queue;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.node.connection.ClientConsumer;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.RequestStream;
import io.holdfast.node.request.ResponseStream;
import io.holdfast.node.response.ReadAllowance;
import io.holdfast.v1.ConsumerStatus;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.PollRequest;
import io.holdfast.v1.PollResponse;
import io.holdfast.v1.ReceiveRequest;
import io.holdfast.v1.ReceiveResponse;
import io.holdfast.v1.SettleRequest;
import io.holdfast.v1.SettleResponse;
import io.holdfast.v1.Settlement;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One Receive call. It polls while the client has given credit and the connection accepts data without buffering. A poll leases at most as many
 * records as there is credit, so that no record is leased that the client has not asked for. Settlements are written as they arrive,
 * several at a time, and answered in order. When the client ends its side, or the node stops, the call leases nothing more, and ends when it
 * has sent all answers.
 */
final class ReceiveCall implements RequestStream<ReceiveRequest> {
    private static final long SIGN_OF_LIFE_SECONDS = 5;
    private static final int SETTLES_UNDER_WAY_MAX = 64;

    /** What the members of queue groups can do. Any thread; does not block. */
    interface Queues {
        /** Finds the group of a poll, or creates it. */
        CompletableFuture<GroupRow> group(RequestContext context, PollRequest request);

        /**
         * Leases records, and waits for some.
         *
         * @param until in {@link System#nanoTime}
         */
        CompletableFuture<PollResponse> poll(RequestContext context, PollRequest request, GroupRow group, long until);

        CompletableFuture<SettleResponse> settle(RequestContext context, GroupRow group, SettleRequest request);

        /** Returns records that no member has received. This does not count as a failure. */
        void release(GroupRow group, List<Delivery> deliveries);

        /** Returns what the call's tokens must begin with, so that it is {@link #noticed told} about their settlements. */
        ByteString registerWindow(ReceiveCall call);

        /** An empty response, for times without records. */
        PollResponse signOfLife();

        ClientLeases newLeases();

        /** The member, as operators see it. */
        ConsumerStatus.Builder describe(GroupRow group, PollRequest request);
    }

    private final RequestContext context;
    private final ResponseStream<ReceiveResponse> to;
    private final Queues queues;
    private final Executor executor;
    private final ScheduledExecutorService timer;
    private final Deque<CompletableFuture<SettleResponse>> settles = new ArrayDeque<>();
    private @Nullable PollRequest open;
    private @Nullable GroupRow group;
    private final ReceiveCredit credit = new ReceiveCredit();
    private final LoneDelivery lone = new LoneDelivery();
    private final ClientLeases leases;
    private @Nullable LeaseWindow window;
    private boolean polling;
    private boolean speaksLater;
    /** Completes when nothing more is to be leased. Records that were leased meanwhile are released. */
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    /** Completes when the stream is closed. */
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    ReceiveCall(
            RequestContext context,
            ResponseStream<ReceiveResponse> to,
            Queues queues,
            Executor executor,
            ScheduledExecutorService timer) {
        this.context = context.until(closed);
        this.to = to;
        this.queues = queues;
        this.executor = executor;
        this.timer = timer;
        leases = queues.newLeases();
        to.requestManually();
        to.request(1);
        to.onReady(this::pollIfMay);
        to.onCancel(this::close);
    }

    /** Completes when the call has ended. */
    CompletableFuture<Void> closed() {
        return closed;
    }

    private void close() {
        finished.complete(null);
        closed.complete(null);
    }

    @Override
    public void receive(ReceiveRequest request) {
        try {
            switch (request.getRequestCase()) {
                case OPEN -> open(request.getOpen());
                case CREDIT, WINDOW, LEASE -> {
                    changeTerms(request);
                    pollIfMay();
                    to.request(1);
                }
                case SETTLE -> settle(request.getSettle());
                default -> throw Refusal.invalid("send open, credit or settlements");
            }
        } catch (Refusal e) {
            fail(e);
        }
    }

    private synchronized void changeTerms(ReceiveRequest request) {
        if (request.hasLease()) {
            if (open == null) {
                throw Refusal.invalid("open the stream before you change its lease");
            }
            PollRequest changed = open.toBuilder().setLease(request.getLease()).build();
            QueueOperations.check(changed);
            open = changed;
        } else if (window != null || (request.hasWindow() && !credit.isSpent())) {
            throw Refusal.invalid("send either credit or one window");
        } else if (request.hasWindow()) {
            window = new LeaseWindow(queues.registerWindow(this), request.getWindow(), credit, leases);
        } else {
            credit.add(request.getCredit());
        }
    }

    /** A node has got these settlements for records of this call's window. */
    void noticed(long groupId, List<Settlement> settlements) {
        synchronized (this) {
            if (window == null || group == null || group.getGroupId() != groupId) {
                return;
            }
            leases.settled(settlements, group.getConfig().getLease());
        }
        freeIfSettled(settlements);
        pollIfMay();
    }

    private void open(PollRequest request) {
        QueueOperations.check(request);
        synchronized (this) {
            if (open != null) {
                throw Refusal.invalid("use another stream for another group: this one is already open");
            }
            open = request;
        }
        queues.group(context, request).whenComplete((found, failure) -> {
            if (failure != null) {
                fail(failure);
                return;
            }
            synchronized (this) {
                group = found;
            }
            list(found, request);
            pollIfMay();
            to.request(1); // requests the next message only now, because settlements need the group
        });
    }

    private void list(GroupRow of, PollRequest request) {
        ClientConsumer listed =
                context.client().consumers().add(queues.describe(of, request).build(), leases);
        listed.onEviction(() -> {
            finished.complete(null);
            queues.release(of, leases.tokens());
        });
        closed.thenRun(() -> {
            leases.unlisted();
            listed.cancel();
        });
    }

    private void pollIfMay() {
        PollRequest request;
        GroupRow of;
        CompletableFuture<Void> before;
        synchronized (this) {
            if (finished.isDone() || polling || open == null || group == null) {
                return;
            }
            leases.dropExpired();
            if (credit.isSpent()) {
                speakLater();
                return;
            }
            if (!to.isReady()) {
                return;
            }
            polling = true;
            request = credit.next(open);
            of = group;
            before = lone.free();
        }
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(SIGN_OF_LIFE_SECONDS);
        ReadAllowance memory = context.allowance().forNextResponse();
        CompletableFuture<PollResponse> poll;
        try {
            poll = before.isDone()
                    ? queues.poll(context.until(finished).withAllowance(memory), request, of, until)
                    : before.copy()
                            .completeOnTimeout(null, SIGN_OF_LIFE_SECONDS, TimeUnit.SECONDS)
                            .thenApplyAsync(ok -> queues.signOfLife(), executor);
        } catch (Refusal e) {
            fail(e);
            return;
        }
        poll.whenComplete((response, failure) -> {
            if (failure != null) {
                memory.close();
                polled(failure, until);
                return;
            }
            PollResponse shown;
            synchronized (this) {
                credit.sent(response.getDeliveriesList());
                if (window == null) {
                    leases.add(response, ByteString.EMPTY);
                }
                shown = window == null ? response : window.hold(response);
                polling = false;
                lone.sent(shown.getDeliveriesList());
            }
            try (memory) {
                memory.send(() -> {
                    boolean isSent = !finished.isDone()
                            && send(ReceiveResponse.newBuilder().setPoll(shown).build());
                    if (!isSent && response.getDeliveriesCount() > 0) {
                        queues.release(of, response.getDeliveriesList());
                    }
                });
            }
            pollIfMay();
        });
    }

    /** Sends an empty response later, so that a client without credit also knows that the node is alive. */
    private void speakLater() {
        if (speaksLater) {
            return;
        }
        speaksLater = true;
        timer.schedule(
                () -> executor.execute(() -> {
                    synchronized (this) {
                        speaksLater = false;
                        if (!polling && to.isReady()) {
                            send(ReceiveResponse.newBuilder()
                                    .setPoll(queues.signOfLife())
                                    .build());
                        }
                    }
                    pollIfMay();
                }),
                SIGN_OF_LIFE_SECONDS,
                TimeUnit.SECONDS);
    }

    /** Ends the stream only for failures that a retry cannot resolve, not for partitions that temporarily have no leader. */
    private void polled(Throwable failure, long until) {
        Refusal why = Errors.refusal(failure);
        if (!why.isTemporary(ErrorReason.ERROR_REASON_DISK_FULL)) {
            fail(failure);
            return;
        }
        synchronized (this) {
            polling = false;
            if (System.nanoTime() - until >= 0
                    && to.isReady()
                    && why.reason() == ErrorReason.ERROR_REASON_OVERLOADED) { // it has waited for memory
                send(ReceiveResponse.newBuilder().setPoll(queues.signOfLife()).build());
            }
        }
        timer.schedule(() -> executor.execute(this::pollIfMay), 100, TimeUnit.MILLISECONDS);
    }

    private void settle(SettleRequest request) {
        GroupRow of;
        synchronized (this) {
            of = group;
        }
        if (of == null) {
            throw Refusal.invalid("open the stream before you settle");
        }
        List<Settlement> valid = SettlementRules.valid(request);
        CompletableFuture<SettleResponse> answer;
        try {
            answer = queues.settle(context, of, request);
            synchronized (this) {
                leases.settled(valid, of.getConfig().getLease());
            }
        } catch (Refusal e) {
            answer = CompletableFuture.completedFuture(QueueOperations.refused(request, e));
        }
        synchronized (this) {
            settles.add(answer);
            if (settles.size() < SETTLES_UNDER_WAY_MAX) {
                to.request(1);
            }
        }
        answer.whenComplete((ok, failure) -> {
            answerSettles();
            freeIfSettled(valid);
        });
    }

    private void freeIfSettled(List<Settlement> settlements) {
        @Nullable CompletableFuture<Void> settled;
        synchronized (this) {
            settled = lone.settled(settlements);
        }
        if (settled != null) {
            settled.complete(null);
        }
    }

    private void answerSettles() {
        synchronized (this) {
            while (!settles.isEmpty() && settles.peek().isDone()) {
                boolean wasFull = settles.size() == SETTLES_UNDER_WAY_MAX;
                SettleResponse response = settles.remove().join();
                send(ReceiveResponse.newBuilder().setSettled(response).build());
                if (wasFull) {
                    to.request(1);
                }
            }
        }
    }

    /** Sends nothing, and returns false, if the stream is closed. */
    private boolean send(ReceiveResponse response) {
        synchronized (this) {
            if (closed.isDone()) {
                return false;
            }
            to.send(response);
            return true;
        }
    }

    private void fail(Throwable failure) {
        synchronized (this) {
            if (!closed.isDone()) {
                close();
                to.fail(Errors.refusal(failure));
            }
        }
    }

    /** The client gives no more credit and sends no more settlements. */
    @Override
    public void halfClose() {
        finish(to::end);
    }

    /** The client gets everything that was leased for it. Then it can connect to another node. */
    void stop(Refusal why) {
        finish(() -> to.fail(why));
    }

    /** Leases nothing more, and ends the stream when all settlements are answered. */
    private void finish(Runnable end) {
        finished.complete(null);
        CompletableFuture<?>[] due;
        synchronized (this) {
            due = settles.toArray(CompletableFuture[]::new);
        }
        CompletableFuture.allOf(due)
                .whenCompleteAsync(
                        (ok, failure) -> {
                            answerSettles();
                            synchronized (this) {
                                if (!closed.isDone()) {
                                    closed.complete(null);
                                    end.run();
                                }
                            }
                        },
                        executor);
    }
}
