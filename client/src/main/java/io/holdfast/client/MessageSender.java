package io.holdfast.client;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.holdfast.client.grpc.GrpcErrors;
import io.holdfast.client.grpc.SubjectMessages;
import io.holdfast.v1.MessageResult;
import io.holdfast.v1.PublishMessagesRequest;
import io.holdfast.v1.Record;
import io.holdfast.v1.SubjectServiceGrpc;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Publishes messages in the order in which it gets them. One call is in flight, and the messages that arrive meanwhile share the next one. A
 * call is repeated only if it certainly had no effect. Its thread runs only while there are messages. Thread-safe.
 */
final class MessageSender {
    private static final int CALL_MESSAGES_MAX = 1000;
    /** Every node accepts a request of this size. A larger message has a call of its own. */
    private static final int CALL_BYTES_MAX = 512 << 10;
    /** The memory of a message, or of one of its headers, besides its bytes. It also limits the elements of a request. */
    private static final int OVERHEAD_BYTES = 128;

    private static final Duration IDLE = Duration.ofSeconds(10);

    private final UnaryCalls calls;
    private final Callbacks callbacks;
    private final SendLedger ledger;
    private final long bytesMax;
    private final Warning unpublished = new Warning("a message may not have been published");
    private final Deque<Pending> waiting = new ArrayDeque<>();
    /** Of the messages whose futures are not complete. */
    private long heldBytes;

    private long accepted;
    private long answered;
    private boolean running;
    private boolean closed;

    private record Pending(
            Record record,
            long bytes,
            long sinceNanos,
            CompletableFuture<Void> answered,
            SendFuture<Optional<RecordPosition>> result) {}

    MessageSender(UnaryCalls calls, Callbacks callbacks, SendLedger ledger, long bytesMax) {
        this.ledger = ledger;
        this.calls = calls;
        this.callbacks = callbacks;
        this.bytesMax = bytesMax;
    }

    /** Waits for memory, at most for this time. */
    synchronized CompletableFuture<Optional<RecordPosition>> send(Record record, Duration wait) {
        long bytes = record.getSerializedSize() + OVERHEAD_BYTES * (1L + record.getHeadersCount());
        if (!awaitRoomFor(bytes, wait)) {
            throw HoldfastException.notApplied(
                    ErrorReason.OVERLOADED,
                    "publish more slowly: " + heldBytes + " bytes of earlier messages still wait for the cluster");
        }
        if (closed) {
            throw OpenParts.closed();
        }
        Pending message = new Pending(
                record,
                bytes,
                System.nanoTime(),
                new CompletableFuture<>(),
                new SendFuture<>(ledger, this, unpublished));
        ledger.add(message.answered);
        waiting.add(message);
        heldBytes += bytes;
        accepted++;
        if (!running) {
            Thread thread = new Thread(this::run, "holdfast-publish");
            thread.setDaemon(true);
            thread.start();
            running = true;
        } else if (waiting.size() == 1) {
            notifyAll();
        }
        return message.result;
    }

    private boolean awaitRoomFor(long bytes, Duration wait) {
        try {
            return await(() -> closed || heldBytes == 0 || heldBytes + bytes <= bytesMax, wait);
        } catch (HoldfastException interrupted) {
            throw HoldfastException.notApplied(ErrorReason.UNAVAILABLE, "interrupted"); // the message is not queued
        }
    }

    private void run() {
        for (List<Pending> call = nextCall(); !call.isEmpty(); call = nextCall()) {
            try {
                publishAll(call);
            } catch (RuntimeException | Error e) {
                HoldfastException failure = e instanceof HoldfastException known
                        ? known
                        : new HoldfastException(ErrorReason.INTERNAL, WriteOutcome.UNKNOWN, "report this bug: " + e);
                call.forEach(message -> fail(message, failure));
                if (failure.isRetryable()) {
                    expire(failure);
                }
            }
        }
    }

    /** Empty if the thread must end. */
    private synchronized List<Pending> nextCall() {
        await(() -> closed || !waiting.isEmpty(), IDLE);
        List<Pending> call = new ArrayList<>();
        long bytes = 0;
        while (!waiting.isEmpty() && call.size() < CALL_MESSAGES_MAX) {
            bytes += waiting.element().bytes;
            if (bytes > CALL_BYTES_MAX && !call.isEmpty()) {
                break;
            }
            call.add(waiting.remove());
        }
        running = !call.isEmpty();
        return call;
    }

