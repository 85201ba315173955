package io.holdfast.bench.peer;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueSettings;
import java.util.function.Consumer;

/** Holdfast's producer, and its queue worker with as many threads as Google's subscriber has by default. A prefetch of 0 is the default. */
record OwnMessageClient(HoldfastClient client, int prefetch) implements MessageClient {
    private static final int THREADS = 5;

    @Override
    public Sender publish(String topic, byte[] message, Consumer<Throwable> confirmed) {
        Producer producer = client.newProducer();
        return new Sender(
                () -> producer.send(
                        ProducerRecord.of(topic, null, message), (at, failure) -> confirmed.accept(failure)),
                producer::close);
    }

    @Override
    public Running subscribe(String topic, String group, Runnable handler) {
        QueueSettings settings = prefetch == 0
                ? QueueSettings.of(topic, group)
                : QueueSettings.builder(topic, group).prefetch(prefetch).build();
        return client.newQueueWorker(settings, THREADS, record -> handler.run())::close;
    }
}
