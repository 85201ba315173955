package io.holdfast.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Needs a Docker engine, and {@code -Dholdfast.image=IMAGE} from deploy/build-image.sh, which turns on the profile {@code docker}. */
@Tag("docker")
class HoldfastContainerTest {
    @Test
    void shouldServeClientsOutsideOfTheContainer() {
        try (HoldfastContainer node = new HoldfastContainer(System.getProperty("holdfast.image"))) {
            node.start();
            try (HoldfastClient client = HoldfastClient.connect(node.address());
                    Producer producer = client.newProducer()) {
                client.topics().create("orders", 2, 1);
                producer.send(ProducerRecord.of("orders", null, "one".getBytes(UTF_8)))
                        .join();
                try (Reader reader = client.newReader(ReaderSettings.of("orders"))) {
                    assertThat(reader.iterator().next().value()).asString(UTF_8).isEqualTo("one");
                }
            }
        }
    }
}
