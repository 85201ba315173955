package io.holdfast.protocols.rabbitmq.amqp;

import io.holdfast.consensus.Refusal;
import io.holdfast.protocols.rabbitmq.channel.BrokerSession;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The channels of an open AMQP connection. On the event loop. */
final class AmqpSession {
    private static final int CHANNEL_BYTES = 2 << 10;

    private final AmqpContext peer;
    private final BrokerSession broker;
    private final int channelsMax;
    private final WaitingCommands waiting;
    private final IntObjectMap<ChannelCommandQueue> lines = new IntObjectHashMap<>();

    AmqpSession(AmqpContext peer, BrokerSession broker, int channelsMax) {
        this.peer = peer;
        this.broker = broker;
        this.channelsMax = channelsMax;
        this.waiting = new WaitingCommands(peer);
    }

    void accept(AmqpCommand command) {
        int number = command.channel();
        ChannelCommandQueue line = lines.get(number);
        if (line == null) {
            if (lines.size() >= channelsMax) {
                throw new AmqpError(
                        ReplyCode.NOT_ALLOWED,
                        "number of channels opened (" + lines.size() + ") has reached the negotiated channel_max ("
                                + channelsMax + ")");
            }
            takeMemory(command);
            line = new ChannelCommandQueue(number, peer, broker, waiting, () -> remove(number));
            lines.put(number, line);
        }
        line.accept(command);
    }

    private void takeMemory(AmqpCommand cause) {
        try {
            peer.connection().socket().takeMemory(CHANNEL_BYTES);
        } catch (Refusal e) {
            throw AmqpErrors.of(e, cause.method());
        }
    }

    private void remove(int number) {
        if (lines.remove(number) != null) {
            peer.connection().socket().releaseMemory(CHANNEL_BYTES);
        }
    }

    /** Completes when the channels have done their commands, and the broker has deleted the exclusive queues. */
    CompletableFuture<Void> finish(AmqpCommand close) {
        CompletableFuture<?>[] finished = List.copyOf(lines.values()).stream()
                .map(line -> line.finish(close))
                .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(finished).thenCompose(done -> broker.close());
    }

    /** Drops the commands that wait. */
    void abort() {
        List.copyOf(lines.values()).forEach(ChannelCommandQueue::abort);
        broker.close();
    }
}
