package io.holdfast.chaos.clients;

import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.QueueWorker;
import io.holdfast.client.ReceivedRecord;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * {@code relay-records|relay-jobs ADDRESSES TOPIC GROUP}: a consumer or a worker as the guide shows it. It sends the value of each input,
 * with a large key, to the topic with the name of its group, until it is killed. The drivers of the other clients have the same commands.
 */
final class JavaRelay {
    static final int KEY_BYTES = 1000;

    private JavaRelay() {}

    public static void main(String[] args) throws InterruptedException {
        String topic = args[2];
        String group = args[3];
        try (HoldfastClient client = HoldfastClient.connect(args[1]);
                Producer producer = client.newProducer()) {
            Consumer<ReceivedRecord> relay =
                    record -> producer.send(ProducerRecord.of(group, new byte[KEY_BYTES], record.value()));
            if (args[0].equals("relay-jobs")) {
                try (QueueWorker _ = client.newQueueWorker(QueueSettings.of(topic, group), 8, relay::accept)) {
                    Thread.currentThread().join();
                }
            }
            try (GroupConsumer consumer = client.newGroupConsumer(GroupConsumerSettings.of(group, topic))) {
                while (true) {
                    consumer.poll(Duration.ofSeconds(1)).forEach(relay);
                }
            }
        }
    }
}