    /** A node that begins to stop during a call refuses the rest of its messages. The next node gets them. */
    private void publishAll(List<Pending> call) {
        long deadline = System.nanoTime() + calls.timeout().toNanos();
        List<MessageResult> results = new ArrayList<>(publish(call));
        HoldfastException ofRepeat = null;
        while (ofRepeat == null && System.nanoTime() - deadline <= 0) {
            int[] again = IntStream.range(0, call.size())
                    .filter(i -> isRepeatable(results.get(i)))
                    .toArray();
            if (again.length == 0) {
                break;
            }
            calls.preferAnother();
            UnaryCalls.pause();
            try {
                List<MessageResult> later =
                        publish(IntStream.of(again).mapToObj(call::get).toList());
                IntStream.range(0, again.length).forEach(i -> results.set(again[i], later.get(i)));
            } catch (HoldfastException e) {
                ofRepeat = e;
            }
        }
        for (int i = 0; i < call.size(); i++) {
            if (ofRepeat != null && isRepeatable(results.get(i))) {
                fail(call.get(i), ofRepeat);
            } else {
                finish(call.get(i), results.get(i));
            }
        }
    }

    private static boolean isRepeatable(MessageResult result) {
        HoldfastException failure = result.hasError() ? GrpcErrors.of(result.getError()) : null;
        return failure != null
                && failure.reason() == ErrorReason.UNAVAILABLE
                && failure.outcome() == WriteOutcome.NOT_APPLIED;
    }

    private List<MessageResult> publish(List<Pending> call) {
        PublishMessagesRequest.Builder builder = PublishMessagesRequest.newBuilder();
        call.forEach(message -> builder.addRecords(message.record));
        PublishMessagesRequest request = builder.build();
        List<MessageResult> results = calls.call(false, null, channel -> {
            try {
                return SubjectServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(calls.timeout().toNanos(), TimeUnit.NANOSECONDS)
                        .publishMessages(request)
                        .getResultsList();
            } catch (StatusRuntimeException e) {
                throw explained(e, request.getSerializedSize());
            }
        });
        if (results.size() != call.size()) {
            throw new IllegalStateException(results.size() + " results for " + call.size() + " messages");
        }
        return results;
    }

    /** A message that is sent before the client knows the limits of the nodes can be too large for gRPC, which gives no details. */
    static RuntimeException explained(StatusRuntimeException failure, int requestBytes) {
        boolean isTooLarge = requestBytes > CALL_BYTES_MAX
                && failure.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED
                && GrpcErrors.of(failure).details().isEmpty();
        return isTooLarge
                ? HoldfastException.notApplied(
                        ErrorReason.RECORD_TOO_LARGE,
                        "split the message: the nodes do not take one of " + requestBytes + " bytes")
                : failure;
    }

    /** Without a cluster, each call takes the whole timeout. Messages that have waited so long do not get a call of their own. */
    private synchronized void expire(HoldfastException cause) {
        long oldest = System.nanoTime() - calls.timeout().toNanos();
        while (!waiting.isEmpty() && waiting.element().sinceNanos - oldest < 0) {
            fail(
                    waiting.remove(),
                    HoldfastException.notApplied(
                            cause.reason(),
                            "publish the message again: it was not sent, because an earlier one failed: "
                                    + cause.getMessage()));
        }
    }

    private void finish(Pending message, MessageResult result) {
        if (result.hasError()) {
            fail(message, GrpcErrors.of(result.getError()));
        } else {
            complete(message, () -> message.result.complete(SubjectMessages.fromProto(result)));
        }
    }

    private void fail(Pending message, HoldfastException failure) {
        message.result.failing(failure);
        complete(message, () -> message.result.fail(failure));
    }

    private synchronized void complete(Pending message, Runnable completion) {
        callbacks.execute(() -> {
            release(message);
            completion.run();
        });
        message.answered.complete(null);
        answered++;
        notifyAll();
    }

    private synchronized void release(Pending message) {
        heldBytes -= message.bytes;
        notifyAll();
    }

    /** Waits until all earlier messages have their results. Their futures are then complete, unless the caller is a callback. */
    synchronized void flush(long deadline) {
        long earlier = accepted;
        if (!await(() -> answered >= earlier, Timeouts.left(deadline))
                || (earlier > 0 && !callbacks.isCallback() && !awaitCallbacks(deadline))) {
            throw new HoldfastException(
                    ErrorReason.DEADLINE_EXPIRED,
                    WriteOutcome.UNKNOWN,
                    "allow more time or look at the cluster: messages are not acknowledged yet");
        }
    }

    private boolean awaitCallbacks(long deadline) {
        AtomicBoolean haveRun = new AtomicBoolean();
        callbacks.execute(() -> {
            synchronized (this) {
                haveRun.set(true);
                notifyAll();
            }
        });
        return await(haveRun::get, Timeouts.left(deadline));
    }

    /** Messages that are not sent within this time fail. */
    synchronized void close(Duration patience) {
        await(() -> answered >= accepted, patience);
        closed = true;
        while (!waiting.isEmpty()) {
            fail(waiting.remove(), OpenParts.closed());
        }
        notifyAll();
    }

    /** Returns whether the condition holds. */
    private synchronized boolean await(BooleanSupplier condition, Duration timeout) {
        long begun = System.nanoTime();
        while (!condition.getAsBoolean()) {
            long left = timeout.toNanos() - (System.nanoTime() - begun);
            if (left <= 0) {
                return false;
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw HoldfastException.interruptedInDoubt();
            }
        }
        return true;
    }
}
