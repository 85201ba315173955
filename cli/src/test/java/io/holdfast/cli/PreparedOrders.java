package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.PreparedRecord;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import java.util.List;

/** The prepared records of a topic. The value of each is also its message id. */
record PreparedOrders(HoldfastClient client, String topic) {

    PreparedRecord prepare(String value) {
        try (Producer producer = client.newProducer()) {
            return producer.prepare(
                            "shop",
                            ProducerRecord.of(topic, null, value.getBytes(UTF_8))
                                    .withMessageId(value))
                    .join();
        }
    }

    List<String> undecided() {
        return client.schedules().listPrepared(topic, "", 0).records().stream()
                .map(PreparedRecord::messageId)
                .toList();
    }

    List<String> committed() {
        return StoredState.values(client, topic);
    }
}
