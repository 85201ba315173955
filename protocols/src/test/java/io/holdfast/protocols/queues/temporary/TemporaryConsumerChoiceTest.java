package io.holdfast.protocols.queues.temporary;

import io.holdfast.node.message.ConsumerChoiceContract;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.MessageReceiver;
import io.holdfast.node.message.QueueConsumer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

class TemporaryConsumerChoiceTest extends ConsumerChoiceContract {
    private MemoryQueue queue;
    private int appended;

    @Override
    protected void declare(boolean isSingleActive) {
        queue = new FakeNode(FakeNode.ROOMY).queue("q", Map.of("x-single-active-consumer", isSingleActive));
    }

    @Override
    protected CompletableFuture<QueueConsumer> consume(ConsumerOptions options, MessageReceiver receiver) {
        return TemporaryConsumer.start(queue, options, receiver);
    }

    @Override
    protected void append(int messages) {
        for (int i = 0; i < messages; i++) {
            MemoryQueueTest.add(queue, Integer.toString(appended++));
        }
    }
}
