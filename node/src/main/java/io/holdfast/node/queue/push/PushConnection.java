package io.holdfast.node.queue.push;

import com.google.common.base.Throwables;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** One connection of HTTP/1.1, with one request at a time. It keeps only the status of a response. Push thread only. */
final class PushConnection extends SimpleChannelInboundHandler<HttpObject> {
    private static final int RESPONSE_BYTES_MAX = 64 << 10;

    /** After the status, the body is read only so that the connection can be used again. */
    private static final long BODY_MS_MAX = 1000;

    private final Channel channel;
    private CompletableFuture<PushResult> answer = CompletableFuture.completedFuture(PushResult.CLOSED);
    private @Nullable HttpResponse head;
    private long responseBytes;
    private boolean isWritten;
    /** With TLS, the channel closes a moment later. */
    private boolean isClosed;

    PushConnection(Channel channel) {
        this.channel = channel;
        HttpDecoderConfig limits = new HttpDecoderConfig().setMaxHeaderSize(RESPONSE_BYTES_MAX);
        channel.pipeline().addLast(new ByteLimit(), new HttpClientCodec(limits, false, false), this);
    }

    /** The future never fails. If the connection is still open at its end, it can take another request. */
    CompletableFuture<PushResult> send(PushRequest request) {
        CompletableFuture<PushResult> sent = new CompletableFuture<>();
        answer = sent;
        head = null;
        responseBytes = 0;
        isWritten = false;
        channel.writeAndFlush(request.toHttp()).addListener(write -> {
            isWritten = write.isSuccess();
            if (!isWritten) {
                close(describe(write.cause()));
            }
        });
        return sent;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        if (answer.isDone() || part.decoderResult().isFailure()) {
            close(PushResult.none("the response is not valid HTTP"));
            return;
        }
        if (part instanceof HttpResponse response
                && !isInterim(response.status().code())) {
            head = response;
            Future<?> limit =
                    channel.eventLoop().schedule(() -> close(PushResult.CLOSED), BODY_MS_MAX, TimeUnit.MILLISECONDS);
            answer.thenRun(() -> limit.cancel(false));
        }
        if (part instanceof LastHttpContent && head != null) {
            PushResult complete = PushResult.of(head.status().code());
            if (isWritten && complete.status() >= 200 && HttpUtil.isKeepAlive(head)) {
                answer.complete(complete);
            } else {
                close(complete);
            }
        }
    }

    /** No HTTP follows 101, and 102 already accepts the record. */
    private static boolean isInterim(int status) {
        return status == 100 || (status > 102 && status < 200);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        close(PushResult.CLOSED);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        close(describe(failure));
    }

    private static PushResult describe(Throwable failure) {
        List<Throwable> causes = Throwables.getCausalChain(failure);
        if (causes.stream().anyMatch(CertificateException.class::isInstance)) {
            return PushResult.none("the certificate is not trusted, has expired, or is for another host");
        }
        return causes.stream().anyMatch(SSLException.class::isInstance)
                ? PushResult.none("TLS failed")
                : PushResult.CLOSED;
    }

    /** @param why the answer to a request that has no status yet */
    void close(PushResult why) {
        CompletableFuture<PushResult> open = answer;
        answer = CompletableFuture.completedFuture(why); // closing fails the write, which must not replace the reason
        isClosed = true;
        channel.close();
        open.complete(head == null ? why : PushResult.of(head.status().code()));
    }

    boolean isOpen() {
        return !isClosed && channel.isActive();
    }

    /** Counts before the decoder, so that interim responses and chunk headers count too. */
    private final class ByteLimit extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            responseBytes += ((ByteBuf) bytes).readableBytes();
            context.fireChannelRead(bytes);
            if (responseBytes > RESPONSE_BYTES_MAX) {
                close(PushResult.none("the headers of the response are too large"));
            }
        }
    }
}
