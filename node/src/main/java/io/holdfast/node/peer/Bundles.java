package io.holdfast.node.peer;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.holdfast.consensus.WakeUps;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The calls or answers that wait for one stream. The event loop of its connection sends all that have arrived as one message, so nothing
 * waits for a timer, and messages grow with the load. Any thread.
 */
public final class Bundles<T> {
    /** Only a single item makes a larger message. Each node port accepts twice as much. */
    public static final int BYTES_MAX = 512 << 10;

    /** The stream. */
    public interface Sink<T> {
        int bytesOf(T item);

        /** If this is false, {@link Bundles#resume} must follow. */
        boolean isReady();

        /** Called by one thread at a time. */
        void send(List<T> items);
    }

    private final Sink<T> sink;
    private final Runnable wakeUp = this::wakeUp;
    private volatile Executor sender;

    // Guarded by this object.
    private final Deque<T> waiting = new ArrayDeque<>();
    private boolean isSending;

    /** @param fallback sends until the event loop is known */
    public Bundles(Sink<T> sink, Executor fallback) {
        this.sink = sink;
        sender = fallback;
    }

    /** Decodes the request or the response of a call. */
    @SuppressWarnings("unchecked") // the parser is that of the prototype
    public static <M> M parse(Marshaller<M> marshaller, ByteString bytes) throws InvalidProtocolBufferException {
        M prototype = Objects.requireNonNull(((PrototypeMarshaller<M>) marshaller).getMessagePrototype());
        return (M) ((MessageLite) prototype).getParserForType().parseFrom(bytes);
    }

    public void add(T item) {
        synchronized (this) {
            waiting.add(item);
        }
        WakeUps.wake(wakeUp);
    }

    public synchronized void removeIf(Predicate<T> which) {
        waiting.removeIf(which);
    }

    /** Call it from the stream's handler for readiness, which runs on the event loop. */
    public void resume() {
        Executor loop = ThreadExecutorMap.currentExecutor();
        if (loop != null) {
            sender = loop;
        }
        wakeUp();
    }

    private void wakeUp() {
        synchronized (this) {
            if (isSending || waiting.isEmpty()) {
                return;
            }
            isSending = true;
        }
        try {
            sender.execute(this::sendAll);
        } catch (RejectedExecutionException stopping) {
            removeIf(item -> true); // the connection closes too, which ends the calls
        }
    }

    private void sendAll() {
        for (List<T> items = next(); items != null; items = next()) {
            sink.send(items);
        }
    }

    private synchronized @Nullable List<T> next() {
        if (waiting.isEmpty() || !sink.isReady()) {
            isSending = false;
            return null;
        }
        List<T> items = new ArrayList<>();
        long bytes = 0;
        for (T item = waiting.peek(); item != null; item = waiting.peek()) {
            bytes += sink.bytesOf(item);
            if (bytes > BYTES_MAX && !items.isEmpty()) {
                break;
            }
            items.add(waiting.remove());
        }
        return items;
    }
}
