package io.holdfast.chaos.memory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.List;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.SimpleChannelInboundHandler;

/** One connection that follows a script. It keeps nothing of the messages that it gets. Runs on an event loop. */
final class SlowClient extends SimpleChannelInboundHandler<ByteBuf> {
    private static final int PAUSE_MS = 250;
    private static final int SLOW_READ_BYTES = 4 << 10;
    private static final int FAST_WRITE_BYTES = 16 << 10;
    private static final int REMEMBERED_BYTES = 200;

    /** A slow upload takes at least so many pauses for a whole message. */
    private static final int UPLOAD_PAUSES = 1_000;

    private final Plan plan;
    private int step;
    private int sentBytes;
    private boolean hasMessage;
    private String heard = "";

    /** What a client does, and how far any of its connections has come. Any thread may read it. */
    static final class Plan {
        final Script script;
        final Behaviour behaviour;
        final int fastBytes;
        volatile boolean hasAsked;
        volatile boolean hasReceived;

        /** @param fastBytes how much of the request the client sends at full speed */
        Plan(Script script, Behaviour behaviour, int fastBytes) {
            this.script = script;
            this.behaviour = behaviour;
            this.fastBytes = fastBytes;
        }
    }

    SlowClient(Plan plan) {
        this.plan = plan;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        beginStep(context);
    }

    private void beginStep(ChannelHandlerContext context) {
        if (step < plan.script.opening().size()) {
            context.writeAndFlush(
                    Unpooled.wrappedBuffer(plan.script.opening().get(step).sent()));
        } else {
            sendRequest(context);
            plan.hasAsked = true;
        }
    }

    private void sendRequest(ChannelHandlerContext context) {
        byte[] request = plan.script.request();
        boolean isFast = sentBytes < plan.fastBytes;
        int bytes = isFast
                ? Math.min(plan.fastBytes - sentBytes, FAST_WRITE_BYTES)
                : Math.min(request.length - sentBytes, Math.max(1, request.length / UPLOAD_PAUSES));
        ByteBuf piece = Unpooled.wrappedBuffer(request, sentBytes, bytes);
        sentBytes += bytes;
        context.writeAndFlush(piece).addListener(written -> {
            if (written.isSuccess() && bytes > 0) {
                context.executor().schedule(() -> sendRequest(context), isFast ? 0 : PAUSE_MS, MILLISECONDS);
            }
        });
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
        if (hasMessage) {
            return;
        }
        String text = heard + bytes.toString(ISO_8859_1);
        heard = text.substring(Math.max(0, text.length() - REMEMBERED_BYTES));
        List<Script.Step> opening = plan.script.opening();
        if (step < opening.size() && text.contains(opening.get(step).awaited())) {
            step++;
            beginStep(context);
        }
        if (step == opening.size() && Bodies.beginsIn(text)) {
            hasMessage = true;
            plan.hasReceived = true;
            slowDown(context);
        }
    }

    private void slowDown(ChannelHandlerContext context) {
        context.channel().config().setAutoRead(plan.behaviour == Behaviour.HOLDS_PREFETCH);
        if (plan.behaviour == Behaviour.READS_SLOWLY) {
            var reads = context.executor().scheduleWithFixedDelay(context::read, PAUSE_MS, PAUSE_MS, MILLISECONDS);
            context.channel().closeFuture().addListener(closed -> reads.cancel(false));
        }
    }

    /** How much a client takes from its socket at a time. */
    static int readBytes(Behaviour behaviour) {
        return behaviour == Behaviour.HOLDS_PREFETCH ? 16 * SLOW_READ_BYTES : SLOW_READ_BYTES;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }
}
