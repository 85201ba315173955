package shop;

import com.google.protobuf.StringValue;
import io.holdfast.client.ClientSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.record.Compression;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Serves HTTP with Spring's Netty. Stores each request as a message of its own Protobuf, and answers with the record that it reads back. */
@SpringBootApplication
@RestController
public class Shop implements AutoCloseable {
    private final HoldfastClient client;

    Shop(@Value("${holdfast.address}") String address, @Value("${holdfast.certificates}") String certificates) {
        client = HoldfastClient.connect(ClientSettings.builder(address)
                .certificates(Path.of(certificates))
                .build());
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Shop.class, arguments);
    }

    @PostMapping("/{compression}")
    Mono<String> order(@PathVariable Compression compression, @RequestBody String order) {
        return Mono.fromCallable(() -> storeAndRead(compression, order)).subscribeOn(Schedulers.boundedElastic());
    }

    private String storeAndRead(Compression compression, String order) throws IOException {
        String topic = "orders-" + UUID.randomUUID();
        client.topics().create(topic, 1, 1);
        try (Producer producer = client.newProducer(
                ProducerSettings.builder().compression(compression).build())) {
            producer.send(ProducerRecord.of(topic, null, StringValue.of(order).toByteArray()))
                    .join();
        }
        try (Reader reader = client.newReader(ReaderSettings.of(topic))) {
            return StringValue.parseFrom(reader.iterator().next().value()).getValue();
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
