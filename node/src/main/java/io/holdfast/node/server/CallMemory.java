package io.holdfast.node.server;

import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.health.v1.HealthGrpc;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.ConnectionMemory.Account;
import io.holdfast.node.request.InboundMemory;
import io.holdfast.node.request.MemoryOwner;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestMemory;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Counts what a gRPC call uses of the {@link InboundMemory}, and refuses the call when there is no more. {@link CallUpload} has a large
 * message until it is complete. A call with one request uses its memory until it ends. A stream gives the memory of a message back when its
 * operation has taken the message: operations limit what they keep.
 *
 * <p>Any thread: bytes arrive on the threads of connections, and the operation runs on others.
 */
final class CallMemory extends ServerStreamTracer {
    private static final Context.Key<CallMemory> KEY = Context.key("memory");

    private static final Metadata.Key<String> ENCODING =
            Metadata.Key.of("grpc-encoding", Metadata.ASCII_STRING_MARSHALLER);
    private static final String NOT_COMPRESSED = "identity";
    /** The heap of a call and its operation, without messages. */
    private static final int CALL_BYTES = 4 << 10;

    private final InboundMemory memory;
    private final int port;
    private final CallUpload upload;
    private final boolean isCompressed;
    private volatile MemoryOwner owner;
    private volatile @Nullable LimitedCall<?, ?> call;

    /** The messages that have arrived, and that the operation has not taken yet. Guarded by this object, like all that follows. */
    private final Deque<RequestMemory.Request> arrived = new ArrayDeque<>(2);
    /** Whether the last of them is still on its way from the upload to gRPC. */
    private boolean isNextCounted;

    private @Nullable Account account;
    private boolean isClosed;

    private CallMemory(InboundMemory memory, int port, Metadata headers) {
        this.memory = memory;
        this.port = port;
        isCompressed = isCompressed(headers);
        owner = MemoryOwner.of(Principal.ANONYMOUS, port);
        upload = GrpcUploads.open(this, memory.uploads());
    }

    static boolean isCompressed(Metadata headers) {
        String encoding = headers.get(ENCODING);
        return encoding != null && !encoding.equals(NOT_COMPRESSED);
    }

    /** Limits all calls of a server. */
    static void limit(ServerBuilder<?> server, InboundMemory memory, int port) {
        server.addStreamTracerFactory(new Factory() {
            @Override
            public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                return new CallMemory(memory, port, headers);
            }
        });
        server.intercept(new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                CallMemory used = KEY.get();
                LimitedCall<Q, R> limited = new LimitedCall<>(call, used);
                used.call = limited; // no bytes arrive before the call asks for a message
                return limited.listener(next.startCall(limited, headers));
            }
        });
    }

    /**
     * The current call is one of this user. Nothing happens if the port has no limit.
     *
     * @throws Refusal if the node has no room for the call or its connection
     */
    static void admit(ServerCall<?, ?> call, Principal user) {
        CallMemory current = KEY.get();
        if (current != null) {
            current.owner = MemoryOwner.of(user, current.port);
            Account connection = ConnectionFilter.accountOf(call);
            if (connection != null) {
                if (!HealthGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
                    connection.admit(user);
                }
                current.takeFrom(connection);
            }
        }
    }

    private synchronized void takeFrom(Account connection) {
        if (!isClosed) {
            connection.take(CALL_BYTES);
            account = connection;
        }
    }

    /** Must be called before an operation gets a message of the current call. Returns false if the call has been refused. */
    static boolean begins() {
        CallMemory current = KEY.get();
        LimitedCall<?, ?> call = current == null ? null : current.call;
        return call == null || call.begins();
    }

    @Override
    public Context filterContext(Context context) {
        return context.withValue(KEY, this);
    }

    @Override
    public void inboundMessage(int number) {
        upload.prefixRead();
    }

    MemoryOwner owner() {
        return owner;
    }

    /**
     * Asks for the memory of a complete upload. Only a slow one waits for it, because its client would need long to repeat it.
     *
     * @throws Refusal OVERLOADED if other requests use the memory
     */
    CompletableFuture<RequestMemory.Request> reserve(int bytes, boolean isSlow) {
        return isSlow
                ? memory.requests().reserve(owner, bytes)
                : CompletableFuture.completedFuture(memory.requests().take(owner, bytes));
    }

    synchronized void useForNextMessage(RequestMemory.Request reserved) {
        if (isClosed) {
            reserved.end();
        } else {
            arrived.add(reserved);
            isNextCounted = true;
        }
    }

    @Override
    public void inboundMessageRead(int number, long bytes, long decompressedBytes) {
        count(() -> {
            if (!isNextCounted) {
                arrived.add(memory.requests().take(owner, bytes));
            }
            isNextCounted = false;
        });
    }

    /** Called while a message is decompressed, which happens shortly before the operation takes it. */
    @Override
    public void inboundUncompressedSize(long bytes) {
        if (isCompressed) {
            count(() -> {
                if (!arrived.isEmpty()) {
                    arrived.element().grow(bytes);
                }
            });
        }
    }

    /** Runs the step with the lock, and refuses the call without it. */
    private void count(Runnable step) {
        try {
            synchronized (this) {
                if (!isClosed) {
                    step.run();
                }
            }
        } catch (Refusal refusal) {
            refuse(refusal);
        }
    }

    void refuse(Refusal refusal) {
        LimitedCall<?, ?> refused = call;
        if (refused != null) {
            refused.refuse(refusal);
        }
    }

    /** The operation of a stream has taken a message. */
    private synchronized void taken() {
        if (!arrived.isEmpty()) {
            arrived.remove().end();
        }
    }

    @Override
    public synchronized void streamClosed(Status status) {
        isClosed = true;
        arrived.forEach(RequestMemory.Request::end);
        if (account != null) {
            account.release(CALL_BYTES);
        }
    }

    /** A call that can be refused at any time. After that, its operation gets no more messages, and cannot send any. */
    private static final class LimitedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final CallMemory memory;
        private final boolean isStream;
        /** Guarded by this object. */
        private boolean isClosed;
        /** Whether the operation has got a message. Guarded by this object. */
        private boolean hasBegun;

        private volatile boolean isRefused;

        LimitedCall(ServerCall<Q, R> call, CallMemory memory) {
            super(call);
            this.memory = memory;
            this.isStream = !call.getMethodDescriptor().getType().clientSendsOneMessage();
        }

        synchronized void refuse(Refusal refusal) {
            if (isClosed || (hasBegun && !isStream)) {
                return;
            }
            isClosed = true;
            isRefused = true;
            GrpcCalls.refuse(delegate(), hasBegun ? refusal.withUnknownOutcome() : refusal);
        }

        private synchronized boolean begins() {
            hasBegun = true;
            return !isRefused;
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!isRefused) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public synchronized void sendMessage(R message) {
            if (!isRefused) {
                super.sendMessage(message);
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (!isRefused) {
                isClosed = true;
                super.close(status, trailers);
            }
        }

        ServerCall.Listener<Q> listener(ServerCall.Listener<Q> operation) {
            return new SimpleForwardingServerCallListener<>(operation) {
                @Override
                public void onMessage(Q message) {
                    if (!isRefused) {
                        super.onMessage(message);
                        if (isStream) {
                            memory.taken();
                        }
                    }
                }

                @Override
                public void onHalfClose() {
                    if (!isRefused) {
                        super.onHalfClose();
                    }
                }

                @Override
                public void onComplete() {
                    if (isRefused) {
                        super.onCancel(); // the operation did not end the call
                    } else {
                        super.onComplete();
                    }
                }
            };
        }
    }
}
