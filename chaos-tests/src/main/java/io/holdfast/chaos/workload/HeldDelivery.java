package io.holdfast.chaos.workload;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.holdfast.chaos.environment.Environment;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A message that an AMQP consumer on one node holds, while a consumer on another node waits for it. */
public final class HeldDelivery implements AutoCloseable {
    private static final String QUEUE = "amqp-held";

    private final Connection holder;
    private final Connection waiter;
    private final Channel waiting;
    private final CompletableFuture<Long> returnedTag = new CompletableFuture<>();

    public HeldDelivery(Environment environment, int holderNode, int waiterNode)
            throws IOException, TimeoutException, ExecutionException, InterruptedException {
        AmqpConnections connections = new AmqpConnections(environment);
        holder = connections.to(holderNode);
        waiter = connections.to(waiterNode);
        Channel holding = holder.createChannel();
        holding.queueDeclare(QUEUE, true, false, false, null);
        holding.basicPublish("", QUEUE, null, new byte[0]);
        CompletableFuture<Long> heldTag = new CompletableFuture<>();
        consume(holding, heldTag);
        heldTag.get(AmqpConnections.TIMEOUT_MS, TimeUnit.MILLISECONDS);
        waiting = waiter.createChannel();
        consume(waiting, returnedTag);
    }

    private static void consume(Channel channel, CompletableFuture<Long> tag) throws IOException {
        channel.basicConsume(
                QUEUE,
                false,
                (consumer, delivery) -> tag.complete(delivery.getEnvelope().getDeliveryTag()),
                consumer -> tag.completeExceptionally(new IOException("the consumer was cancelled")));
    }

    /** Waits until the other consumer has the message, and removes it from the queue. Returns how long it has waited. */
    public Duration awaitReturn(Duration patience) throws IOException, ExecutionException, InterruptedException {
        long began = System.nanoTime();
        try {
            waiting.basicAck(returnedTag.get(patience.toMillis(), TimeUnit.MILLISECONDS), false);
        } catch (TimeoutException e) {
            throw new IOException(
                    "the delivery of a dead node has not returned within " + patience.toSeconds() + " s", e);
        }
        return Duration.ofNanos(System.nanoTime() - began);
    }

    @Override
    public void close() {
        holder.abort(AmqpConnections.TIMEOUT_MS);
        waiter.abort(AmqpConnections.TIMEOUT_MS);
    }
}
