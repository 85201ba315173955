package starter;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.DeadLetterPolicy;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.common.schema.SchemaType;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.pulsar.annotation.PulsarListener;
import org.springframework.pulsar.annotation.PulsarReader;
import org.springframework.pulsar.core.PulsarAdministration;
import org.springframework.pulsar.core.PulsarTemplate;
import org.springframework.pulsar.core.PulsarTopic;
import org.springframework.pulsar.core.PulsarTopicBuilder;

/** Uses Spring's starter with its default settings, and writes what it has observed to the file that the argument names. */
@SpringBootApplication
public class Shop {
    public record Order(String item, int count) {}

    private static final int OBSERVATIONS = 10;
    private static final BlockingQueue<String> observed = new LinkedBlockingQueue<>();

    public static void main(String[] arguments) throws Exception {
        try (var context = SpringApplication.run(Shop.class)) {
            var admin = context.getBean(PulsarAdministration.class);
            admin.afterSingletonsInstantiated(); // as a second start does, which finds its topics
            for (int partitions : List.of(1, 1, 2)) {
                admin.createOrModifyTopics(topic("growing", partitions));
            }
            observed.add("partitions: "
                    + context.getBean(PulsarClient.class)
                            .getPartitionsForTopic("growing", false)
                            .get());

            PulsarTemplate<Object> template = context.getBean(PulsarTemplate.class);
            template.newMessage("hello")
                    .withTopic("greetings")
                    .withMessageCustomizer(message -> message.property("language", "en"))
                    .send();
            template.send("orders", new Order("tea", 2));
            template.sendAsync("lines", "a");
            template.send("lines", "b");
            template.send("payments", "declined");

            List<String> lines = new ArrayList<>();
            for (String line;
                    (line = observed.poll(lines.size() < OBSERVATIONS ? 45 : 2, TimeUnit.SECONDS)) != null; ) {
                lines.add(line);
            }
            Files.write(Path.of(arguments[0]), lines.stream().sorted().toList());
        }
        System.exit(0);
    }

    private static PulsarTopic topic(String name, int partitions) {
        return new PulsarTopicBuilder()
                .name(name)
                .numberOfPartitions(partitions)
                .build();
    }

    @Bean
    PulsarTopic orders() {
        return topic("orders", 3);
    }

    @Bean
    PulsarTopic greetings() {
        return topic("greetings", 0);
    }

    @Bean
    static DeadLetterPolicy twoRetries() {
        return DeadLetterPolicy.builder()
                .maxRedeliverCount(2)
                .deadLetterTopic("unpaid")
                .build();
    }

    @PulsarListener(topics = "greetings")
    void greet(String text, @Header("language") String language) {
        observed.add("listener: " + text + " in " + language);
    }

    @PulsarReader(topics = "greetings", startMessageId = "earliest")
    void read(String text) {
        observed.add("reader: " + text);
    }

    @PulsarListener(
            topics = "orders",
            schemaType = SchemaType.JSON,
            subscriptionType = SubscriptionType.Failover,
            concurrency = "2")
    void ship(Order order) {
        observed.add("json: " + order);
    }

    @PulsarListener(topics = "lines", batch = true)
    void collect(List<String> lines) {
        lines.forEach(line -> observed.add("batch: " + line));
    }

    @PulsarListener(
            topics = "payments",
            subscriptionType = SubscriptionType.Shared,
            deadLetterPolicy = "twoRetries",
            properties = "negativeAckRedeliveryDelayMicros=1000000")
    void pay(Message<String> payment) {
        observed.add("attempt: " + payment.getRedeliveryCount());
        throw new IllegalStateException(payment.getValue());
    }

    @PulsarListener(topics = "unpaid")
    void remind(String payment) {
        observed.add("dead letter: " + payment);
    }
}
