package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.client.ClientSettings;
import io.holdfast.client.Credentials;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.TopicConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Stores ten orders, and reads ten as a member of a consumer group. It connects with the variables of the command line. */
public final class Orders {
    private static final String TOPIC = "orders";
    private static final int COUNT = 10;

    private Orders() {}

    public static void main(String[] arguments) {
        run(System.getenv(), System.out::println);
    }

    static void run(Map<String, String> environment, Consumer<String> out) {
        try (HoldfastClient client = HoldfastClient.connect(settings(environment))) {
            createTopic(client);
            produce(client);
            consume(client, out);
        }
    }

    private static ClientSettings settings(Map<String, String> environment) {
        ClientSettings.Builder settings =
                ClientSettings.builder(variable(environment, "ADDRESS").orElse("127.0.0.1:7400"));
        variable(environment, "CERTIFICATES").map(Path::of).ifPresent(settings::certificates);
        variable(environment, "API_KEY").map(Credentials::apiKey).ifPresent(settings::credentials);
        variable(environment, "USER").ifPresent(user -> {
            String password = variable(environment, "PASSWORD")
                    .orElseThrow(() -> new IllegalArgumentException("set HOLDFAST_PASSWORD for the user " + user));
            settings.credentials(Credentials.password(user, password));
        });
        return settings.build();
    }

    private static Optional<String> variable(Map<String, String> environment, String name) {
        return Optional.ofNullable(environment.get("HOLDFAST_" + name))
                .map(String::strip)
                .filter(value -> !value.isEmpty());
    }

    private static void createTopic(HoldfastClient client) {
        try {
            client.topics().create(TOPIC, TopicConfig.builder().partitions(3).build());
        } catch (HoldfastException e) {
            if (e.reason() != ErrorReason.TOPIC_EXISTS) {
                throw e;
            }
        }
    }

    private static void produce(HoldfastClient client) {
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < COUNT; i++) {
                byte[] customer = ("customer-" + i % 3).getBytes(UTF_8);
                producer.send(ProducerRecord.of(TOPIC, customer, ("order " + i).getBytes(UTF_8)))
                        .join();
            }
        }
    }

    private static void consume(HoldfastClient client, Consumer<String> out) {
        // A poll can return more than ten records, so this program commits only those that it has printed.
        GroupConsumerSettings settings = GroupConsumerSettings.builder("billing", TOPIC)
                .commitEvery(Duration.ZERO)
                .build();
        try (GroupConsumer consumer = client.newGroupConsumer(settings)) {
            int printed = 0;
            while (true) {
                for (ReceivedRecord order : consumer.poll(Duration.ofSeconds(1))) {
                    out.accept(text(order.key()) + " " + text(order.value()));
                    consumer.commit(order);
                    if (++printed == COUNT) {
                        return;
                    }
                }
            }
        }
    }

    private static String text(byte[] bytes) {
        return bytes == null ? "-" : new String(bytes, UTF_8);
    }
}
