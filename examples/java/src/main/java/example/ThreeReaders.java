package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Message;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.TopicConfig;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.StreamSupport;

/** Publishes five messages, and reads them from one topic as a log, as a work queue and as a subscriber. */
public final class ThreeReaders {
    private ThreeReaders() {}

    /** @param arguments the address of a node, unless HOLDFAST_ADDRESS has it */
    public static void main(String[] arguments) throws InterruptedException {
        String address = System.getenv().getOrDefault("HOLDFAST_ADDRESS", "127.0.0.1:7400");
        try (HoldfastClient client = HoldfastClient.connect(arguments.length > 0 ? arguments[0] : address)) {
            client.topics()
                    .create(
                            "shop",
                            TopicConfig.builder().subjects(List.of("orders.>")).build());
            var orders = client.subjects().subscribe("orders.*.created");
            var billed = new CountDownLatch(5);
            client.newQueueWorker(QueueSettings.of("shop", "billing"), 1, job -> {
                print("queue", job.value());
                billed.countDown();
            });
            for (int i = 1; i <= 5; i++) {
                client.subjects()
                        .publish(Message.of("orders.eu.created", "" + i))
                        .join();
            }
            client.newReader(ReaderSettings.of("shop")).forEach(record -> print("log", record.value()));
            StreamSupport.stream(orders.spliterator(), false)
                    .limit(5)
                    .forEach(order -> print("subscriber", order.value()));
            billed.await();
        }
    }

    private static void print(String reader, byte[] value) {
        System.out.println(reader + ": " + new String(value, UTF_8));
    }
}
