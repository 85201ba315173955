package io.holdfast.node.peer;

import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.CallStreamObserver;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.holdfast.consensus.ThreadPools;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Either end of a streaming gRPC call between two nodes. Dial or accept it once, before the first message. As an executor, it runs tasks on
 * the event loop of the connection. If a stream writes there, an item changes its thread only once. Any thread.
 */
public final class GrpcTransport<S> implements PeerTransport<S>, Executor {
    private static final CallOptions ON_EVENT_LOOP = CallOptions.DEFAULT.withExecutor(MoreExecutors.directExecutor());

    private final Executor fallback;
    private volatile @Nullable Executor eventLoop;
    private volatile @Nullable CallStreamObserver<S> call;

    // Guarded by this object.
    private @Nullable Runnable dial;
    private @Nullable ManagedChannel ownChannel;
    private boolean isClosed;

    /** They run on the event loop, and must not block. {@code ended} can also run inside a method of the transport. */
    public record Handlers<R>(Consumer<R> received, Consumer<Throwable> ended, Runnable ready) {
        public Handlers(Consumer<R> received, Consumer<Throwable> ended) {
            this(received, ended, () -> {});
        }
    }

    /** @param fallback runs the tasks while there is no event loop */
    public GrpcTransport(Executor fallback) {
        this.fallback = fallback;
    }

    /** The first message opens the call, on a connection of its own that ends with {@link #close}. */
    public synchronized <R> void dialOnDemand(
            Supplier<ManagedChannel> channels, MethodDescriptor<S, R> method, Handlers<R> handlers) {
        dial = () -> {
            ownChannel = channels.get();
            dial(ownChannel, method, handlers);
        };
    }

    /** The call outlives the request that opens it. */
    <R> void dial(Channel channel, MethodDescriptor<S, R> method, Handlers<R> handlers) {
        Context.ROOT.run(() -> call = (CallStreamObserver<S>)
                ClientCalls.asyncBidiStreamingCall(channel.newCall(method, ON_EVENT_LOOP), new Events<>(handlers)));
    }

    /** For a service that runs on the event loops. */
    public <R> StreamObserver<R> accept(StreamObserver<S> responses, Handlers<R> handlers) {
        ServerCallStreamObserver<S> accepted = (ServerCallStreamObserver<S>) responses;
        accepted.setOnCancelHandler(() -> {}); // without a handler, a write after the cancellation throws
        accepted.setOnReadyHandler(() -> handle(handlers.ready));
        accepted.disableAutoRequest();
        accepted.request(Integer.MAX_VALUE);
        call = accepted;
        return new Events<>(handlers);
    }

    public boolean isReady() {
        return call != null && call.isReady();
    }

    @Override
    public synchronized void send(S message) {
        if (!isClosed) {
            if (call == null) {
                Objects.requireNonNull(dial).run();
            }
            Objects.requireNonNull(call).onNext(message);
        }
    }

    @Override
    public synchronized void close() {
        boolean wasOpen = !isClosed;
        isClosed = true;
        if (ownChannel != null) {
            ownChannel.shutdownNow();
        } else if (wasOpen && call != null) {
            call.onError(Status.UNAVAILABLE.asRuntimeException());
        }
    }

    /** Null until the connection is open. */
    public @Nullable Executor eventLoop() {
        return eventLoop;
    }

    /** Drops the task if the node has stopped. */
    @Override
    public void execute(Runnable task) {
        if (eventLoop == null || !ThreadPools.tryExecute(eventLoop, task)) {
            ThreadPools.tryExecute(fallback, task);
        }
    }

    /** Notes the event loop. Leaves the context of the call, whose end would cancel the calls that the handler makes. */
    private void handle(Runnable handler) {
        Executor loop = ThreadExecutorMap.currentExecutor();
        if (loop != null) {
            eventLoop = loop;
        }
        Context.ROOT.run(handler);
    }

    private final class Events<R> implements ClientResponseObserver<S, R> {
        private final Handlers<R> handlers;

        Events(Handlers<R> handlers) {
            this.handlers = handlers;
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<S> dialed) {
            dialed.disableAutoRequestWithInitial(Integer.MAX_VALUE);
            dialed.setOnReadyHandler(() -> handle(handlers.ready));
        }

        @Override
        public void onNext(R message) {
            handle(() -> handlers.received.accept(message));
        }

        @Override
        public void onError(Throwable failure) {
            handlers.ended.accept(failure);
        }

        @Override
        public void onCompleted() {
            onError(Status.UNAVAILABLE.asRuntimeException());
        }
    }
}
