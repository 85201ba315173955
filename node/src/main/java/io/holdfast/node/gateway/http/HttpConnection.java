package io.holdfast.node.gateway.http;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.node.gateway.ClientSocket;
import io.holdfast.node.gateway.RequestBody;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client's connection. Answers one request after the other. While a request is being answered, the connection is read only until the next
 * one begins. A refused request is answered when its body has arrived, because many clients do not read before they have sent everything.
 * All methods run on the event loop of the connection.
 */
final class HttpConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);
    /** Bytes of a refused request that are skipped to keep the connection. */
    private static final int SKIPPED_MAX = 1 << 20;

    private enum State {
        /** Waits for a request. */
        IDLE,
        /** Another thread decides whether the request is accepted. */
        OPENING,
        /** Receives the body of a request. */
        RECEIVING,
        ANSWERING
    }

    private final ClientSocket socket;
    private final Channel channel;
    private final Pages pages;
    private final Timeouts timeouts;
    private final Executor executor;
    private final RequestBody body;
    private final Deque<HttpObject> early = new ArrayDeque<>();
    private State state = State.IDLE;
    private @Nullable ScheduledFuture<?> timeout;

    // The current request.
    private boolean keepAlive;
    private boolean wantsHeadersOnly;
    private @Nullable RequestHead head;
    private Pages.@Nullable Opened opened;
    private @Nullable CompletableFuture<Pages.Opened> opening;
    private @Nullable Answer refused;
    /** As announced, or else the limit. */
    private int bodyBytesMax;

    private int skipped;
    private @Nullable EventStream stream;

    HttpConnection(ClientSocket socket, Pages pages, Timeouts timeouts, Executor executor) {
        this.socket = socket;
        this.channel = socket.channel();
        this.pages = pages;
        this.timeouts = timeouts;
        this.executor = executor;
        this.body = new RequestBody(socket, this::advance);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        closeAfter(timeouts.first());
    }

    private void closeAfter(Duration time) {
        stopTimeout();
        timeout = channel.eventLoop().schedule(() -> channel.close(), time.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void stopTimeout() {
        if (timeout != null) {
            timeout.cancel(false);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        early.add((HttpObject) message);
        advance();
    }

    private void advance() {
        while (!early.isEmpty() && state != State.OPENING && state != State.ANSWERING) {
            HttpObject next = early.remove();
            try {
                if (next instanceof HttpRequest request) {
                    begin(request);
                }
                if (next instanceof HttpContent content && state == State.RECEIVING) {
                    receive(content);
                }
            } finally {
                ReferenceCountUtil.release(next);
            }
        }
        channel.config().setAutoRead(state != State.OPENING && early.isEmpty() && body.mayRead());
    }

    private void begin(HttpRequest request) {
        keepAlive = HttpUtil.isKeepAlive(request);
        wantsHeadersOnly = request.method().equals(HttpMethod.HEAD);
        head = null;
        opened = null;
        refused = null;
        skipped = 0;
        state = State.RECEIVING;
        closeAfter(timeouts.body());
        if (request.decoderResult().isFailure()) {
            answerAndClose(Problems.undecodable(request.decoderResult().cause()));
            return;
        }
        try {
            RequestHead found = RequestHead.of(request.method(), request.uri(), request.headers(), socket);
            head = found;
            socket.identify("", found.header(HttpHeaderNames.USER_AGENT));
            open(request, found, () -> pages.open(found));
        } catch (RuntimeException e) {
            refuse(request, e);
        }
    }

    private void open(HttpRequest request, RequestHead found, Supplier<Pages.Opened> decision) {
        try {
            Pages.Opened answering = GzipBody.decoding(found, decision.get(), body, executor);
            if (HttpUtil.getContentLength(request, 0L) > answering.bodyBytesMax()) {
                throw Problems.tooLarge(answering.bodyBytesMax());
            }
            opened = answering;
            bodyBytesMax = HttpUtil.isTransferEncodingChunked(request)
                    ? answering.bodyBytesMax()
                    : HttpUtil.getContentLength(request, answering.bodyBytesMax());
            if (HttpUtil.is100ContinueExpected(request)) {
                channel.writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
            }
        } catch (WouldBlock e) {
            openOn(e.executor(), request, found);
        } catch (RuntimeException e) {
            refuse(request, FutureFailures.of(e));
        }
    }

    private void openOn(Executor other, HttpRequest request, RequestHead found) {
        CompletableFuture<Pages.Opened> decision = CompletableFuture.supplyAsync(() -> pages.open(found), other);
        state = State.OPENING;
        opening = decision;
        decision.whenCompleteAsync(
                (accepted, failure) -> {
                    opening = null;
                    if (channel.isActive()) {
                        state = State.RECEIVING;
                        open(request, found, decision::join);
                        advance();
                    }
                },
                channel.eventLoop());
    }

    private void refuse(HttpRequest request, Throwable failure) {
        refused = refusal(failure);
        if (HttpUtil.is100ContinueExpected(request) || HttpUtil.getContentLength(request, 0L) > SKIPPED_MAX) {
            answerAndClose(refused);
        }
    }

    private void receive(HttpContent content) {
        if (content.decoderResult().isFailure()) {
            answerAndClose(Problems.undecodable(content.decoderResult().cause()));
            return;
        }
        int bytes = content.content().readableBytes();
        if (refused == null && opened != null) {
            try {
                if (body.size() + bytes > opened.bodyBytesMax()) {
                    throw Problems.tooLarge(opened.bodyBytesMax());
                }
                body.add(content.content(), bodyBytesMax);
                if (bytes > 0) {
                    stopTimeout(); // the body checks its own progress
                }
            } catch (RuntimeException e) {
                refused = refusal(e);
                body.release();
                closeAfter(timeouts.body());
            }
        } else {
            skipped += bytes;
        }
        if (refused != null && (content instanceof LastHttpContent || skipped > SKIPPED_MAX)) {
            keepAlive &= content instanceof LastHttpContent;
            answer(refused);
        } else if (content instanceof LastHttpContent && opened != null) {
            run(opened);
        }
    }

    private void run(Pages.Opened request) {
        state = State.ANSWERING;
        stopTimeout();
        body.finish(whole -> run(request, whole));
    }

    private void run(Pages.Opened request, byte[] whole) {
        CompletableFuture<Answer> answer =
                FutureFailures.caught(() -> request.answer().apply(whole));
        answer.whenComplete((found, failure) ->
                channel.eventLoop().execute(() -> answer(failure == null ? found : refusal(failure))));
    }

    private Answer refusal(Throwable failure) {
        return head == null ? Problems.answer(failure, null) : pages.refusal(failure, head);
    }

    private void answerAndClose(Answer answer) {
        keepAlive = false;
        answer(answer);
    }

    private void answer(Answer answer) {
        state = State.ANSWERING;
        body.release();
        HttpResponseStatus status = HttpResponseStatus.valueOf(answer.status());
        if (answer.upgrade() != null) {
            upgrade(answer, answer.upgrade());
            return;
        }
        if (answer.stream() != null && !wantsHeadersOnly) {
            stopTimeout();
            DefaultHttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, status);
            addHeaders(response.headers(), answer);
            HttpUtil.setTransferEncodingChunked(response, true);
            channel.writeAndFlush(response);
            EventStream events = new EventStream(channel, socket.closed(), socket.jsonResponse()::holdUntil);
            stream = events;
            answer.stream().accept(events);
            return;
        }
        stopTimeout();
        DefaultFullHttpResponse response =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Answer.buffer(answer.body()));
        addHeaders(response.headers(), answer);
        if (answer.status() != HttpResponseStatus.NOT_MODIFIED.code()) {
            HttpUtil.setContentLength(response, answer.body().size());
        }
        HttpUtil.setKeepAlive(response, keepAlive);
        ChannelFuture written = channel.writeAndFlush(response);
        socket.jsonResponse().holdUntil(written, answer.body().size());
        if (!written.isDone()) {
            closeUnlessRead(written, -1);
        }
        written.addListener(sent -> {
            if (keepAlive && sent.isSuccess()) {
                state = State.IDLE;
                closeAfter(timeouts.idle());
                advance();
            } else {
                channel.close();
            }
        });
    }

    /** An answer may take any time while the client reads it. */
    private void closeUnlessRead(ChannelFuture written, long sentBefore) {
        long sent = socket.sentBytes();
        if (sent == sentBefore) {
            channel.close();
        } else if (!written.isDone()) {
            timeout = channel.eventLoop()
                    .schedule(
                            () -> closeUnlessRead(written, sent),
                            timeouts.answer().toMillis(),
                            TimeUnit.MILLISECONDS);
        }
    }

    /** A client must wait for this answer. Whatever else it has sent is lost. */
    private void upgrade(Answer answer, Consumer<ClientSocket> protocol) {
        stopTimeout();
        if (!channel.isActive() || !early.isEmpty()) {
            channel.close();
            return;
        }
        DefaultFullHttpResponse response =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(answer.status()));
        answer.headers().forEach(response.headers()::set);
        channel.writeAndFlush(response);
        channel.pipeline().remove(this).remove(HttpServerCodec.class);
        protocol.accept(socket);
    }

    private static void addHeaders(HttpHeaders headers, Answer answer) {
        headers.set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
                .set(HttpHeaderNames.CONTENT_TYPE, answer.type())
                .set("X-Content-Type-Options", "nosniff");
        answer.headers().forEach(headers::set);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (stream != null && channel.isWritable()) {
            stream.ready();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        stopTimeout();
        body.release();
        early.forEach(ReferenceCountUtil::release);
        early.clear();
        if (opening != null) {
            opening.cancel(false);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug("closing the connection of {}", channel.remoteAddress(), cause);
        context.close();
    }
}
