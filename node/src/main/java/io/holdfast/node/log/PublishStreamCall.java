package io.holdfast.node.log;

import com.codahale.metrics.Counter;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.WakeUps;
import io.holdfast.node.request.RequestStream;
import io.holdfast.node.request.ResponseStream;
import io.holdfast.node.task.EventLoop;
import io.holdfast.node.task.SerialExecutor;
import io.holdfast.v1.PublishStreamRequest;
import io.holdfast.v1.PublishStreamResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * One call of PublishStream or PublishBatches. It processes batches in order. It reads no further requests while {@link #BATCHES_MAX} batches
 * or {@link #BYTES_MAX} bytes are unanswered. A client that does not read its answers therefore uses a limited amount of memory.
 *
 * <p>The results of a request wait for each other, so that they share a response. They wait at most {@link #COLLECT_NANOS}: a partition
 * without a majority must not hold back the others.
 *
 * <p>While its requests are quick, the call takes them on the event loop. It passes one that could block to the pool, and later ones wait.
 */
final class PublishStreamCall<Q, R> implements RequestStream<Q> {
    private static final long COLLECT_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final int RESPONSE_BYTES_MAX = 1 << 20;
    private static final int BATCHES_MAX = 4096;
    private static final long BYTES_MAX = 8 << 20;
    private static final int ASKED_FOR_BYTES = 4 << 20;
    private static final int ASKED_FOR_MIN = 4;
    private static final int ASKED_FOR_MAX = 64;

    private final PublishMessages<Q, R> messages;
    private final ResponseStream<R> to;
    private final Function<PublishStreamRequest, CompletableFuture<PublishStreamResponse>> store;
    private final Predicate<List<PublishStreamRequest>> isQuick;
    private final SerialExecutor inOrder;
    private final Timer timer;
    private final Counter openStreams;
    private final Deque<Answer> answers = new ArrayDeque<>();
    private int unanswered;
    private long unansweredBytes;
    /** Number of requests that were requested from the client and have not arrived yet. */
    private int askedFor;
    /** How many requests to request at a time: as many as fit into {@link #ASKED_FOR_BYTES} at the size of the latest one. */
    private int askedForAtOnce = ASKED_FOR_MIN;

    private boolean isTimerSet;
    private boolean halfClosed;
    private boolean closed;
    private volatile boolean expectsQuick;

    private record Answer(PublishStreamResponse response, int requestBytes) {}

    PublishStreamCall(
            PublishMessages<Q, R> messages,
            ResponseStream<R> to,
            Function<PublishStreamRequest, CompletableFuture<PublishStreamResponse>> store,
            Predicate<List<PublishStreamRequest>> isQuick,
            Executor pool,
            Timer timer,
            Counter openStreams) {
        this.messages = messages;
        this.to = to;
        this.store = store;
        this.isQuick = isQuick;
        this.inOrder = new SerialExecutor(pool);
        this.timer = timer;
        this.openStreams = openStreams;
        openStreams.inc();
        to.requestManually();
        to.receiveOnEventLoopWhile(() -> expectsQuick);
        to.onReady(this::send);
        to.onCancel(this::close);
        requestMore();
    }

    private synchronized void requestMore() {
        boolean room = unanswered < BATCHES_MAX && unansweredBytes < BYTES_MAX;
        if (!closed && !halfClosed && room && askedFor <= askedForAtOnce / 2) {
            to.request(askedForAtOnce - askedFor);
            askedFor = askedForAtOnce;
        }
    }

    @Override
    public void receive(Q request) {
        List<PublishStreamRequest> batches = messages.batches().apply(request);
        boolean isQuickNow = isQuick.test(batches);
        Runnable task = isQuickNow ? () -> WakeUps.together(() -> begin(batches)) : () -> begin(batches);
        expectsQuick = isQuickNow;
        if (!EventLoop.isCurrent()) {
            inOrder.run(task);
        } else if (!isQuickNow || !inOrder.runIfIdle(task)) {
            expectsQuick = false;
            inOrder.execute(task);
        }
    }

    private void begin(List<PublishStreamRequest> batches) {
        if (!admit(batches)) {
            return;
        }
        AtomicInteger left = new AtomicInteger(batches.size());
        for (PublishStreamRequest batch : batches) {
            int bytes = batch.getBatch().size();
            store.apply(batch).thenAccept(result -> answer(new Answer(result, bytes), left.decrementAndGet() == 0));
        }
        requestMore();
    }

    /** Counts the batches as unanswered. Returns false if the call has ended, or ends because they are too many. */
    private synchronized boolean admit(List<PublishStreamRequest> batches) {
        if (closed) {
            return false;
        }
        if (batches.size() > messages.countMax()) {
            close();
            to.fail(Refusal.invalid(
                            "send at most " + messages.countMax() + " batches in a request, not " + batches.size())
                    .withUnknownOutcome());
            return false;
        }
        int bytes = 0;
        for (PublishStreamRequest batch : batches) {
            bytes += batch.getBatch().size();
        }
        askedFor--;
        int most = Math.min(ASKED_FOR_MAX, BATCHES_MAX / messages.countMax());
        askedForAtOnce = Math.max(ASKED_FOR_MIN, Math.min(most, ASKED_FOR_BYTES / Math.max(1, bytes)));
        unanswered += batches.size();
        unansweredBytes += bytes;
        return true;
    }

    /** Runs on the apply thread, so it only passes the answer to the connection. */
    private synchronized void answer(Answer answer, boolean isLastOfRequest) {
        answers.add(answer);
        if (isLastOfRequest) {
            send();
        } else if (!isTimerSet) {
            isTimerSet = true;
            timer.schedule(this::stopCollecting, COLLECT_NANOS);
        }
    }

    private synchronized void stopCollecting() {
        isTimerSet = false;
        send();
    }

    private synchronized void send() {
        while (!closed && !answers.isEmpty() && to.isReady()) {
            to.send(messages.response().apply(takeResults()));
        }
        if (closed) {
            answers.clear();
        }
        requestMore();
        if (halfClosed && unanswered == 0 && !closed) {
            close();
            to.end();
        }
    }

    /** Takes as many results as fit into a response; at least one. */
    private List<PublishStreamResponse> takeResults() {
        List<PublishStreamResponse> results = new ArrayList<>();
        int bytes = 0;
        while (!answers.isEmpty() && results.size() < messages.countMax()) {
            bytes += answers.element().response.getSerializedSize();
            if (bytes > RESPONSE_BYTES_MAX && !results.isEmpty()) {
                break;
            }
            Answer answer = answers.remove();
            results.add(answer.response);
            unanswered--;
            unansweredBytes -= answer.requestBytes;
        }
        return results;
    }

    @Override
    public void halfClose() {
        if (!inOrder.runIfIdle(this::endWhenAnswered)) {
            inOrder.execute(this::endWhenAnswered);
        }
    }

    private synchronized void endWhenAnswered() {
        halfClosed = true;
        send();
    }

    private synchronized void close() {
        if (!closed) {
            closed = true;
            openStreams.dec();
        }
    }
}
