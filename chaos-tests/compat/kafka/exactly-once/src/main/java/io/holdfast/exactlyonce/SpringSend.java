package io.holdfast.exactlyonce;

import java.util.Map;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;

/** Sends three records with Spring's transactional template. The transaction of the second one fails. Arguments: addresses, topic. */
public final class SpringSend {
    private SpringSend() {}

    public static void main(String[] arguments) {
        DefaultKafkaProducerFactory<String, String> producers = new DefaultKafkaProducerFactory<>(
                Map.of("bootstrap.servers", arguments[0]), new StringSerializer(), new StringSerializer());
        producers.setTransactionIdPrefix("spring-");
        KafkaTemplate<String, String> template = new KafkaTemplate<>(producers);

        template.executeInTransaction(in -> in.send(arguments[1], "first"));
        try {
            template.executeInTransaction(in -> {
                in.send(arguments[1], "second").join();
                throw new ArithmeticException("the work has failed");
            });
        } catch (ArithmeticException e) {
            template.executeInTransaction(in -> in.send(arguments[1], "third"));
        }
        producers.destroy();
    }
}
