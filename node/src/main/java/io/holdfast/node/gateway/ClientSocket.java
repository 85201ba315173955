package io.holdfast.node.gateway;

import com.google.common.base.Suppliers;
import com.google.common.net.InetAddresses;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.node.connection.ClientConnection;
import io.holdfast.node.request.Caller;
import io.holdfast.node.request.ConnectionMemory.Account;
import io.holdfast.node.request.InboundMemory;
import io.holdfast.node.request.MemoryOwner;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.RequestMemory;
import io.holdfast.node.request.UploadMemory;
import io.holdfast.node.request.UploadMemory.Upload;
import io.holdfast.node.request.UserConnections;
import io.holdfast.node.response.ResponseBudget;
import io.holdfast.node.response.ResponseRecipient;
import io.holdfast.node.response.ResponseSink;
import io.holdfast.node.response.ResponseSlot;
import io.holdfast.node.server.BoundedServerChannel;
import io.holdfast.node.server.SocketSink;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** A client's connection in any protocol: its address, and the users for whose limits it counts. Any thread. */
public final class ClientSocket {
    /** A response in JSON needs memory for each record, and for its text. */
    public static final int JSON_COPIES = 2;

    private static final int SMALL_READ_BYTES = 16 << 10;

    private final Channel channel;
    private final SocketSink sink;
    private final ResponseRecipient recipient;
    private final Supplier<PendingResponse> jsonResponse = Suppliers.memoize(this::newJsonResponse);
    private final UserConnections.Connection counted;
    private final InboundMemory memory;
    private final Account account;
    private final ClientConnection client;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile String address = "";

    public ClientSocket(Channel channel, UserConnections users, InboundMemory memory, ResponseBudget responses) {
        this.channel = channel;
        this.sink = new SocketSink(channel);
        channel.pipeline().addFirst(sink);
        this.counted = users.opened();
        int port = channel.localAddress() instanceof InetSocketAddress own ? own.getPort() : 0;
        this.recipient = responses.recipient(() -> port + "/" + lastUser().name());
        this.memory = memory;
        this.client = ClientConnection.of(channel);
        this.account = BoundedServerChannel.accountOf(channel);
        channel.closeFuture().addListener(done -> {
            counted.closed();
            closed.complete(null);
        });
    }

    public Channel channel() {
        return channel;
    }

    /** Tells operators what the client says about itself. An empty text changes nothing. */
    public void identify(String name, String library) {
        client.setName(name);
        client.setLibrary(library);
    }

    /** For a port that serves several protocols. */
    public void setProtocol(String protocol) {
        client.setProtocol(protocol);
    }

    /** A gateway counts its messages. Those of calls of the API count by themselves. */
    public void countPublished(long messages) {
        client.countPublished(messages);
    }

    public void countDelivered(long messages) {
        client.countDelivered(messages);
    }

    ClientConnection client() {
        return client;
    }

    /** The memory of the response to one request. The caller closes it. */
    PendingResponse newResponse(int copies) {
        return new PendingResponse(this, new ResponseSlot(recipient, copies));
    }

    /** The memory of the next response, in a protocol that answers one request at a time with JSON. */
    public PendingResponse jsonResponse() {
        return jsonResponse.get();
    }

    private PendingResponse newJsonResponse() {
        ResponseSlot slot = new ResponseSlot(recipient, JSON_COPIES);
        closed.thenRun(slot::close);
        return new PendingResponse(this, slot);
    }

    /** How many bytes the kernel has taken. On the event loop. */
    public long sentBytes() {
        return sink.measure();
    }

    ResponseRecipient recipient() {
        return recipient;
    }

    public ResponseSink sink() {
        return sink;
    }

    /** The address of the client, without its port. */
    public String address() {
        if (address.isEmpty() && channel.remoteAddress() instanceof InetSocketAddress from) {
            address = InetAddresses.toUriString(from.getAddress());
        }
        return address;
    }

    /** Null if the connection is not encrypted. */
    public @Nullable SSLSession tls() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        return tls == null ? null : tls.engine().getSession();
    }

    /** Completes when the connection has closed. */
    public CompletableFuture<Void> closed() {
        return closed;
    }

    /** The context of a request that begins now. The operations apply the limits of its user. */
    public RequestContext context(Caller caller) {
        return context(caller, false);
    }

    RequestContext context(Caller caller, boolean isCounted) {
        long deadline = System.nanoTime() + RequestContext.DEADLINE_DEFAULT.toNanos();
        return new RequestContext(caller, address(), deadline, false, isCounted, closed, account, client);
    }

    /** @throws Refusal QUOTA_EXCEEDED if the node or the user has too many connections */
    void usedBy(Principal user) {
        account.admit(user);
        counted.usedBy(user);
        client.setUser(user.name());
    }

    /** Whose credentials arrived last. */
    Principal lastUser() {
        return counted.lastUser();
    }

    /**
     * Counts heap that the connection holds without messages, until {@link #releaseMemory} or its close.
     *
     * @throws Refusal OVERLOADED if the node has none for that
     */
    public void takeMemory(long bytes) {
        account.take(bytes);
    }

    public void releaseMemory(long bytes) {
        account.release(bytes);
    }

    /** A connection keeps the buffer of its last read while it waits. */
    int readBytesMax() {
        return account.isOneOfMany() ? SMALL_READ_BYTES : Integer.MAX_VALUE;
    }

    /** Whose memory the next request uses. */
    public MemoryOwner owner() {
        return MemoryOwner.of(lastUser(), channel.localAddress() instanceof InetSocketAddress own ? own.getPort() : 0);
    }

    RequestMemory requests() {
        return memory.requests();
    }

    /** @param isUrgent whether the request must not wait: see {@link RequestMemory#SMALL_BYTES} */
    CompletableFuture<RequestMemory.Request> reserve(long bytes, boolean isUrgent) {
        return isUrgent
                ? CompletableFuture.completedFuture(requests().count(owner(), bytes))
                : requests().reserve(owner(), bytes);
    }

    /**
     * An upload that stalls causes an exception in the pipeline.
     *
     * @param resume runs on the event loop when the upload may be read again
     */
    Upload openUpload(Runnable resume) {
        return memory.uploads().open(this::owner, new UploadMemory.Source() {
            @Override
            public void resume() {
                onLoop(resume);
            }

            @Override
            public void abort(String why) {
                onLoop(() -> channel.pipeline().fireExceptionCaught(new SocketTimeoutException(why)));
            }
        });
    }

    private void onLoop(Runnable task) {
        ThreadPools.tryExecute(channel.eventLoop(), task);
    }
}
